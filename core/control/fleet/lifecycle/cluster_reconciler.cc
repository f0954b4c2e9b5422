#include "core/control/fleet/lifecycle/cluster_reconciler.h"

#include "core/base/disk/file_system.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/control/cluster/encryption/cluster_keys.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/store/state/master_password_file.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReconcileRetryMs = 3'000;
constexpr uint64_t kDirectoriesTimeoutMs = 30'000;

bool CanStartWithoutStore(const ClusterReconciler::Dependencies& parts,
                          const ClusterRecord& record) {
  // A file that sixfoldd has not generated from the store has yet to be imported.
  return record.state == ClusterState::kAvailable &&
         record.prepared_hosts.contains(parts.owner.this_host) &&
         ReadTextFile(RuntimeConfigFile(parts.owner, record.id))
             .value_or("")
             .starts_with(kGeneratedFileHeader);
}

}  // namespace

ClusterReconciler::ClusterReconciler(const Dependencies& dependencies, const ClusterRecord& record)
    : dependencies_(dependencies),
      volume_(record.volume),
      processes_(dependencies.owner, record.id, dependencies.start),
      updater_(dependencies.specs.store()),
      state_(record.state) {}

void ClusterReconciler::Poll(const ClusterRecord& record) {
  if (std::exchange(state_, record.state) != record.state) {
    step_.reset();
    preparation_.reset();
    problem_.clear();
    directories_started_ = unlock_ended_ = false;
    retry_ms_ = 0;
  }
  settled_ = false;
  if (updater_.busy()) return;
  const uint64_t now_ms = dependencies_.clock.MonotonicMillis();
  if (!dependencies_.catalog.known() && !CanStartWithoutStore(dependencies_, record)) return;
  // A new command outdates the report of a failure, and so requests another attempt.
  if (now_ms < retry_ms_ && record.reports.contains(dependencies_.owner.this_host)) return;
  const StatusOr<bool> reached = Advance(record);
  if (reached.ok()) {
    if (*reached) Report(record, problem_ = "");
    settled_ = *reached && !updater_.busy();
    return;
  }
  retry_ms_ = now_ms + kReconcileRetryMs;
  if (std::exchange(problem_, MessageOf(reached.status())) != problem_)
    log::Error("cluster {} ({}): {}", record.id, ToString(record.state), problem_);
  Report(record, problem_);
}

bool ClusterReconciler::PollShutdown() {
  step_.reset();
  removal_.reset();
  settled_ = false;
  return processes_.PollStopped().value_or(true);
}

StatusOr<bool> ClusterReconciler::Advance(const ClusterRecord& record) {
  const std::string& host = dependencies_.owner.this_host;
  ASSIGN_OR_RETURN(const bool idle, AwaitDirectories());
  if (!idle) return false;
  if (record.state == ClusterState::kDeleting) return Remove(record);
  if (record.state == ClusterState::kStopped) {
    ASSIGN_OR_RETURN(const bool stopped, processes_.PollStopped());
    if (!stopped) return false;
    ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, EnsureConfigFile(record));
    mounts_.Poll(*cluster, dependencies_.clock.MonotonicMillis());
    return TryUnlock(record);
  }
  const auto origin = dependencies_.origins.find(record.origin);
  if (origin == dependencies_.origins.end())
    return FailedPrecondition("this release of Sixfold does not support {} volumes", record.origin);
  if (record.prepared_hosts.contains(host))
    return record.state == ClusterState::kCreating ? true : Run(record, origin->second);
  ASSIGN_OR_RETURN(const bool prepared, Prepare(record, origin->second));
  if (prepared) MarkPrepared();
  return false;
}

StatusOr<bool> ClusterReconciler::Prepare(const ClusterRecord& record, const VolumeOrigin& origin) {
  if (preparation_) {
    RETURN_IF_ERROR(*preparation_);
    return true;
  }
  if (step_ != nullptr) return false;
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster defined, EnsureConfigFile(record));
  const ClusterConfig& cluster = defined->config;
  ASSIGN_OR_RETURN(const bool has_copies, HasCopies(record));
  if (has_copies) return true;
  const bool has_step = origin.scope == VolumeOrigin::Scope::kEachHost;
  const bool missed_creation = record.state != ClusterState::kCreating;
  if (!std::exchange(directories_started_, false)) {
    // A host that missed the creation starts without copies, and its storage daemons rebuild them.
    ASSIGN_OR_RETURN(directories_started_,
                     StartDirectories(record, cluster, has_step && missed_creation));
    return false;
  }
  RETURN_IF_ERROR(dependencies_.keys.ProtectNewDirectories(cluster));
  if (!has_step || missed_creation) {
    preparation_ = OkStatus();
    return true;
  }
  step_ = origin.start({record, cluster, RuntimeConfigFile(dependencies_.owner, record.id),
                        [this](const OperationProgress& progress) { progress_ = progress; },
                        [this](const Status& status) { preparation_ = status; },
                        [this](const std::string& warning) { step_warning_ = warning; }});
  return false;
}

StatusOr<bool> ClusterReconciler::StartDirectories(const ClusterRecord& record,
                                                   const ClusterConfig& cluster,
                                                   bool discards_copies) {
  const bool shares_files = !record.clone_group.empty() && record.state == ClusterState::kCreating;
  ASSIGN_OR_RETURN(const bool unlocked, dependencies_.keys.PollUnlock(
                                            cluster, volume_, shares_files ? record.source : ""));
  if (!unlocked) return false;
  // Removing copies can take minutes on a healthy disk.
  directories_deadline_ms_ =
      discards_copies ? UINT64_MAX : dependencies_.clock.MonotonicMillis() + kDirectoriesTimeoutMs;
  directories_.Start([cluster, discards_copies] {
    if (discards_copies) RETURN_IF_ERROR(RemoveCopyDirectories(cluster));
    return CreateCopyDirectories(cluster);
  });
  return true;
}

StatusOr<bool> ClusterReconciler::AwaitDirectories() {
  if (!directories_.active()) return true;
  StatusOr<bool> ended = directories_.Poll();
  // An error no longer matters if the state has changed.
  if (!ended.ok()) return std::exchange(directories_started_, false) ? ended : true;
  if (*ended || dependencies_.clock.MonotonicMillis() < directories_deadline_ms_) return ended;
  return DeadlineExceeded(
      "the directories on the mounts were not created within {} s. Check whether a disk hangs",
      kDirectoriesTimeoutMs / 1000);
}

StatusOr<bool> ClusterReconciler::Run(const ClusterRecord& record, const VolumeOrigin& origin) {
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster cluster, EnsureConfigFile(record));
  if (!processes_.is_open()) {
    ASSIGN_OR_RETURN(const bool unlocked,
                     dependencies_.keys.PollUnlock(cluster->config, volume_, ""));
    if (!unlocked) return false;
  }
  const RuntimeStart start{.volume = record.volume,
                           .format_copies = origin.scope == VolumeOrigin::Scope::kNone &&
                                            record.state == ClusterState::kStarting,
                           .accept_clients = record.state != ClusterState::kClosed};
  return processes_.PollRunning(*cluster, start);
}

StatusOr<bool> ClusterReconciler::Remove(const ClusterRecord& record) {
  const auto report = record.reports.find(dependencies_.owner.this_host);
  if (report != record.reports.end() && report->second.empty()) return true;
  if (HoldsOtherVolume(dependencies_.owner, record.id, volume_)) return true;
  ASSIGN_OR_RETURN(const bool stopped, processes_.PollStopped());
  if (!stopped || !TryUnlock(record)) return false;
  if (removal_ == nullptr)
    removal_ = std::make_unique<ClusterRemoval>(dependencies_.loop, dependencies_.owner, record,
                                                dependencies_.program_dir);
  return removal_->Poll();
}

bool ClusterReconciler::TryUnlock(const ClusterRecord& record) {
  if (unlock_ended_) return true;
  const auto file = LoadRuntimeConfig(dependencies_.owner, record.id);
  unlock_ended_ =
      !file.ok() || dependencies_.keys.PollUnlockIfLocked(file->clusters.front(), volume_);
  return unlock_ended_;
}

StatusOr<SpecCatalog::Cluster> ClusterReconciler::EnsureConfigFile(const ClusterRecord& record) {
  const ClusterConfig& owner = dependencies_.owner;
  const auto cluster = dependencies_.specs.Find(record.id);
  if (absl::IsNotFound(cluster.status()) || (cluster.ok() && (*cluster)->stored.volume != volume_))
    return NotFound("the store has no spec for volume {}; start the other hosts", volume_);
  if (!cluster.ok() || *cluster == written_) return cluster;
  if (HoldsOtherVolume(owner, record.id, volume_))
    return AlreadyExists("{} belongs to an earlier cluster with this ID; move it away",
                         RuntimeDataDir(owner, record.id));
  const Status present = LoadRuntimeConfig(owner, record.id).status();
  if (absl::IsFailedPrecondition(present)) return present;
  RETURN_IF_ERROR(absl::IsNotFound(present)
                      ? CreateDataDir(record, **cluster)
                      : UpdateTextFile(RuntimeConfigFile(owner, record.id), (*cluster)->text));
  return written_ = *cluster;
}

Status ClusterReconciler::CreateDataDir(const ClusterRecord& record,
                                        const DefinedCluster& cluster) const {
  const ClusterConfig& owner = dependencies_.owner;
  ASSIGN_OR_RETURN(const bool has_begun, PathExists(cluster.config.data_dir));
  ASSIGN_OR_RETURN(const bool has_copies, HasCopies(record));
  if (!has_begun && !has_copies) {
    RETURN_IF_ERROR(CheckDirectoriesAreUnused(cluster.config));
    // The source may have been deleted while this host was down.
    const auto source = dependencies_.specs.Find(record.source);
    RETURN_IF_ERROR(CheckDisksAreMounted(source.ok() ? (*source)->config : owner, cluster.config));
  }
  return CreateRuntimeDataDir(owner, cluster.config, volume_, cluster.text);
}

/// The file `format` shows that processes have run here, even if the store has forgotten that.
StatusOr<bool> ClusterReconciler::HasCopies(const ClusterRecord& record) const {
  if (record.origin == kAdoptedOrigin ||
      record.prepared_hosts.contains(dependencies_.owner.this_host))
    return true;
  return PathExists(RuntimeDataDir(dependencies_.owner, record.id) + "/format");
}

void ClusterReconciler::MarkPrepared() {
  const auto mark = [warning = step_warning_](HostProgress& progress) {
    progress.prepared = true;
    progress.origin_warning = warning;
  };
  updater_.Update(
      dependencies_.catalog.ChangeProgress(dependencies_.owner.this_host, volume_, mark), nullptr);
}

void ClusterReconciler::Report(const ClusterRecord& record, const std::string& problem) {
  const ClusterConfig& owner = dependencies_.owner;
  if (!record.reports.contains(owner.this_host) || record.reports.at(owner.this_host) != problem) {
    const auto report = [step = StepOf(record), problem](HostProgress& progress) {
      progress.step = step;
      progress.problem = problem;
    };
    updater_.Update(dependencies_.catalog.ChangeProgress(owner.this_host, volume_, report),
                    nullptr);
  } else if (record.IsRemovedFrom(owner)) {
    updater_.Update(dependencies_.catalog.Erase(record.id, volume_), nullptr);
  }
}

}  // namespace sixfold::control
