// Defines what the implementation of an action needs: its entry in the table of actions, and the
// call that it receives. Actions run concurrently on worker threads and may block.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/clock.h"
#include "core/control/api/api_tokens.h"
#include "core/rds/action/arn.h"
#include "core/rds/action/named_locks.h"
#include "core/rds/backend/control_client.h"
#include "core/rds/protocol/parameters.h"

namespace sixfold::rds {

using control::ApiRole;

/// The AWS services whose actions the server offers.
enum class Service { kRds, kSts, kCloudWatch, kPerformanceInsights, kSecretsManager, kDataApi };

/// Holds one authenticated request, and the objects that its action works with.
struct Call {
  const Parameters& parameters;
  const AccessKey& key;  // The key that signed the request.
  const Account& account;
  const Config& config;
  const ControlClient& control;
  /// An action that checks a resource and then changes it holds the lock of the resource.
  NamedLocks& locks;
  const Clock& clock;

  /// Returns the same call with other parameters, which must outlive the result.
  Call WithParameters(const Parameters& other) const {
    return {other, key, account, config, control, locks, clock};
  }
};

struct Action {
  std::string_view name;
  /// The least role that may call it. Calls that need more than kViewer go to the audit log.
  ApiRole role;
  /// The top-level parameters that it supports. A request with any other one is refused.
  std::vector<std::string_view> parameters;
  /// Returns the members of the output shape (protocol/json.h), or null if the action has no output
  /// shape. Throws AwsError.
  std::function<Json(const Call&)> run;
  std::string_view path = {};  // The request URI of an action of the Data API, such as "/Execute".
};

class ActionTable {
 public:
  struct Entry {
    Service service;
    Action action;
  };

  void Add(Service service, std::vector<Action> actions) {
    for (Action& action : actions) entries_.push_back({service, std::move(action)});
  }
  const std::vector<Entry>& entries() const { return entries_; }

 private:
  std::vector<Entry> entries_;
};

}  // namespace sixfold::rds
