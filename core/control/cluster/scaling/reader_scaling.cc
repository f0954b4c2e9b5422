#include "core/control/cluster/scaling/reader_scaling.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/instance_resources.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/host/supervisor/instance.h"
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

constexpr uint64_t kEvaluationIntervalMs = 1'000;
constexpr uint64_t kCpuWindowMs = 10'000;

/// Returns the number of CPUs that an instance can keep busy on a host that has `all` CPUs.
double UsableCpus(const ClusterConfig& cluster, const std::string& id, uint64_t all) {
  const uint64_t workers = ResourcesOf(cluster, *cluster.FindInstance(id)).workers;
  return static_cast<double>(workers == 0 ? all : std::min(all, workers));
}

}  // namespace

void ReaderScaling::Poll(uint64_t now_ms, bool is_leader) {
  if (!parts_.config.auto_scaling || !parts_.election.settled()) return;
  // The previous leader may have been draining a reader's connections in order to remove it.
  if (is_leader && !was_leader_)
    for (const InstanceConfig& reader : ScaledReaders(parts_.config))
      parts_.instances.StopDraining(reader.id);
  was_leader_ = is_leader;
  const int more = Evaluate(now_ms);
  if (!is_leader) return;
  if (more > 0) Add(more);
  if (more < 0) RemoveOne();  // One at a time; the next evaluation shows whether that was enough.
}

void ReaderScaling::FinishChange(const Status& status) {
  if (!status.ok())
    log::Warning("auto scaling: cannot change the number of readers: {}", MessageOf(status));
  next_ms_ =
      parts_.clock.MonotonicMillis() + (status.ok() ? kDelayAfterChangeMs : kDelayAfterErrorMs);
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
  next_ms_ = UINT64_MAX;  // On several hosts, the change can outlast the next evaluation.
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
  next_ms_ = UINT64_MAX;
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

int ReaderScaling::Evaluate(uint64_t now_ms) {
  if (now_ms < next_ms_) return 0;
  next_ms_ = now_ms + kEvaluationIntervalMs;
  ScalingPolicy::Observation observed;
  observed.now_ms = now_ms;
  for (const auto& instance : parts_.instances) {
    const InstanceConfig* const applied = parts_.config.FindInstance(instance->id());
    if (instance->id() == parts_.election.topology().writer ||
        (applied != nullptr && parts_.config.AcceptsWrites(*applied)))
      continue;
    ++observed.readers;
    if (IsScaledReader(parts_.config, instance->id())) ++observed.removable;
    const auto load = LoadOf(*instance);
    if (!load) continue;
    ++observed.ready;
    observed.load += *load;
  }
  average_ = observed.ready == 0 ? 0 : observed.load / static_cast<double>(observed.ready);
  return static_cast<int>(policy_.DesiredReaders(*parts_.config.auto_scaling, observed)) -
         static_cast<int>(observed.readers);
}

std::optional<double> ReaderScaling::LoadOf(const Instance& instance) {
  if (!instance.ready()) return std::nullopt;
  if (parts_.config.auto_scaling->metric == ScalingMetric::kCpu) return CpuPercent(instance);
  return instance.page()->sessions;
}

std::optional<double> ReaderScaling::CpuPercent(const Instance& instance) {
  const auto time = instance.cpu_time();
  if (!time) return std::nullopt;
  const uint64_t at_ms = instance.seen_ms();
  std::deque<Usage>& usages = usages_[instance.id()];
  if (!usages.empty() && usages.back().pid != instance.pid()) usages.clear();
  usages.push_back({at_ms, instance.pid(), time->used_ms});
  while (at_ms - usages.front().at_ms > kCpuWindowMs) usages.pop_front();
  const Usage& first = usages.front();
  if (first.at_ms == at_ms) return std::nullopt;
  const auto used = static_cast<double>(time->used_ms - first.cpu_ms);
  return 100 * used /
         (static_cast<double>(at_ms - first.at_ms) *
          UsableCpus(parts_.config, instance.id(), time->cpus));
}

}  // namespace sixfold::control
