#include "core/control/fleet/lifecycle/hosted_cluster.h"

#include <fmt/ranges.h>

#include "core/base/disk/file_system.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/cluster/encryption/cluster_keys.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/host/access/private_directories.h"
#include "core/control/host/access/process_ownership.h"
#include "core/control/host/peers/volume_creation.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/store/operations/backup_jobs.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

Status RemoveClusterFiles(const ClusterConfig& owner, const ClusterConfig& cluster,
                          const std::string& volume, const std::shared_ptr<std::string>& remains) {
  if (const auto hidden = DirectoriesOnEmptyMounts(owner, cluster); !hidden.empty()) {
    *remains =
        fmt::format("data may remain on disks that are not mounted; after mounting them, remove {}",
                    fmt::join(hidden, " and "));
    log::Warning("cluster {}: {}", cluster.id, *remains);
  }
  if (cluster.data_dir == owner.data_dir) return EmptyCopyDirectories(cluster);
  if (CheckMountsHoldVolume(cluster, volume).ok()) {
    RETURN_IF_ERROR(RemoveCopyDirectories(cluster));
  } else {
    *remains = "the copies of another cluster with this ID remain; see `sixfoldctl cluster adopt`";
    log::Warning("cluster {}: {}", cluster.id, *remains);
  }
  return RemoveRuntimeDataDir(owner, cluster.storage_id());
}

StatusOr<bool> PrepareMountsOf(const ClusterConfig& cluster, const std::string& volume) {
  if (!HasListeningProcess(cluster)) RETURN_IF_ERROR(CheckMountsHoldVolume(cluster, volume));
  return PrepareMounts(cluster);
}

}  // namespace

void HostedCluster::Adopt(std::unique_ptr<ManagedCluster> cluster) {
  cluster_ = std::move(cluster);
  accepts_clients_ = true;
  phase_ = Phase::kRunning;
}

StatusOr<ClusterConfig> HostedCluster::LoadConfigFile() const {
  if (is_first()) return owner_;
  ASSIGN_OR_RETURN(const Config file, LoadRuntimeConfig(owner_, storage_id_));
  return file.clusters.front();
}

StatusOr<DataDirState> HostedCluster::InspectDataDir() const {
  if (is_first()) return DataDirState::kUsed;
  const std::string directory = RuntimeDataDir(owner_, storage_id_);
  if (HoldsOtherVolume(owner_, storage_id_, volume_))
    return AlreadyExists("{} belongs to an earlier cluster with this ID; move it away", directory);
  ASSIGN_OR_RETURN(const bool exists, PathExists(directory));
  if (!exists) return DataDirState::kAbsent;
  ASSIGN_OR_RETURN(const bool used, PathExists(directory + "/format"));
  return used ? DataDirState::kUsed : DataDirState::kNew;
}

bool HostedCluster::HasConfig() const {
  return is_first() || ReadTextFile(RuntimeConfigFile(owner_, storage_id_))
                           .value_or("")
                           .starts_with(kGeneratedFileHeader);
}

Status HostedCluster::WriteConfig(const DefinedCluster& cluster) {
  if (is_first()) return OkStatus();
  const Status present = LoadRuntimeConfig(owner_, storage_id_).status();
  if (absl::IsFailedPrecondition(present)) return present;
  if (absl::IsNotFound(present))
    return CreateRuntimeDataDir(owner_, cluster.config, volume_, cluster.text);
  return UpdateTextFile(RuntimeConfigFile(owner_, storage_id_), cluster.text);
}

StatusOr<bool> HostedCluster::StartWork(MountWork work, const ClusterRecord& record) {
  if (work == MountWork::kRemove) return StartRemoval(record.has_run);
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster defined, context_.specs.Find(id_));
  const ClusterConfig& cluster = defined->config;
  // The source may have been deleted while this host was down.
  const auto source_spec = context_.specs.Find(record.source);
  const ClusterConfig& source = source_spec.ok() ? (*source_spec)->config : owner_;
  if (work == MountWork::kCheck) {
    work_.Start(std::bind_front(CheckNewDirectories, source, cluster));
    return true;
  }
  if (work == MountWork::kIdentify) {
    work_.Start(std::bind_front(CheckMountsHoldVolume, cluster, volume_));
    return true;
  }
  const bool shares_files = !record.clone_group.empty() && record.state == ClusterState::kCreating;
  ASSIGN_OR_RETURN(
      const bool unlocked,
      context_.keys.PollUnlock(cluster, volume_, shares_files ? source.storage_id() : ""));
  if (!unlocked) return false;
  work_.Start(
      [cluster, work, volume = volume_, protect = context_.keys.DirectoryProtection(cluster)] {
        RETURN_IF_ERROR(CheckMountsHoldVolume(cluster, volume));
        // A spec shows that the copies have been in use, even if the store has forgotten that.
        if (work == MountWork::kRecreate && !FindSpecOnMounts(cluster, volume, /*count=*/1))
          RETURN_IF_ERROR(RemoveCopyDirectories(cluster));
        RETURN_IF_ERROR(CreateCopyDirectories(cluster));
        return protect();
      });
  return true;
}

StatusOr<bool> HostedCluster::StartRemoval(bool has_run) {
  if (purge_ != nullptr && !purged_) return false;
  const auto file = LoadConfigFile();
  if (absl::IsNotFound(file.status())) {
    work_.Start(std::bind_front(RemoveRuntimeDataDir, owner_, storage_id_));
    return true;
  }
  RETURN_IF_ERROR(file.status());
  const ClusterConfig& cluster = *file;
  if (!TryUnlock(cluster, ClusterState::kDeleting)) return false;
  if (!purged_ && has_run && cluster.backup.enabled()) {
    StartPurge(cluster);
    return false;
  }
  work_.Start(std::bind_front(RemoveClusterFiles, owner_, cluster, volume_, remains_));
  return true;
}

void HostedCluster::StartPurge(const ClusterConfig& cluster) {
  // An interrupted removal may have deleted the directories for the job's log and lock.
  CheckDataDir(cluster).IgnoreError();
  // Naming the volume protects the backups of earlier clusters that had the same ID.
  const std::string volume = is_first() ? RecordedVolume(context_.data_dir.state()) : volume_;
  const BackupJobRequest request{.job = "purge", .volume = volume};
  purge_ = std::make_unique<Job>(
      context_.loop,
      BackupJobSpec(context_.program_dir, cluster, StoppedConfigFile(owner_, storage_id_), request,
                    "purge"),
      nullptr, [this, volume, url = cluster.backup.url](const StatusOr<JsonObject>& result) {
        purged_ = true;
        if (result.ok()) return;
        warning_ = fmt::format("the continuous backup of volume {} remains in {}: {}", volume, url,
                               MessageOf(result.status()));
        log::Warning("cluster {}: {}", id_, warning_);
      });
}

std::string HostedCluster::RemovalWarning() const {
  if (work_.active() || remains_->empty()) return warning_;
  return warning_.empty() ? *remains_ : warning_ + "; " + *remains_;
}

StatusOr<bool> HostedCluster::PollRunning(const DefinedCluster& cluster,
                                          const RuntimeStart& start) {
  if (phase_ == Phase::kRunning && accepts_clients_ == start.accept_clients) return true;
  unlock_ended_in_.reset();
  mounts_.reset();
  if (!mount_check_.idle()) return has_copies_.value_or(false);  // Any result is its timeout.
  if (!has_copies_) {
    RETURN_IF_ERROR(PrepareStart(cluster.config, start.accept_clients));
    return false;
  }
  RuntimeStart checked = start;
  checked.has_copies = *std::exchange(has_copies_, std::nullopt);
  ASSIGN_OR_RETURN(cluster_, start_(cluster, checked));
  accepts_clients_ = start.accept_clients;
  phase_ = Phase::kRunning;
  return true;
}

Status HostedCluster::PrepareStart(const ClusterConfig& cluster, bool accept_clients) {
  if (cluster_ == nullptr && !is_first()) {
    const StatusOr<bool> unlocked = context_.keys.PollUnlock(cluster, volume_, "");
    if (!unlocked.value_or(false)) return unlocked.status();
  }
  // Adopted processes may have clients, so they are adopted only if clients are welcome. Those
  // that have a former ID could not read their configuration again.
  if (phase_ != Phase::kUnknown || !accept_clients ||
      LoadAppliedCluster(cluster).id != cluster.id) {
    const StatusOr<bool> stopped = PollStopped();
    if (!stopped.value_or(false)) return stopped.status();
  }
  if (!is_first())
    RETURN_IF_ERROR(LoadRuntimeConfig(owner_, storage_id_, MissingPassword::kRefuse).status());
  constexpr uint64_t kTimeoutMs = 30'000;
  mount_check_.Run("the check of the mounts", kTimeoutMs,
                   std::bind_front(PrepareMountsOf, cluster, volume_),
                   [this](const StatusOr<bool>& has_copies) { has_copies_ = has_copies; });
  return OkStatus();
}

StatusOr<bool> HostedCluster::PollStopped() {
  if (!mount_check_.idle()) return has_copies_.value_or(false);  // The check creates directories.
  has_copies_.reset();
  if (phase_ == Phase::kRunning) {
    phase_ = Phase::kStopping;
    cluster_->Stop([this] { phase_ = Phase::kExited; });
  } else if (phase_ == Phase::kExited) {
    // A cluster that stops during its start has not adopted all processes, so they are checked.
    cluster_.reset();
    phase_ = Phase::kUnknown;
  }
  if (phase_ != Phase::kUnknown) return phase_ == Phase::kStopped;
  ASSIGN_OR_RETURN(const bool ended, KillLeftovers());
  if (ended) phase_ = Phase::kStopped;
  return ended;
}

StatusOr<bool> HostedCluster::KillLeftovers() const {
  const auto cluster = LoadConfigFile();
  if (absl::IsNotFound(cluster.status())) return true;
  RETURN_IF_ERROR(cluster.status());
  if (!is_first()) return KillLeftoverProcesses(*cluster);
  ASSIGN_OR_RETURN(const auto processes, ClaimProcesses(*cluster, context_.data_dir.state()));
  return KillLeftoverProcesses(*cluster, processes);
}

void HostedCluster::KillAll() {
  if (cluster_ != nullptr) cluster_->supervisor().processes().KillAll();
}

bool HostedCluster::PollAtRest(const DefinedCluster& cluster) {
  if (!mounts_) mounts_.emplace(context_.specs);
  if (InspectDataDir().value_or(DataDirState::kNew) == DataDirState::kUsed)
    mounts_->Poll(cluster, context_.clock.MonotonicMillis());
  return TryUnlock(cluster.config, ClusterState::kStopped);
}

bool HostedCluster::TryUnlock(const ClusterConfig& cluster, ClusterState state) {
  if (unlock_ended_in_ != state && context_.keys.PollUnlockIfLocked(cluster, volume_))
    unlock_ended_in_ = state;
  return unlock_ended_in_ == state;
}

}  // namespace sixfold::control
