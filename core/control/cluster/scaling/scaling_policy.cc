#include "core/control/cluster/scaling/scaling_policy.h"

#include <algorithm>
#include <cmath>
#include <tuple>

namespace sixfold::control {
namespace {

constexpr double kScaleInThreshold = 0.8;

/// Returns for how long `condition` has been continuously true, or nullopt if it is false. Updates
/// `since_ms`, the time at which it became true.
std::optional<uint64_t> LastedMs(bool condition, uint64_t now_ms,
                                 std::optional<uint64_t>* since_ms) {
  if (!condition) since_ms->reset();
  if (condition && !*since_ms) *since_ms = now_ms;
  return condition ? std::optional(now_ms - **since_ms) : std::nullopt;
}

bool HasSpareMemory(const PlacementCandidate& host, uint64_t bytes) {
  const HostResources& resources = host.resources;
  return resources.memory_bytes == 0 ||
         (bytes <= resources.available_memory_bytes &&
          host.promised_memory_bytes + bytes <= resources.memory_bytes);
}

auto PlacementRank(const PlacementCandidate& host) {
  const double load_per_cpu =
      host.resources.load / static_cast<double>(std::max<uint64_t>(host.resources.cpus, 1));
  return std::tuple(host.storage_down, load_per_cpu >= 1, host.has_storage, host.instances,
                    load_per_cpu);
}

}  // namespace

uint64_t ScalingPolicy::DesiredReaders(const AutoScalingConfig& config,
                                       const Observation& observed) {
  const uint64_t own = observed.readers - observed.removable;
  const uint64_t allowed = std::clamp(observed.readers, config.min, std::max(config.max, own));
  const auto target = static_cast<double>(config.target);
  const auto needed = static_cast<uint64_t>(std::ceil(observed.load / target));
  const bool above = needed > observed.readers && observed.readers < config.max;
  const bool below =
      observed.ready == observed.readers && observed.removable > 0 &&
      observed.readers > config.min &&
      observed.load <= kScaleInThreshold * target * static_cast<double>(observed.readers - 1);
  const auto above_ms = LastedMs(above, observed.now_ms, &above_since_ms_);
  const auto below_ms = LastedMs(below, observed.now_ms, &below_since_ms_);
  if (allowed != observed.readers) return allowed;

  const uint64_t out_ms = config.scale_out_cooldown_s * 1000;
  const bool cooled_down = !scaled_out_ms_ || observed.now_ms - *scaled_out_ms_ >= out_ms;
  if (above_ms && *above_ms >= std::min(kAboveMs, out_ms) && cooled_down) {
    scaled_out_ms_ = observed.now_ms;
    above_since_ms_.reset();
    return std::min(needed, config.max);
  }
  if (below_ms && *below_ms >= config.scale_in_cooldown_s * 1000) {
    below_since_ms_.reset();
    return observed.readers - 1;
  }
  return observed.readers;
}

const PlacementCandidate* PlaceReader(const std::vector<PlacementCandidate>& hosts,
                                      uint64_t memory_bytes) {
  const PlacementCandidate* best = nullptr;
  for (const PlacementCandidate& host : hosts)
    if (HasSpareMemory(host, memory_bytes) &&
        (best == nullptr || PlacementRank(host) < PlacementRank(*best)))
      best = &host;
  return best;
}

}  // namespace sixfold::control
