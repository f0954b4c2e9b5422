// TopicPublisher delivers the events of the subscriptions (subscriptions.h) to their topics. Each
// enabled subscription has an EventChannel of core/publisher, and so its order, retries and
// at-least-once delivery. The cursors are in <data_dir>/control/event-subscriptions.
//
// A topic is a webhook if `aws.function_urls` of the first cluster has the key sns/<topic name>,
// and otherwise belongs to Amazon SNS or a compatible service. One thread may use the object.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/rds/action/action.h"

namespace sixfold::rds {

class TopicPublisher {
 public:
  TopicPublisher();
  ~TopicPublisher();

  /// Starts, restarts and stops channels to match the stored subscriptions. `clusters` is the
  /// result of ControlClient::ListClusters(). Throws AwsError.
  void Update(const Call& call, const std::vector<Json>& clusters);

 private:
  class Delivery;

  std::map<std::string, std::unique_ptr<Delivery>> deliveries_;  // By the name of the cursor.
};

}  // namespace sixfold::rds
