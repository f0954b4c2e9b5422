#include "core/control/cluster/scaling/reader_placement.h"

#include <algorithm>
#include <tuple>

namespace sixfold::control {
namespace {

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
