#include "core/control/scaling/scaling_policy.h"

#include <algorithm>
#include <cmath>

namespace sixfold::control {
namespace {

constexpr double kClearlyBelow = 0.8;

/// Returns for how long `condition` has been continuously true, or nullopt if it is false. Updates
/// `since_ms`, the time at which it became true.
std::optional<uint64_t> LastedMs(bool so, uint64_t now_ms, std::optional<uint64_t>* since_ms) {
  if (!so) since_ms->reset();
  if (so && !*since_ms) *since_ms = now_ms;
  return so ? std::optional(now_ms - **since_ms) : std::nullopt;
}

}  // namespace

uint64_t ScalingPolicy::Wanted(const AutoScalingConfig& config, const Seen& seen) {
  const uint64_t own = seen.readers - seen.removable;
  const uint64_t allowed = std::clamp(seen.readers, config.min, std::max(config.max, own));
  const auto target = static_cast<double>(config.target);
  const auto needed = static_cast<uint64_t>(std::ceil(seen.load / target));
  const bool above = needed > seen.readers && seen.readers < config.max;
  const bool below = seen.ready == seen.readers && seen.removable > 0 &&
                     seen.readers > config.min &&
                     seen.load <= kClearlyBelow * target * static_cast<double>(seen.readers - 1);
  const auto above_ms = LastedMs(above, seen.now_ms, &above_since_ms_);
  const auto below_ms = LastedMs(below, seen.now_ms, &below_since_ms_);
  if (allowed != seen.readers) return allowed;

  const uint64_t out_ms = config.scale_out_cooldown_s * 1000;
  const bool rested = !grew_ms_ || seen.now_ms - *grew_ms_ >= out_ms;
  if (above_ms && *above_ms >= std::min(kAboveMs, out_ms) && rested) {
    grew_ms_ = seen.now_ms;
    above_since_ms_.reset();
    return std::min(needed, config.max);
  }
  if (below_ms && *below_ms >= config.scale_in_cooldown_s * 1000) {
    below_since_ms_.reset();
    return seen.readers - 1;
  }
  return seen.readers;
}

}  // namespace sixfold::control
