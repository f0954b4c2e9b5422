#include "core/cluster/config/instance_resources.h"

#include <algorithm>
#include <cmath>

namespace sixfold {
namespace {

/// Returns the default of max_connections that Aurora uses for this maximum capacity.
uint64_t MaxConnectionsOfCapacity(double max_acu) {
  constexpr std::pair<double, uint64_t> kSteps[] = {
      {192, 6'000}, {128, 5'000}, {64, 4'000}, {32, 3'000}, {16, 2'000}, {8, 1'000}, {4, 135}};
  for (const auto& [acu, connections] : kSteps)
    if (max_acu >= acu) return connections;
  return 90;
}

}  // namespace

uint64_t WorkersOfCapacity(double acu) {
  return std::max<uint64_t>(1, static_cast<uint64_t>(std::ceil(acu / kAcuPerWorker)));
}

uint64_t MemoryBytesOfCapacity(double acu) {
  return static_cast<uint64_t>(acu * static_cast<double>(kBytesPerAcu));
}

double RoundUpCapacity(double acu) { return std::ceil(acu / kAcuStep) * kAcuStep; }

InstanceResources ResourcesOf(const ClusterConfig& cluster, const InstanceConfig& instance) {
  if (const auto range = cluster.CapacityRangeOf(instance))
    return {WorkersOfCapacity(range->max_acu), MemoryBytesOfCapacity(range->max_acu),
            MaxConnectionsOfCapacity(range->max_acu), /*has_class=*/true, range};
  const ClusterSettings settings = cluster.SettingsOf(instance);
  return {settings.workers, settings.memory_bytes, settings.max_connections,
          /*has_class=*/!instance.size_class.empty(), std::nullopt};
}

}  // namespace sixfold
