// Describes the storage nodes of a cluster for the API, `sixfoldctl` and the metrics.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/json_struct.h"

namespace sixfold::control {

struct NodeDescription {
  std::string name;
  std::string az;
  std::string host;  // Empty in a single-host cluster.
  bool first = false;
  std::vector<std::string> mounts;
  /// "active", "joining", "draining", "drained", "unreachable", "lost" or "paused".
  std::string state;
  std::string reason;        // Explains a problem.
  uint64_t pid = 0;          // 0 unless its daemon runs on this host.
  bool rebalancing = false;  // True while ranges move within its AZ.
  uint64_t ranges = 0;
  uint64_t groups = 0;
  uint64_t bytes = 0;
  uint64_t available_bytes = 0;
  uint64_t lag_bytes = 0;    // The durable log that it has not received yet.
  uint64_t moved_bytes = 0;  // The rows that it has copied from other nodes since it started.
  /// The nodes of other AZs that use one of its devices, and may hold copies of the same rows.
  std::vector<std::string> shares_device_with;
};
JSON_STRUCT(NodeDescription) {
  JSON_REQUIRED(name, az, host, first, mounts, state, reason, pid, rebalancing, ranges, groups,
                bytes, available_bytes, lag_bytes, shares_device_with);
}

}  // namespace sixfold::control
