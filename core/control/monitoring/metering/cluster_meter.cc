#include "core/control/monitoring/metering/cluster_meter.h"

#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "core/base/aligned_buffer.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr int64_t kCounterIntervalSeconds = 5;
/// A measured capacity is attributed to at most this many preceding seconds.
constexpr int64_t kMaxCapacityAgeSeconds = 5;
/// Aurora counts the I/O of a volume in units of this size.
constexpr double kIoUnitBytes = 4096;
/// The opening of epoch n skips this many LSNs and n blocks, which are never written
/// (docs/internals/quorum.md, rule 5).
constexpr uint64_t kAnnulledLsns = 64 << 20;

/// Returns the whole seconds since a local process started, given its start in clock ticks.
int64_t ProcessAgeSeconds(uint64_t start_time) {
  timespec since_boot{};
  ::clock_gettime(CLOCK_BOOTTIME, &since_boot);
  return std::max<int64_t>(
      0, since_boot.tv_sec - static_cast<int64_t>(start_time) / ::sysconf(_SC_CLK_TCK));
}

/// Returns the free bytes of the fullest disk that holds a copy, among those that are reported.
std::optional<uint64_t> LowestFreeSpace(ManagedCluster& cluster) {
  std::vector<uint64_t> free_bytes;
  const StorageMonitor& monitor = cluster.storage().monitor();
  for (size_t az = 0; az < cluster.config().azs.size(); ++az) {
    if (!monitor.answers(az)) continue;
    for (const DiskStatus& disk : monitor.last(az)->disks)
      if (disk.state == "ok" && disk.total_bytes != 0) free_bytes.push_back(disk.available_bytes);
  }
  for (const NodeDescription& node : cluster.view().DescribeNodes())
    if (!node.first && node.state == "active") free_bytes.push_back(node.available_bytes);
  if (free_bytes.empty()) return std::nullopt;
  return std::ranges::min(free_bytes);
}

}  // namespace

ClusterMeter::ClusterMeter(const Clock& clock, UsageLedger& ledger, MetricHistory& history,
                           std::string id, int64_t created_s)
    : clock_(clock), ledger_(ledger), history_(history), id_(std::move(id)), created_s_(created_s) {
  const auto found = ledger.cursors().find(id_);
  if (found == ledger.cursors().end()) return;
  cursor_ = found->second;
  if (cursor_.until_s < created_s) cursor_ = {.until_s = cursor_.until_s};
}

bool ClusterMeter::IsDue(ManagedCluster* cluster, int64_t now_s) const {
  if (now_s / kMinuteSeconds != cursor_.until_s / kMinuteSeconds || !processes_.empty())
    return true;
  if (cluster != nullptr && cluster->supervisor().replicator().status()) return true;
  return cluster != nullptr &&
         std::ranges::any_of(cluster->supervisor().instances(),
                             [](const auto& instance) { return instance->page().has_value(); });
}

void ClusterMeter::Measure(ManagedCluster* cluster, int64_t now_s) {
  // After the clock is set back, the seconds that are metered already are skipped. A cursor that is
  // more than a day ahead comes from a wrong clock, and must not stop the metering.
  if (now_s <= cursor_.until_s && cursor_.until_s - now_s < kDaySeconds) return;
  std::vector<UsageRate> rates = {{kStorageItem, static_cast<double>(cursor_.storage_bytes)},
                                  {kBackupItem, static_cast<double>(cursor_.backup_bytes)}};
  double written_bytes = 0;
  if (cluster == nullptr) {
    processes_.clear();
  } else {
    const bool requests = std::abs(now_s - requested_s_) >= kCounterIntervalSeconds;
    if (requests) requested_s_ = now_s;
    AddInstanceUsage(*cluster, now_s, &rates);
    written_bytes = static_cast<double>(ReadVolume(*cluster, /*with_backup=*/requests));
    SampleInstances(*cluster, now_s);
    SampleReplication(*cluster, now_s, written_bytes);
    if (requests) RequestCounters(*cluster);
    if (const auto left = requests ? LowestFreeSpace(*cluster) : std::nullopt)
      history_.Add({id_}, now_s,
                   {MetricNamed("AuroraVolumeBytesLeftTotal"), static_cast<double>(*left)});
  }
  rates.push_back({kWrittenItem, written_bytes, now_s - 1});
  rates.push_back({kReadItem, read_bytes_, now_s - 1});
  SampleVolume(now_s, written_bytes, std::exchange(read_bytes_, 0));
  cursor_.until_s = now_s;
  ledger_.Record(id_, rates, cursor_);
}

ClusterMeter::MeteredProcess& ClusterMeter::ProcessOf(const Instance& instance, bool local,
                                                      int64_t now_s) {
  MeteredProcess& process = processes_[instance.id()];
  if (process.pid != instance.pid())
    process = {instance.pid(), now_s - (local ? ProcessAgeSeconds(instance.start_time()) : 1)};
  return process;
}

void ClusterMeter::AddInstanceUsage(ManagedCluster& cluster, int64_t now_s,
                                    std::vector<UsageRate>* rates) {
  const InstanceList& instances = cluster.supervisor().instances();
  std::erase_if(processes_, [&instances](const auto& entry) {
    const Instance* const instance = instances.Find(entry.first);
    return instance == nullptr || !instance->page();
  });
  for (const auto& instance : instances) {
    if (!instance->page()) continue;
    const InstanceConfig& config = *cluster.config().FindInstance(instance->id());
    const int64_t since_s = ProcessOf(*instance, cluster.config().IsLocal(config), now_s).since_s;
    const auto range = cluster.config().CapacityRangeOf(config);
    std::string_view size_class = range ? kServerlessClass : config.size_class;
    if (size_class.empty()) size_class = kNoClass;
    rates->push_back({fmt::format("{}/{}/{}", kInstanceItem, size_class, config.id), 1, since_s});
    if (!range) continue;
    const bool gap = now_s - std::max(since_s, cursor_.until_s) > kMaxCapacityAgeSeconds;
    rates->push_back({fmt::format("{}/{}", kAcuItem, config.id),
                      gap ? std::max(kAcuStep, range->min_acu) : instance->page()->capacity_acu,
                      since_s});
  }
}

uint64_t ClusterMeter::ReadVolume(ManagedCluster& cluster, bool with_backup) {
  if (with_backup) {
    const BackupStatus backup = cluster.view().DescribeBackup();
    if (!backup.enabled() || backup.updated_us != 0)
      cursor_.backup_bytes = backup.enabled() ? backup.stored_bytes : 0;
  }
  const StorageStatus* const status = cluster.storage().monitor().Newest();
  if (status == nullptr || status->vdl == 0) return 0;
  if (status->bytes != 0) cursor_.storage_bytes = status->bytes;
  // The log that a clone or a restored volume starts with was not written by this cluster.
  if (std::exchange(cursor_.volume, status->volume_id) != status->volume_id) {
    cursor_.vdl = status->vdl;
    cursor_.epoch =
        status->epoch - std::min<uint64_t>(status->epoch, 1);  // It may not be open yet.
  }
  if (status->vdl <= cursor_.vdl) return 0;
  uint64_t written_bytes = status->vdl - std::exchange(cursor_.vdl, status->vdl);
  // An epoch is announced before it opens, and one that never opens skips nothing.
  const uint64_t deducted = cursor_.epoch;
  for (uint64_t epoch = status->epoch; epoch > deducted && written_bytes >= kAnnulledLsns;
       --epoch) {
    written_bytes -= std::min(written_bytes, kAnnulledLsns + epoch * kBlockBytes);
    cursor_.epoch = status->epoch;
  }
  return written_bytes;
}

void ClusterMeter::SampleVolume(int64_t now_s, double written_bytes, double read_bytes) {
  if (cursor_.volume.empty()) return;
  const MetricSample samples[] = {
      {MetricNamed("VolumeBytesUsed"), static_cast<double>(cursor_.storage_bytes)},
      {MetricNamed("TotalBackupStorageBilled"), static_cast<double>(cursor_.backup_bytes)},
      {MetricNamed("VolumeWriteIOPs"), written_bytes / kIoUnitBytes},
      {MetricNamed("VolumeReadIOPs"), read_bytes / kIoUnitBytes}};
  for (const MetricSample& sample : samples) history_.Add({id_}, now_s, sample);
}

MetricSource ClusterMeter::SourceOf(const ManagedCluster& cluster, const Instance& instance) const {
  return {id_, instance.id(), instance.id() == cluster.view().writer() ? "writer" : "reader"};
}

void ClusterMeter::SampleInstances(ManagedCluster& cluster, int64_t now_s) {
  MetricStatistics lags_ms;
  for (const auto& instance : cluster.supervisor().instances()) {
    if (instance->unknown()) continue;
    const MetricSource source = SourceOf(cluster, *instance);
    const auto add = [&](Metric metric, double value) {
      history_.Add(source, now_s, {metric, value});
    };
    const auto& page = instance->page();
    add(MetricNamed("DatabaseConnections"), page ? page->sessions : 0);
    const ClusterConfig& config = cluster.config();
    if (const auto range = config.CapacityRangeOf(*config.FindInstance(instance->id()))) {
      const double acu = page ? page->capacity_acu : 0;
      add(MetricNamed("ServerlessDatabaseCapacity"), acu);
      add(MetricNamed("ACUUtilization"), 100 * std::min(1.0, acu / range->max_acu));
    }
    if (!instance->ready() || source.role == "writer") continue;
    const double lag_ms = static_cast<double>(page->replica_lag_us) / 1000;
    add(MetricNamed("AuroraReplicaLag"), lag_ms);
    lags_ms.Merge({1, lag_ms, lag_ms, lag_ms});
  }
  if (lags_ms.count == 0 || cluster.view().writer().empty()) return;
  const MetricSource writer{id_, cluster.view().writer(), "writer"};
  history_.Add(writer, now_s, {MetricNamed("AuroraReplicaLagMinimum"), lags_ms.minimum});
  history_.Add(writer, now_s, {MetricNamed("AuroraReplicaLagMaximum"), lags_ms.maximum});
}

void ClusterMeter::SampleReplication(ManagedCluster& cluster, int64_t now_s, double written_bytes) {
  const auto& status = cluster.supervisor().replicator().status();
  if (!status || status->role != "secondary") return;
  const auto add = [&](Metric metric, double value) {
    history_.Add({id_}, now_s, {metric, value});
  };
  // The count restarts with the replicator.
  const uint64_t before =
      std::exchange(received_bytes_, status->received_bytes).value_or(status->received_bytes);
  add(MetricNamed("AuroraGlobalDBDataTransferBytes"),
      static_cast<double>(status->received_bytes -
                          (before <= status->received_bytes ? before : 0)));
  add(MetricNamed("AuroraGlobalDBReplicatedWriteIO"), written_bytes / kIoUnitBytes);
  if (status->lag_us < 0) return;
  // A commit is durable and applied in one step here, so Aurora's three lags are the same.
  for (const Metric lag :
       {MetricNamed("AuroraGlobalDBReplicationLag"), MetricNamed("AuroraGlobalDBRPOLag"),
        MetricNamed("AuroraGlobalDBProgressLag")})
    add(lag, static_cast<double>(status->lag_us) / 1000);
}

void ClusterMeter::RequestCounters(ManagedCluster& cluster) {
  const InstanceList& instances = cluster.supervisor().instances();
  for (const auto& instance : instances) {
    if (!instance->ready()) continue;
    instances.SendRequest(instance->id(), EncodeCommand(messages::CountersCommand{}),
                          [weak = weak_from_this(), source = SourceOf(cluster, *instance),
                           pid = instance->pid()](const StatusOr<std::string>& reply) {
                            const auto meter = weak.lock();
                            if (meter != nullptr && reply.ok())
                              meter->AddCounters(source, pid, *reply);
                          });
  }
}

void ClusterMeter::AddCounters(const MetricSource& source, uint64_t pid, const std::string& reply) {
  const auto process = processes_.find(source.instance);
  if (process == processes_.end() || process->second.pid != pid) return;
  const auto interval = process->second.counters.Add(reply, clock_.MonotonicMillis());
  for (const MetricSample& sample : interval.samples)
    history_.Add(source, clock_.WallMicros() / 1'000'000, sample);
  read_bytes_ += interval.read_bytes;
}

}  // namespace sixfold::control
