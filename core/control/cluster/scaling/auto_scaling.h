// AutoScaling measures the load on a cluster's readers and passes it to ScalingPolicy to decide
// whether readers should be added or removed. CPU usage is averaged over the last ten seconds.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/control/cluster/scaling/scaling_policy.h"

namespace sixfold::control {

class Instance;

class AutoScaling {
 public:
  /// Returns the number of readers to add, or a negative number of readers to remove. Evaluates the
  /// load once a second and returns 0 in between. `cluster.auto_scaling` must be set.
  int Evaluate(const ClusterConfig& cluster, const std::vector<Instance*>& instances,
               const std::string& writer, uint64_t now_ms);
  /// Makes Evaluate() return 0 until the monotonic time `ms`.
  void WaitUntil(uint64_t ms) { next_ms_ = ms; }
  /// Returns the average load of a ready reader, as a CPU percentage or a number of connections,
  /// depending on the configured metric.
  double average() const { return average_; }

 private:
  struct Usage {
    uint64_t at_ms;
    uint64_t pid;
    uint64_t cpu_ms;
  };

  /// Returns the instance's load in the unit of average(), or nullopt if it is not known yet.
  std::optional<double> LoadOf(const ClusterConfig& cluster, const Instance& instance);
  std::optional<double> CpuPercent(const ClusterConfig& cluster, const Instance& instance);

  ScalingPolicy policy_;
  std::map<std::string, std::deque<Usage>> usages_;  // Recent samples, by instance id.
  uint64_t next_ms_ = 0;
  double average_ = 0;
};

}  // namespace sixfold::control
