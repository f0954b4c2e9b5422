#include "core/control/fleet/lifecycle/delete_cluster_task.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

/// Returns a check that the cluster is still closed by `operation`.
std::function<Status(const ClusterRecord&)> ClosedBy(const std::string& operation) {
  return [operation](const ClusterRecord& record) {
    if (record.state == ClusterState::kClosed && record.operation == operation) return OkStatus();
    return Aborted("it is now {} because of operation {}", ToString(record.state),
                   record.operation);
  };
}

}  // namespace

Status CheckCanDelete(const ClusterRecord& record, bool with_snapshot) {
  if (record.deletion_protection && record.state != ClusterState::kDeleting)
    return FailedPrecondition(
        "cluster {0} has deletion protection; turn it off with `sixfoldctl cluster modify {0} "
        "--no-deletion-protection`",
        record.id);
  if (!with_snapshot || record.state == ClusterState::kAvailable ||
      record.state == ClusterState::kStopped)
    return OkStatus();
  return FailedPrecondition(
      "cluster {} is {} (operation {}), so no final snapshot can be taken; wait for that "
      "operation, or use --skip-final-snapshot",
      record.id, ToString(record.state), record.operation);
}

Status DeleteClusterTask::CheckCancellable() const {
  const ClusterRecord* const record = fleet_.catalog().Find(id(), volume_);
  if (!removing_ && record != nullptr && record->state != ClusterState::kDeleting)
    return OkStatus();
  return FailedPrecondition("cluster {} is already being removed, which cannot be cancelled", id());
}

bool DeleteClusterTask::IsClosedByThis(const ClusterRecord* record) const {
  return record != nullptr && ClosedBy(operation_id())(*record).ok();
}

void DeleteClusterTask::Advance(const ClusterRecord* record) {
  for (const auto& [other_id, other] : fleet_.catalog().records())
    if (record == nullptr && other.volume == volume_)
      RecordFailure(Aborted("it has been renamed to {}", other_id));
  if (!Failure().ok()) return Reopen(record);
  if (!snapshot_name_.empty() && Saved("snapshot").empty()) {
    if (IsClosedByThis(record)) return TakeSnapshot(*record);
    if (record != nullptr && Saved("closed").empty()) return Close(*record);
    return RecordFailure(Aborted("another operation changed it before the final snapshot"));
  }
  if (record == nullptr || record->state == ClusterState::kDeleting) return AwaitRemoval(record);
  BeginRemoval();
}

void DeleteClusterTask::Close(const ClusterRecord& record) {
  if (!Save("previous", std::string(ToString(record.state)))) return;
  Enter(
      ClusterState::kClosed,
      [](const ClusterRecord& current) { return CheckCanDelete(current, /*with_snapshot=*/true); },
      [this](const Status& refusal) { RecordFailure(refusal); });
}

void DeleteClusterTask::TakeSnapshot(const ClusterRecord& record) {
  if (snapshot_job_ != nullptr || !Save("closed", "1")) return;
  if (!HostsHaveReported(record, "disconnecting the clients")) return;
  if (const std::string problems = ReportedProblems(record); !problems.empty())
    return RecordFailure(FailedPrecondition("it cannot start for the snapshot: {}", problems));
  const StatusOr<bool> ready = IsReady(record);
  if (!ready.ok()) return RecordFailure(ready.status());
  if (!*ready) return;
  ShowPhase("taking the final snapshot");
  snapshot_job_ = fleet_.StartFinalSnapshot(
      context_, snapshot_name_, [this](const StatusOr<JsonObject>& snapshot) {
        if (!snapshot.ok())
          return RecordFailure(WithContext(snapshot.status(), "the final snapshot failed"));
        if (!Save("snapshot", EncodeStruct(*snapshot))) snapshot_job_.reset();
      });
}

void DeleteClusterTask::BeginRemoval() {
  removing_ = true;
  Save("removing", "1");  // A full disk must not prevent the deletion that would free it.
  const auto allowed = [with_snapshot = !snapshot_name_.empty(),
                        closed = ClosedBy(operation_id())](const ClusterRecord& record) {
    if (with_snapshot) RETURN_IF_ERROR(closed(record));
    return CheckCanDelete(record, /*with_snapshot=*/false);
  };
  Enter(ClusterState::kDeleting, allowed, [this](const Status& refusal) {
    if (!absl::IsNotFound(refusal)) RecordFailure(refusal);
  });
}

void DeleteClusterTask::AwaitRemoval(const ClusterRecord* record) {
  nlohmann::json result{{"pending_hosts", nlohmann::json::array()}};
  if (record != nullptr) {
    if (!HostsHaveReported(*record, "removing the cluster")) return;
    if (const std::string problems = ReportedProblems(*record); !problems.empty())
      return context_.Finish(FailedPrecondition(
          "the removal of cluster {} has failed and is being retried: {}", id(), problems));
    for (const std::string& host : fleet_.Hosts())
      if (!record->reports.contains(host)) result["pending_hosts"].push_back(host);
  }
  if (!snapshot_name_.empty()) result["final_snapshot"] = TryParseJsonText(Saved("snapshot"));
  if (const std::string warning = fleet_.catalog().RemovalWarning(volume_); !warning.empty())
    result["warning"] = warning;
  context_.Finish(JsonObject::Of(result));
}

void DeleteClusterTask::Reopen(const ClusterRecord* record) {
  snapshot_job_.reset();
  if (IsClosedByThis(record)) {
    const bool was_stopped = Saved("previous") == ToString(ClusterState::kStopped);
    return Enter(was_stopped ? ClusterState::kStopped : ClusterState::kAvailable,
                 ClosedBy(operation_id()), nullptr);
  }
  const bool reopened = record != nullptr && record->operation == operation_id();
  if (reopened && !HostsHaveReported(*record, "reopening the cluster")) return;
  context_.Finish(WithContext(Failure(), fmt::format("cluster {} was not deleted", id())));
}

}  // namespace sixfold::control
