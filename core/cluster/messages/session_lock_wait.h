// Describes a session's wait for a lock, in an instance's replies to `sessions` and `counters`.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "core/cluster/messages/json_struct.h"

namespace sixfold::messages {

struct SessionLockWait {
  uint64_t session = 0;
  std::string lock;  // "row", "metadata" or "user".
  uint64_t time_s = 0;
  /// Lists sessions of the same instance. It is empty if the blocker is not known to be one.
  std::set<uint64_t> blocked_by = {};
};
JSON_STRUCT(SessionLockWait) { JSON_REQUIRED(session, lock, time_s, blocked_by); }

}  // namespace sixfold::messages
