#include "core/instance/volume_role.h"

#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/cluster/release/feature_gate.h"
#include "core/instance/host_cpu_load.h"
#include "core/instance/remote_volume.h"
#include "core/instance/volume_engine.h"
#include "storage/backtrack/backtrack_guard.h"
#include "storage/client/writer/quorum_writer.h"
#include "storage/global/global_rows.h"

namespace sixfold::instance {
namespace {

constexpr uint64_t kHeartbeatSlackUs = 275'000;
constexpr uint64_t kOpenReaderMs = 60'000;
constexpr uint64_t kRolePollUs = 2'000;

/// Returns a lease that ends before a fast failover can begin. A single host needs none, because no
/// partition can keep its writer from learning that it has been replaced.
uint64_t WriterLeaseMs(const ClusterConfig& cluster) {
  constexpr uint64_t kMaxLeaseMs = 300;
  if (!cluster.is_multi_host()) return 0;
  const uint64_t silence_ms = cluster.settings.writer_silence_ms;
  return silence_ms == 0 ? kMaxLeaseMs : std::min(silence_ms, kMaxLeaseMs);
}

/// Returns true if the instances of the last AZ read from the first one, so that a single host
/// caches fewer copies of each row. A hung disk stops all instances that read from it, so the
/// second AZ must have an instance that can take over.
bool IsLastAzUnread(const ClusterConfig& cluster) {
  const auto is_remote = [&](const InstanceConfig& each) { return cluster.ReadsRemotely(each); };
  if (cluster.is_multi_host() || cluster.HasAdditionalNodes() ||
      std::ranges::any_of(cluster.instances, is_remote))
    return false;
  const auto has_instance = [&](const AzConfig& az) {
    return std::ranges::contains(cluster.instances, az.name, &InstanceConfig::az);
  };
  return has_instance(cluster.azs.at(1)) || !has_instance(cluster.azs.back());
}

}  // namespace

VolumeRole::VolumeRole(ClusterConfig cluster, InstanceConfig self, Clock& clock)
    : cluster_(std::move(cluster)), self_(std::move(self)), clock_(clock) {}

VolumeRole::~VolumeRole() = default;

storage::VolumeOptions VolumeRole::Options() const {
  storage::VolumeOptions options;
  options.cluster_id = cluster_.storage_id();
  const bool shares_first_az = self_.az == cluster_.azs.back().name && IsLastAzUnread(cluster_);
  options.az = shares_first_az ? cluster_.azs.front().name : self_.az;
  options.runtime_dir = cluster_.data_dir;
  for (const AzConfig& az : cluster_.azs) {
    options.storage_sockets.push_back(cluster_.StorageAddress(az));
  }
  options.tls = tls_.get();
  options.quorum_loss_timeout_ms = cluster_.settings.quorum_loss_timeout_ms;
  options.commit_timeout_ms = cluster_.settings.commit_timeout_ms;
  options.lease_ms = WriterLeaseMs(cluster_);
  options.indexes_commit_times = cluster_.settings.backtrack_window_s > 0;
  options.open_groups_max = cluster_.settings.open_groups_max;
  options.allows_compression = FeatureGate(cluster_.data_dir, feature_level::kCompressedParts);
  options.cpus_are_busy = [load = HostCpuLoad()]() mutable {
    std::ifstream proc_stat("/proc/stat");
    return load.IsBusy(proc_stat);
  };
  return options;
}

Status VolumeRole::OpenReader() {
  ASSIGN_OR_RETURN(tls_, LoadTlsIdentity(cluster_));
  const uint64_t end_ms = clock_.MonotonicMillis() + kOpenReaderMs;
  for (;;) {
    auto volume = storage::OpenClusterVolume(cluster_, Options(), cluster_.ReadsRemotely(self_));
    if (volume.ok()) return UseVolume(*std::move(volume));
    if (clock_.MonotonicMillis() > end_ms)
      return WithContext(volume.status(), "cannot open the volume for reading");
    ::usleep(10'000);
  }
}

Status VolumeRole::UseVolume(storage::ClusterVolume volume) {
  volume_ = volume.id;
  if (volume.remote != nullptr)
    remote_volume_ = std::make_unique<RemoteVolume>(cluster_, *volume.remote, clock_);
  auto guard = std::make_unique<storage::BacktrackGuard>(std::move(volume.reader));
  guard_ = guard.get();
  reader_ = std::make_unique<FrozenReader>(std::move(guard), self_.id, clock_, random_);
  // The instance must start even if no row can be read yet. A promotion repeats the check.
  const Status engine = ReadVersion().status();
  return absl::IsInvalidArgument(engine) ? engine : OkStatus();
}

StatusOr<uint32_t> VolumeRole::ReadVersion() const {
  ASSIGN_OR_RETURN(const auto view, guard_->unguarded().OpenView(Progress().applied));
  return CheckVolumeEngine(*view, *cluster_.engine, cluster_.major_version);
}

Status VolumeRole::Promote(const storage::FailoverCondition* condition) {
  MutexLock lock(promoting_);
  if (is_writer()) return OkStatus();
  auto writer = OpenWriter(condition);
  if (absl::IsAborted(writer.status())) return writer.status();
  if (!writer.ok()) return WithContext(writer.status(), "cannot open the volume for writing");
  writer_ = std::move(*writer);
  reader_->BecomeWriter();
  if (const Status begun = BeginWriting(); !begun.ok()) {
    // An open volume would report progress, and so prevent the next promotion.
    CloseWriter();
    return begun;
  }
  writing_.store(true, std::memory_order_release);
  log::Info("promoted to the writer of epoch {}", writer_->epoch());
  return OkStatus();
}

void VolumeRole::CloseWriter() { writer_.reset(); }

StatusOr<std::unique_ptr<storage::QuorumWriter>> VolumeRole::OpenWriter(
    const storage::FailoverCondition* condition) {
  // A replicator that is at work should not be fenced. One that has just promoted the volume stops
  // its heartbeats, even if this AZ has missed the commit.
  for (uint64_t waited_us = 0;; waited_us += kRolePollUs) {
    const Status role = CheckPrimaryRole();
    if (!absl::IsFailedPrecondition(role)) break;
    if (clock_.MonotonicNanos() > Progress().heartbeat_ns + kHeartbeatSlackUs * 1000) break;
    if (waited_us > 2 * kHeartbeatSlackUs) return role;
    ::usleep(kRolePollUs);
  }
  storage::Candidacy candidacy;
  candidacy.last_az_is_unread = IsLastAzUnread(cluster_);
  if (condition != nullptr) candidacy.condition = *condition;
  if (remote_volume_ != nullptr) {
    candidacy.remote_read_stall_ms = [this] {
      const uint64_t heartbeat_ms = Progress().heartbeat_ns / 1'000'000;
      return std::max(clock_.MonotonicMillis(), heartbeat_ms) - heartbeat_ms;
    };
  }
  ASSIGN_OR_RETURN(auto writer,
                   storage::QuorumWriter::Open(Options(), candidacy, stopping_.get_token()));
  RETURN_IF_ERROR(AwaitApplied(writer->durable()));
  // Only these checks are conclusive, because nobody else can commit during this epoch.
  RETURN_IF_ERROR(CheckPrimaryRole());
  RETURN_IF_ERROR(ReadVersion().status());
  return writer;
}

Status VolumeRole::CheckPrimaryRole() const {
  ASSIGN_OR_RETURN(const GlobalState state, ReadGlobalState());
  if (state.secondary) return FailedPrecondition("the cluster is a secondary of a global database");
  if (state.seeding) {
    return FailedPrecondition(
        "the volume was copied from a secondary cluster during its seeding and is incomplete; "
        "restore or clone another point in time");
  }
  return OkStatus();
}

StatusOr<GlobalState> VolumeRole::ReadGlobalState() const {
  ASSIGN_OR_RETURN(const auto view, guard_->unguarded().OpenView(Progress().applied));
  ASSIGN_OR_RETURN(const auto state, storage::global::ReadMemberState(*view, volume_));
  return GlobalState{.secondary = state.role.secondary,
                     .seeding = state.seeding.has_value(),
                     .generation = state.generation(),
                     .source_applied = state.role.secondary ? state.position.applied : Lsn(),
                     .lsn = view->lsn()};
}

bool VolumeRole::backtracking() const { return guard_->observation().refuses_views(); }

void VolumeRole::Simulate(const storage::VolumeFault& fault) {
  if (is_writer()) writer_->Simulate(fault);
}

void VolumeRole::BreakWriterConnections() {
  if (is_writer()) writer_->BreakConnections();
}

void VolumeRole::Close() { writing_.store(false, std::memory_order_release); }

bool VolumeRole::fenced() const {
  return writing_.load(std::memory_order_acquire) &&
         (writer_->fenced() || reader_->Progress().epoch > writer_->epoch());
}

uint64_t VolumeRole::LagMicros() const {
  const storage::VolumeProgress progress = reader_->Progress();
  if (progress.epoch.value() == 0) return 0;  // The volume has never had a writer.
  // A storage daemon that has restarted reports no heartbeat until the writer reconnects.
  if (progress.heartbeat_ns != 0) last_heartbeat_ns_.store(progress.heartbeat_ns);
  const uint64_t heartbeat_ns = last_heartbeat_ns_.load();
  const uint64_t now_ns = clock_.MonotonicNanos();
  const uint64_t since_heartbeat_us = now_ns > heartbeat_ns ? (now_ns - heartbeat_ns) / 1000 : 0;
  // The time since the writer's last message counts as lag once its heartbeat is overdue.
  return since_heartbeat_us > kHeartbeatSlackUs ? std::max(progress.lag_us, since_heartbeat_us)
                                                : progress.lag_us;
}

Epoch VolumeRole::WriterEpoch() const { return writer_ == nullptr ? Epoch{} : writer_->epoch(); }

uint64_t VolumeRole::ConfirmedMs() const { return is_writer() ? writer_->confirmed_ms() : 0; }

bool VolumeRole::IsIsolated() const {
  constexpr uint64_t kIsolatedAfterMs = 1'000;
  const uint64_t now_ms = clock_.MonotonicMillis();
  return is_writer() && now_ms - std::min(now_ms, writer_->lease_end_ms()) >= kIsolatedAfterMs;
}

Uuid VolumeRole::WriterVolume() const { return writer_->volume(); }

storage::VolumeProgress VolumeRole::Progress() const { return reader_->Progress(); }

}  // namespace sixfold::instance
