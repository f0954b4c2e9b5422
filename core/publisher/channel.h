// A Channel publishes one type of data to one destination.
//
// 1. The cursor advances only after the destination has accepted the data.
// 2. Data that can no longer be published is reported as a gap.
//
// A channel is used by one thread, which it blocks while it waits for its destination.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "core/aws/cloud/aws_client.h"
#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/publisher/cursor.h"

namespace sixfold::publisher {

/// Holds what the channels of a process share. It must outlive them.
struct ChannelContext {
  const ClusterConfig& config;
  const Clock& clock;
  cloud::AwsClient& aws;
  cloud::CallLimits limits;
};

/// Describes one call of Channel::Publish(), whether or not it succeeded.
struct Round {
  uint64_t backlog = 0;    // It starts with the value of the previous round.
  uint64_t published = 0;  // The number of records that the destination accepted.
  std::vector<std::string> gaps = {};
  bool more = false;  // True if the next round should start at once.
};

class Channel {
 public:
  virtual ~Channel() = default;

  /// Sends a bounded amount of the data after `cursor`, and advances it. The caller saves the
  /// cursor, also after an error. A malformed response from sixfoldd throws a JSON exception.
  virtual Status Publish(Cursor& cursor, Round* round) = 0;
};

/// Sends a GET request to the native API of sixfoldd, and returns the JSON response.
StatusOr<nlohmann::json> QueryDaemon(const ClusterConfig& cluster, const std::string& path,
                                     std::map<std::string, std::string> query = {});

/// The host that publishes the data that all hosts have.
enum class Leader {
  kThisHost,
  kOtherHost,
  kUnknown,  // There is none, or this host cannot reach etcd.
};
/// Asks sixfoldd for the leader of the cluster. A single host is always the leader.
StatusOr<Leader> FindLeader(const ClusterConfig& config);
/// Returns how long another host must be the leader before data is left to it. A leader that has
/// died is still named in etcd until its lease expires.
uint64_t TakeoverWindowMs(const ClusterConfig& config);

}  // namespace sixfold::publisher
