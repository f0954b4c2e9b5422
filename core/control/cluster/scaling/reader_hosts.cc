#include "core/control/cluster/scaling/reader_hosts.h"

#include <algorithm>

#include "core/cluster/config/instance_resources.h"
#include "core/control/cluster/scaling/reader_placement.h"
#include "core/control/store/spec/member_edits.h"

namespace sixfold::control {
namespace {

/// The memory that an instance without a limit of its own is expected to need.
constexpr uint64_t kUnlimitedInstanceBytes = uint64_t{512} << 20;

/// Returns the memory that an instance can count on. A serverless one counts with its minimum.
uint64_t PromisedMemoryOf(const ClusterConfig& cluster, const InstanceConfig& instance) {
  const InstanceResources resources = ResourcesOf(cluster, instance);
  const uint64_t bytes =
      resources.range ? MemoryBytesOfCapacity(resources.range->min_acu) : resources.memory_bytes;
  return bytes == 0 ? kUnlimitedInstanceBytes : bytes;
}

PlacementCandidate CandidateOf(const ClusterConfig& cluster, const std::string& host,
                               const std::set<std::string>& down_azs) {
  PlacementCandidate candidate{.name = host};
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    candidate.has_storage |= node.host == host;
    candidate.storage_down |= node.host == host && down_azs.contains(node.name);
  }
  for (const InstanceConfig& instance : cluster.instances) {
    if (cluster.HostOf(instance) != host) continue;
    ++candidate.instances;
    candidate.promised_memory_bytes += PromisedMemoryOf(cluster, instance);
  }
  return candidate;
}

}  // namespace

Status AssignReaderHost(const ClusterConfig& cluster, const FindHostResources& find_resources,
                        const std::set<std::string>& down_azs, InstanceConfig* reader) {
  std::vector<PlacementCandidate> candidates;
  for (const HostConfig& host : cluster.hosts) {
    const std::optional<HostResources> resources = find_resources(host.name);
    if (resources)
      candidates.emplace_back(CandidateOf(cluster, host.name, down_azs)).resources = *resources;
  }
  const uint64_t needed = PromisedMemoryOf(cluster, *reader);
  const PlacementCandidate* const chosen = PlaceReader(candidates, needed);
  if (chosen == nullptr)
    return ResourceExhausted(
        "no reachable host has {} MiB of memory to spare for another reader; add a host with "
        "`sixfoldctl host add`, or choose a smaller class",
        needed >> 20);
  if (std::string az = AzOfHost(cluster, chosen->name); !az.empty()) reader->az = std::move(az);
  if (cluster.HostOf(*reader) != chosen->name) reader->host = chosen->name;
  return OkStatus();
}

}  // namespace sixfold::control
