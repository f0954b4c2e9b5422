#include "core/server/capacity/capacity_policy.h"

#include <algorithm>

#include "core/cluster/config/instance_resources.h"

namespace sixfold::server {
namespace {

constexpr double kTargetCpuUtilization = 0.8;
constexpr double kTargetMemoryUtilization = 0.75;
constexpr double kLongQueueLength = 0.5;
constexpr double kShrinkDelaySeconds = 10;
constexpr double kShrinkIntervalSeconds = 2;
constexpr double kShrinkFactor = 0.9;

double DemandOf(double acu, const CapacitySample& sample) {
  const double for_cpu = sample.cpus * kAcuPerWorker / kTargetCpuUtilization;
  const double for_queue = sample.queue_length < kLongQueueLength
                               ? 0
                               : 2 * static_cast<double>(WorkersOfCapacity(acu)) * kAcuPerWorker;
  return std::max({for_cpu, for_queue, CapacityForMemory(sample.memory_bytes)});
}

}  // namespace

double CapacityBounds::lowest() const {
  return std::min(max_acu, RoundUpCapacity(std::max({kAcuStep, min_acu, followed_acu})));
}

double CapacityBounds::Clamp(double acu) const {
  return std::clamp(RoundUpCapacity(acu), lowest(), max_acu);
}

double CapacityForMemory(uint64_t memory_bytes) {
  return RoundUpCapacity(static_cast<double>(memory_bytes) /
                         (kTargetMemoryUtilization * static_cast<double>(kBytesPerAcu)));
}

double CapacityPolicy::Next(double acu, const CapacitySample& sample,
                            const CapacityBounds& bounds) {
  acu = bounds.Clamp(acu);
  const double demand = bounds.Clamp(DemandOf(acu, sample));
  if (demand >= acu) {
    low_seconds_ = 0;
    return demand;
  }
  low_seconds_ += sample.seconds;
  if (low_seconds_ < kShrinkDelaySeconds) return acu;
  low_seconds_ = kShrinkDelaySeconds - kShrinkIntervalSeconds;
  return std::max(demand, std::min(acu - kAcuStep, RoundUpCapacity(acu * kShrinkFactor)));
}

}  // namespace sixfold::server
