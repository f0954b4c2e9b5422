// Prints sixfoldd's new events to standard error while a command waits for a long operation.
// `cluster` must outlive the object.
#pragma once

#include <cstdint>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

class Progress {
 public:
  explicit Progress(const ClusterConfig& cluster);

  /// Prints the events that were logged since the previous call, or since construction, except
  /// for those that name another cluster.
  void operator()();

 private:
  const ClusterConfig& cluster_;
  int64_t printed_until_ms_;  // Unix time up to which events were printed or are skipped.
};

}  // namespace sixfold::control
