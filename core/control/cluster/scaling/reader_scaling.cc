#include "core/control/cluster/scaling/reader_scaling.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/instance_resources.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/cluster/scaling/reader_placement.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/store/spec/member_edits.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kScalingDrainMs = 60'000;  // Generous, because scaling in is not urgent.
constexpr uint64_t kDelayAfterErrorMs = 60'000;
constexpr uint64_t kDelayAfterChangeMs = 1'000;  // Time for all hosts to learn of the change.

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

/// Sets the host and the AZ of a new reader of a cluster with several hosts. Returns
/// ResourceExhausted if no host has enough memory to spare.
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

}  // namespace

void ReaderScaling::Poll(uint64_t now_ms, bool is_leader) {
  if (!parts_.config.auto_scaling || !parts_.election.settled()) return;
  // The previous leader may have been draining a reader's connections in order to remove it.
  if (is_leader && !was_leader_)
    for (const InstanceConfig& reader : ScaledReaders(parts_.config))
      parts_.instances.StopDraining(reader.id);
  was_leader_ = is_leader;
  const int more = scaling_.Evaluate(parts_.config, parts_.instances.Pointers(),
                                     parts_.election.topology().writer, now_ms);
  if (!is_leader) return;
  if (more > 0) Add(more);
  if (more < 0) RemoveOne();  // One at a time; the next evaluation shows whether that was enough.
}

void ReaderScaling::FinishChange(const Status& status) {
  if (!status.ok())
    log::Warning("auto scaling: cannot change the number of readers: {}", MessageOf(status));
  scaling_.WaitUntil(parts_.clock.MonotonicMillis() +
                     (status.ok() ? kDelayAfterChangeMs : kDelayAfterErrorMs));
}

void ReaderScaling::Add(int count) {
  ClusterConfig wanted = parts_.config;
  Status placed;
  for (; count > 0 && placed.ok(); --count) {
    InstanceConfig reader = NextReader(wanted, parts_.instances.RemovingIds(), parts_.down_azs());
    if (wanted.is_multi_host())
      placed = AssignReaderHost(wanted, parts_.find_resources, parts_.down_azs(), &reader);
    if (placed.ok()) wanted.instances.push_back(std::move(reader));
  }
  if (wanted.instances.size() == parts_.config.instances.size()) return FinishChange(placed);
  log::Info(
      "auto scaling: adding readers; the average per reader is {:.1f} {} and the target is {}",
      average(), UnitOf(ToString(parts_.config.auto_scaling->metric)),
      parts_.config.auto_scaling->target);
  parts_.set_readers(ScaledReaders(wanted), [this](const StatusOr<std::string>& answer) {
    FinishChange(answer.status());
  });
}

/// Drains the connections of the newest scaled reader and removes it. Its idle clients move to
/// another reader.
void ReaderScaling::RemoveOne() {
  const std::string& writer = parts_.election.topology().writer;
  std::string id;
  for (const InstanceConfig& reader : ScaledReaders(parts_.config))
    if (reader.id != writer) id = reader.id;
  if (id.empty()) return;
  log::Info("auto scaling: removing {}, which is no longer needed", id);
  scaling_.WaitUntil(UINT64_MAX);
  const auto answered = [this, id](const auto&) {
    // If auto scaling was turned off meanwhile, the name may now belong to a configured
    // instance.
    if (!IsScaledReader(parts_.config, id)) {
      parts_.instances.StopDraining(id);
      return FinishChange(OkStatus());
    }
    std::vector<InstanceConfig> readers = ScaledReaders(parts_.config);
    std::erase_if(readers, [&id](const auto& reader) { return reader.id == id; });
    parts_.set_readers(readers, [this, id](const StatusOr<std::string>& answer) {
      if (!answer.ok()) parts_.instances.StopDraining(id);
      FinishChange(answer.status());
    });
  };
  parts_.calls.Keep(parts_.instances.Find(id)->Drain(kScalingDrainMs, answered));
}

}  // namespace sixfold::control
