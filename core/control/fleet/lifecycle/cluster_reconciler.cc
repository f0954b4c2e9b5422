#include "core/control/fleet/lifecycle/cluster_reconciler.h"

#include "core/base/log.h"
#include "core/control/fleet/lifecycle/cluster_fleet.h"
#include "core/control/store/spec/host_record.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReconcileRetryMs = 3'000;
constexpr uint64_t kDirectoriesTimeoutMs = 30'000;
constexpr uint64_t kRemovalTimeoutMs = 1'800'000;  // It can take minutes on a healthy disk.

}  // namespace

ClusterReconciler::ClusterReconciler(const ClusterFleet& fleet, const ClusterRecord& record,
                                     std::unique_ptr<LocalCluster> local)
    : fleet_(fleet),
      volume_(record.volume),
      local_(std::move(local)),
      updater_(fleet.store()),
      state_(record.state) {}

void ClusterReconciler::Poll(const ClusterRecord& record) {
  if (std::exchange(state_, record.state) != record.state) {
    step_.reset();
    step_outcome_.reset();
    problem_.clear();
    completed_.clear();
    retry_ms_ = 0;
  }
  settled_ = false;
  if (updater_.busy()) return;
  const uint64_t now_ms = fleet_.clock().MonotonicMillis();
  if (!fleet_.catalog().known() && !CanStartWithoutStore(record)) return;
  // A new command outdates the report of a failure, and so requests another attempt.
  if (now_ms < retry_ms_ && record.reports.contains(fleet_.host())) return;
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
  settled_ = false;
  return local_->PollStopped().value_or(true);
}

bool ClusterReconciler::CanStartWithoutStore(const ClusterRecord& record) const {
  // A file that sixfoldd has not generated from the store has yet to be imported.
  return record.state == ClusterState::kAvailable &&
         record.prepared_hosts.contains(fleet_.host()) && local_->HasConfig();
}

StatusOr<bool> ClusterReconciler::Advance(const ClusterRecord& record) {
  ASSIGN_OR_RETURN(const bool idle, AwaitWork());
  if (!idle) return false;
  if (record.state == ClusterState::kDeleting) return Remove(record);
  if (record.state == ClusterState::kStopped) {
    ASSIGN_OR_RETURN(const bool stopped, local_->PollStopped());
    if (!stopped) return false;
  }
  ASSIGN_OR_RETURN(const bool configured, Configure(record));
  if (!configured) return false;
  if (record.state == ClusterState::kStopped) return local_->PollAtRest(*spec_);
  if (!fleet_.has_origin(record.origin))
    return FailedPrecondition("this release of Sixfold does not support {} volumes", record.origin);
  const VolumeOrigin& origin = fleet_.origin(record.origin);
  if (!record.prepared_hosts.contains(fleet_.host())) {
    ASSIGN_OR_RETURN(const bool prepared, Prepare(record, origin));
    if (prepared) MarkPrepared();
    return false;
  }
  if (record.state == ClusterState::kCreating) return true;
  return local_->PollRunning(
      *spec_, {.volume = volume_,
               .format_copies = !origin.has_data() && record.state == ClusterState::kStarting,
               .accept_clients = record.state != ClusterState::kClosed});
}

StatusOr<bool> ClusterReconciler::Configure(const ClusterRecord& record) {
  const auto spec = fleet_.FindSpec(record.id);
  // A host that has been removed cannot use the specs, and is about to shut down.
  if (!spec.ok() &&
      (!fleet_.catalog().known() || ReadHostRecords(fleet_.store())[fleet_.host()].departed))
    return false;
  if (absl::IsNotFound(spec.status()) || (spec.ok() && (*spec)->stored.volume != volume_))
    return NotFound("the store has no spec for volume {}; start the other hosts", volume_);
  RETURN_IF_ERROR(spec.status());
  if (*spec == spec_) return true;
  ASSIGN_OR_RETURN(const DataDirState data_dir, local_->InspectDataDir());
  if (data_dir == DataDirState::kAbsent) {
    const bool has_copies =
        record.origin == kAdoptedOrigin || record.prepared_hosts.contains(fleet_.host());
    ASSIGN_OR_RETURN(const bool checked,
                     Perform(has_copies ? MountWork::kIdentify : MountWork::kCheck, record));
    if (!checked) return false;
  }
  RETURN_IF_ERROR(local_->WriteConfig(**spec));
  spec_ = *spec;
  return true;
}

StatusOr<bool> ClusterReconciler::Prepare(const ClusterRecord& record, const VolumeOrigin& origin) {
  if (step_outcome_) {
    RETURN_IF_ERROR(*step_outcome_);
    return true;
  }
  if (step_ != nullptr) return false;
  // The store may have forgotten that processes have run here.
  ASSIGN_OR_RETURN(const DataDirState data_dir, local_->InspectDataDir());
  if (data_dir == DataDirState::kUsed || record.origin == kAdoptedOrigin) return true;
  if (origin.scope != VolumeOrigin::Scope::kEachHost) return Perform(MountWork::kCreate, record);
  // A host that missed the creation starts without copies, and its storage daemons rebuild them.
  if (record.state != ClusterState::kCreating) return Perform(MountWork::kRecreate, record);
  ASSIGN_OR_RETURN(const bool created, Perform(MountWork::kCreate, record));
  if (!created) return false;
  step_ = origin.start({record, spec_->config,
                        [this](const OperationProgress& progress) { progress_ = progress; },
                        [this](const Status& status) { step_outcome_ = status; },
                        [this](const std::string& warning) { step_warning_ = warning; }});
  return false;
}

StatusOr<bool> ClusterReconciler::Remove(const ClusterRecord& record) {
  if (record.IsRemovedFrom({fleet_.host()})) return true;
  if (absl::IsAlreadyExists(local_->InspectDataDir().status())) return true;
  ASSIGN_OR_RETURN(const bool stopped, local_->PollStopped());
  return stopped ? Perform(MountWork::kRemove, record) : false;
}

StatusOr<bool> ClusterReconciler::Perform(MountWork work, const ClusterRecord& record) {
  if (completed_.contains(work)) return true;
  ASSIGN_OR_RETURN(const bool started, local_->StartWork(work, record));
  if (started) pending_ = {work, state_, fleet_.clock().MonotonicMillis()};
  return false;
}

StatusOr<bool> ClusterReconciler::AwaitWork() {
  if (!pending_) return true;
  const auto [work, state, started_ms] = *pending_;
  StatusOr<bool> ended = local_->PollWork();
  if (ended.value_or(true)) {
    pending_.reset();
    if (state != state_) return true;  // The outcome no longer matters.
    if (ended.ok()) completed_.insert(work);
    return ended;
  }
  const bool removes = work == MountWork::kRecreate || work == MountWork::kRemove;
  const uint64_t timeout_ms = removes ? kRemovalTimeoutMs : kDirectoriesTimeoutMs;
  if (fleet_.clock().MonotonicMillis() - started_ms < timeout_ms) return false;
  return DeadlineExceeded(
      "the directories on the mounts were not {} within {} s. Check whether a disk hangs",
      removes ? "removed" : "created", timeout_ms / 1000);
}

void ClusterReconciler::MarkPrepared() {
  const auto mark = [warning = step_warning_](HostProgress& progress) {
    progress.prepared = true;
    progress.origin_warning = warning;
  };
  updater_.Update(fleet_.catalog().ChangeProgress(fleet_.host(), volume_, mark), nullptr);
}

void ClusterReconciler::Report(const ClusterRecord& record, const std::string& problem) {
  if (!record.reports.contains(fleet_.host()) || record.reports.at(fleet_.host()) != problem) {
    const auto report = [step = StepOf(record), problem,
                         warning = local_->RemovalWarning()](HostProgress& progress) {
      progress.step = step;
      progress.problem = problem;
      progress.removal_warning = warning;
    };
    updater_.Update(fleet_.catalog().ChangeProgress(fleet_.host(), volume_, report), nullptr);
  } else if (record.IsRemovedFrom(fleet_.Hosts())) {
    updater_.Update(fleet_.catalog().Erase(record.id, volume_), nullptr);
  }
}

}  // namespace sixfold::control
