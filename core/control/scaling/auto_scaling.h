// Looks at what a cluster's readers carry and says whether there should be more, or fewer
// (scaling_policy.h). Processor time is that of the last ten seconds.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/control/scaling/scaling_policy.h"

namespace sixfold::control {

class Instance;

class AutoScaling {
 public:
  /// So many readers more, or fewer where it is below zero. Looks once a second; 0 in between.
  int Look(const ClusterConfig& cluster, const std::vector<Instance*>& instances,
           const std::string& writer, uint64_t now_ms);
  /// It has nothing to say before.
  void WaitUntil(uint64_t ms) { next_ms_ = ms; }
  /// What a ready reader carries on average, in the target's unit.
  double average() const { return average_; }

 private:
  struct Usage {
    uint64_t at_ms;
    uint64_t pid;
    uint64_t cpu_ms;
  };

  /// Nothing: it is not known (yet).
  std::optional<double> LoadOf(const ClusterConfig& cluster, const Instance& instance);
  std::optional<double> CpuPercent(const ClusterConfig& cluster, const Instance& instance);

  ScalingPolicy policy_;
  std::map<std::string, std::deque<Usage>> usages_;  // by instance
  uint64_t next_ms_ = 0;
  double average_ = 0;
};

}  // namespace sixfold::control
