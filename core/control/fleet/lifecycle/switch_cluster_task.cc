#include "core/control/fleet/lifecycle/switch_cluster_task.h"

namespace sixfold::control {

Status CheckCanSwitch(const ClusterRecord& record) {
  // A closed cluster can be started, because the host that was deleting it may never return.
  if (record.state == ClusterState::kAvailable || record.state == ClusterState::kStopped ||
      record.state == ClusterState::kClosed)
    return OkStatus();
  return FailedPrecondition("cluster {} is {} (operation {}); wait for that or cancel it",
                            record.id, ToString(record.state), record.operation);
}

Status SwitchClusterTask::CheckCancellable() const {
  if (target_ == ClusterState::kAvailable) return OkStatus();
  return FailedPrecondition("a stop cannot be cancelled; run `sixfoldctl cluster start {}`", id());
}

void SwitchClusterTask::Advance(const ClusterRecord* record) {
  if (record == nullptr) return context_.Finish(NotFound("cluster {} has been deleted", id()));
  const bool cancelled = !Failure().ok();
  const ClusterState state = cancelled ? ClusterState::kStopped : target_;
  if (record->operation != operation_id()) {
    if (cancelled) return context_.Finish(Failure());
    if (Saved("entered").empty()) return Enter(state, CheckCanSwitch, FinishOnError());
    if (record->state != state)
      return context_.Finish(Aborted("cluster {} is now {} because of operation {}", id(),
                                     ToString(record->state), record->operation));
  }
  if (!Save("entered", "1")) return;
  if (record->state != state) return Enter(state, CheckCanSwitch, FinishOnError());
  AwaitHosts(*record);
}

void SwitchClusterTask::AwaitHosts(const ClusterRecord& record) {
  const bool stopping = record.state == ClusterState::kStopped;
  if (!HostsHaveReported(record, stopping ? "stopping" : "starting")) return;
  if (!Failure().ok()) return context_.Finish(Failure());
  if (const std::string problems = ReportedProblems(record); !problems.empty())
    return context_.Finish(FailedPrecondition("cluster {} cannot {}, and sixfoldd keeps trying: {}",
                                              id(), stopping ? "stop" : "start", problems));
  const StatusOr<bool> ready = stopping ? true : IsReady(record);
  if (!ready.ok()) return context_.Finish(ready.status());
  if (*ready) FinishWithSummary(record);
}

}  // namespace sixfold::control
