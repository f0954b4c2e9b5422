// How many readers a cluster should have, so that they carry a target on average. Pure: what was
// seen goes in, a number comes out. Meant as Aurora's target tracking.
//
// 1. Never fewer than `min`, never more than `max`: a reader that is missing there comes at once.
// 2. As many as the load asks for, once it was above the target for kAboveMs (or for the cooldown,
//    where that is shorter), and not before scale_out_cooldown_s after the last ones.
// 3. One fewer, once the others could have carried the load at four fifths of the target for all of
//    scale_in_cooldown_s. So nobody comes back for the load that was there when he left.
// 4. Only readers that scaling made ever leave.
// 5. A reader that is not ready counts as one that soon will be; none leaves meanwhile.
#pragma once

#include <cstdint>
#include <optional>

#include "core/config/cluster_config.h"

namespace sixfold::control {

class ScalingPolicy {
 public:
  static constexpr uint64_t kAboveMs = 10'000;

  struct Seen {
    uint64_t now_ms = 0;
    uint64_t readers = 0;
    uint64_t removable = 0;  // of them: made by scaling
    uint64_t ready = 0;      // of them: their load is known
    double load = 0;         // of those together, in the target's unit
  };
  /// What it says is taken to be done.
  uint64_t Wanted(const AutoScalingConfig& config, const Seen& seen);

 private:
  std::optional<uint64_t> above_since_ms_;
  std::optional<uint64_t> below_since_ms_;
  std::optional<uint64_t> grew_ms_;
};

}  // namespace sixfold::control
