#include "core/control/lifecycle/cluster_reconciler.h"

#include "core/base/disk/file_system.h"
#include "core/base/log.h"
#include "core/control/encryption/cluster_keys.h"
#include "core/control/lifecycle/cluster_directories.h"
#include "core/control/state/master_password_file.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReconcileRetryMs = 3'000;
constexpr uint64_t kDirectoriesTimeoutMs = 30'000;

}  // namespace

ClusterReconciler::ClusterReconciler(const Dependencies& dependencies, const ClusterRecord& record)
    : dependencies_(dependencies),
      volume_(record.volume),
      processes_(dependencies.owner, record.id, dependencies.start),
      updater_(dependencies.catalog),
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
  // A command removes the report of a failure to request another attempt.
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
    return stopped && TryUnlock(record);
  }
  const auto origin = dependencies_.origins.find(record.origin);
  if (origin == dependencies_.origins.end())
    return FailedPrecondition("this release of Sixfold does not support {} volumes", record.origin);
  if (record.prepared_hosts.contains(host))
    return record.state == ClusterState::kCreating ? true : Run(record, origin->second);
  ASSIGN_OR_RETURN(const bool prepared, Prepare(record, origin->second));
  if (prepared) MarkPrepared(record);
  return false;
}

StatusOr<bool> ClusterReconciler::Prepare(const ClusterRecord& record, const VolumeOrigin& origin) {
  if (preparation_) {
    RETURN_IF_ERROR(*preparation_);
    return true;
  }
  if (step_ != nullptr) return false;
  ASSIGN_OR_RETURN(const ClusterConfig cluster, EnsureConfigFile(record));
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
  // The file is missing if this host has lost its data_dir.
  if (!processes_.is_open()) {
    ASSIGN_OR_RETURN(const ClusterConfig cluster, EnsureConfigFile(record));
    ASSIGN_OR_RETURN(const bool unlocked, dependencies_.keys.PollUnlock(cluster, volume_, ""));
    if (!unlocked) return false;
  }
  const RuntimeStart start{.volume = record.volume,
                           .format_copies = origin.scope == VolumeOrigin::Scope::kNone &&
                                            record.state == ClusterState::kStarting,
                           .accept_clients = record.state != ClusterState::kClosed};
  return processes_.PollRunning(start);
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

StatusOr<ClusterConfig> ClusterReconciler::EnsureConfigFile(const ClusterRecord& record) const {
  const ClusterConfig& owner = dependencies_.owner;
  const std::string data_dir = RuntimeDataDir(owner, record.id);
  if (HoldsOtherVolume(owner, record.id, volume_))
    return AlreadyExists("{} belongs to an earlier cluster with this ID; move it away", data_dir);
  const auto file = LoadRuntimeConfig(owner, record.id);
  if (file.ok()) return file->clusters.front();
  if (!absl::IsNotFound(file.status())) return file.status();
  ASSIGN_OR_RETURN(const DefinedCluster source, dependencies_.find_source(record));
  ASSIGN_OR_RETURN(const DefinedCluster generated, GenerateClusterConfig(record, source, owner));
  ASSIGN_OR_RETURN(const bool has_begun, PathExists(data_dir));
  if (!has_begun && !record.prepared_hosts.contains(owner.this_host)) {
    RETURN_IF_ERROR(CheckDirectoriesAreUnused(generated.config));
    RETURN_IF_ERROR(CheckDisksAreMounted(source.config, generated.config));
  }
  RETURN_IF_ERROR(CreateRuntimeDataDir(owner, generated.config, volume_, generated.text));
  // Only this host knows the requested password, and another one may initialize the volume.
  if (const auto password = MasterPasswordFile::OfNewVolume(owner, volume_).Read();
      password && owner.is_multi_host())
    RETURN_IF_ERROR(MasterPasswordFile::PendingIn(generated.config).Write(*password));
  return generated.config;
}

void ClusterReconciler::MarkPrepared(const ClusterRecord& record) {
  const auto mark = [host = dependencies_.owner.this_host,
                     warning = step_warning_](ClusterRecord& current) {
    current.prepared_hosts.insert(host);
    if (!warning.empty()) current.origin_warning = warning;
    return OkStatus();
  };
  updater_.Update(ChangeRecord(record.id, volume_, mark), nullptr);
}

void ClusterReconciler::Report(const ClusterRecord& record, const std::string& problem) {
  const std::string& host = dependencies_.owner.this_host;
  const auto reported = record.reports.find(host);
  if (reported != record.reports.end() && reported->second == problem) return;
  const auto report = [id = record.id, volume = volume_, state = record.state, host, problem,
                       hosts = std::max<size_t>(dependencies_.owner.hosts.size(), 1)](
                          ClusterRecords& records) {
    const auto found = records.find(id);
    if (found == records.end() || found->second.volume != volume || found->second.state != state)
      return OkStatus();
    found->second.reports[host] = problem;
    size_t reached = 0;
    for (const auto& [name, text] : found->second.reports) reached += text.empty();
    if (state == ClusterState::kDeleting && reached >= hosts) records.erase(found);
    return OkStatus();
  };
  updater_.Update(report, nullptr);
}

}  // namespace sixfold::control
