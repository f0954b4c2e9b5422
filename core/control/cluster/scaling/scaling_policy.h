// ScalingPolicy computes how many readers a cluster needs to keep their average load at a target,
// like Aurora's target tracking. PlaceReader() chooses a new reader's host. Neither performs I/O or
// reads a clock.
//
// 1. The number of readers stays between `min` and `max`. If there are fewer than `min`, more are
//    added at once.
// 2. The policy scales out to the number that the load requires once the load has been above the
//    target for kAboveMs, or for `scale_out_cooldown_s` if that is shorter. At least
//    `scale_out_cooldown_s` must have passed since the previous scale-out.
// 3. It removes one reader once the others could have carried the load at 80% of the target
//    throughout `scale_in_cooldown_s`. The same load therefore cannot cause a scale-out again.
// 4. It removes only readers that auto scaling created.
// 5. A reader that is still starting counts toward the capacity. Until it is ready, no reader is
//    removed for low load.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/host_report.h"

namespace sixfold::control {

class ScalingPolicy {
 public:
  static constexpr uint64_t kAboveMs = 10'000;

  /// Describes the readers at one point in time.
  struct Observation {
    uint64_t now_ms = 0;
    uint64_t readers = 0;
    uint64_t removable = 0;  // The readers that auto scaling created.
    uint64_t ready = 0;      // The readers whose load is known.
    double load = 0;         // Their total load, in the unit of AutoScalingConfig::target.
  };
  /// Returns the number of readers that the cluster should have. The cooldown periods start on the
  /// assumption that the caller acts on the result.
  uint64_t DesiredReaders(const AutoScalingConfig& config, const Observation& observed);

 private:
  std::optional<uint64_t> above_since_ms_;
  std::optional<uint64_t> below_since_ms_;
  std::optional<uint64_t> scaled_out_ms_;
};

/// Describes a reachable host for PlaceReader().
struct PlacementCandidate {
  std::string name;
  HostResources resources;
  bool has_storage = false;
  bool storage_down = false;  // It stores an AZ whose daemon is unreachable.
  size_t instances = 0;
  /// The sum of the memory limits of its instances that have one.
  uint64_t promised_memory_bytes = 0;
};

/// Returns the host for a reader that needs `memory_bytes`, or null if no host has that much to
/// spare. Memory is spare if it is both available and not promised to another instance. A host that
/// has not reported its memory is assumed to have enough.
///
/// Among those hosts it prefers, in this order: working storage, a load below the number of CPUs,
/// no storage to disturb, fewer instances, and a lower load per CPU.
const PlacementCandidate* PlaceReader(const std::vector<PlacementCandidate>& hosts,
                                      uint64_t memory_bytes);

}  // namespace sixfold::control
