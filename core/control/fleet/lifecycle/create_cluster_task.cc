#include "core/control/fleet/lifecycle/create_cluster_task.h"

#include <fmt/ranges.h>

namespace sixfold::control {
namespace {

constexpr size_t kMaxRuntimeClusters = 256;
constexpr size_t kAzsForWriteQuorum = 2;

bool IsBeingCreated(const ClusterRecord& record) {
  return record.state == ClusterState::kCreating || record.state == ClusterState::kStarting;
}

/// Returns true if the creation has succeeded. The cluster may have been stopped or closed since.
bool WasCreated(const ClusterRecord* record) {
  return record != nullptr && !IsBeingCreated(*record) && record->state != ClusterState::kDeleting;
}

Status CheckBeingCreated(const ClusterRecord& record) {
  return IsBeingCreated(record) ? OkStatus() : Aborted("cluster {} has changed", record.id);
}

}  // namespace

Status CheckCanAdd(const ClusterRecords& records, const std::string& id) {
  if (records.contains(id))
    return AlreadyExists("cluster {} already exists (its state is {}); choose another ID", id,
                         ToString(records.at(id).state));
  if (records.size() < kMaxRuntimeClusters) return OkStatus();
  return ResourceExhausted("there are already {} clusters; delete one first", records.size());
}

Status CreateClusterTask::CheckCancellable() const {
  if (!completing_ && !WasCreated(fleet_.catalog().Find(id(), volume_))) return OkStatus();
  return FailedPrecondition("cluster {} is already available; use `sixfoldctl cluster delete`",
                            id());
}

void CreateClusterTask::Advance(const ClusterRecord* record) {
  if (WasCreated(record)) {
    fleet_.ForgetPassword(volume_);
    if (HostsHaveReported(*record, "starting the instances")) FinishWithSummary(*record);
    return;
  }
  if (!Failure().ok()) return Undo(record);
  if (record == nullptr && Saved("recorded").empty()) return AddRecord();
  if (record == nullptr || record->state == ClusterState::kDeleting)
    return RecordFailure(Aborted("cluster {} was deleted during its creation", id()));
  if (!Save("recorded", "1")) return;
  if (const std::string problems = ReportedProblems(*record); !problems.empty())
    return RecordFailure(FailedPrecondition("{}", problems));
  if (record->state == ClusterState::kCreating) return AwaitVolume(*record);
  AwaitStart(*record);
}

void CreateClusterTask::AddRecord() {
  const auto parameters =
      context_.record().parameters.As<CreationParameters>("the operation's record");
  if (!parameters.ok()) return RecordFailure(parameters.status());
  const ClusterRecord record{.id = id(),
                             .volume = volume_,
                             .source = parameters->source,
                             .origin = parameters->origin,
                             .origin_parameters = parameters->origin_parameters,
                             .created_us = context_.record().started_us,
                             .deletion_protection = parameters->deletion_protection,
                             .clone_group = parameters->clone_group,
                             .node_shares = parameters->node_shares,
                             .operation = operation_id()};
  ClusterOverrides overrides{.inherit_all = parameters->inherit_all,
                             .has_data = fleet_.origin(record.origin).has_data()};
  overrides.patch = parameters->config;
  overrides.patch.update(
      ClusterPatch(record.origin_parameters).value("config", ClusterPatch::object()));
  const auto add = [record, overrides, &fleet = fleet_](StoreTransaction& transaction) {
    if (fleet.catalog().Find(record.id, record.volume) != nullptr) return OkStatus();
    RETURN_IF_ERROR(CheckCanAdd(fleet.catalog().records(), record.id));
    ASSIGN_OR_RETURN(const DefinedCluster cluster, fleet.Place(record, overrides));
    PutSpec(transaction, record.id, cluster.stored);
    ClusterRecord placed = record;
    if (!cluster.stored.storage_id.empty()) placed.storage_id = cluster.stored.storage_id;
    ClusterCatalog::PutRecord(transaction, placed);
    transaction.ClaimCluster(placed.storage_id, record.volume);
    return OkStatus();
  };
  Update(add, [this](const Status& refusal) { RecordFailure(refusal); });
}

void CreateClusterTask::AwaitVolume(const ClusterRecord& record) {
  const VolumeOrigin& origin = fleet_.origin(record.origin);
  const OperationProgress progress = fleet_.ProgressOf(id());
  if (!progress.phase.empty() && !record.reports.contains(fleet_.host()))
    return context_.ReportProgress(progress);
  if (!HostsHaveReported(record, "creating the volume")) return;
  const auto spec = fleet_.FindSpec(id());
  if (!spec.ok()) return RecordFailure(spec.status());
  if (!HasEnoughHosts(record, (*spec)->config)) return;
  if (origin.scope == VolumeOrigin::Scope::kOnce && !PollStep(record, (*spec)->config)) return;
  Enter(ClusterState::kStarting, CheckBeingCreated, nullptr);
}

/// An AZ counts only if the hosts of all its storage nodes are prepared.
bool CreateClusterTask::HasEnoughHosts(const ClusterRecord& record, const ClusterConfig& cluster) {
  std::set<std::string> missing, incomplete_azs;
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    if (record.prepared_hosts.contains(node.host)) continue;
    missing.insert(node.host);
    incomplete_azs.insert(node.az);
  }
  const size_t azs = cluster.azs.size();
  const size_t needed = fleet_.origin(record.origin).has_data() ? kAzsForWriteQuorum : azs;
  if (azs - incomplete_azs.size() >= needed) return true;
  ShowPhase(fmt::format("waiting for unreachable hosts: {}", fmt::join(missing, ", ")));
  return false;
}

bool CreateClusterTask::PollStep(const ClusterRecord& record, const ClusterConfig& cluster) {
  if (!Saved("seeded").empty()) return true;
  if (step_outcome_) {
    if (!step_outcome_->ok()) RecordFailure(*step_outcome_);
    return step_outcome_->ok() && Save("seeded", "1");
  }
  if (step_ != nullptr) return false;
  const VolumeOrigin& origin = fleet_.origin(record.origin);
  step_ = origin.start(
      {record, cluster,
       [this](const OperationProgress& progress) { context_.ReportProgress(progress); },
       [this](const Status& status) { step_outcome_ = status; }});
  return false;
}

void CreateClusterTask::AwaitStart(const ClusterRecord& record) {
  if (!HostsHaveReported(record, "starting the instances")) return;
  const StatusOr<bool> ready = IsReady(record);
  if (!ready.ok()) return RecordFailure(ready.status());
  if (!*ready) return;
  completing_ = true;
  Enter(ClusterState::kAvailable, CheckBeingCreated, nullptr);
}

void CreateClusterTask::Undo(const ClusterRecord* record) {
  step_.reset();
  fleet_.ForgetPassword(volume_);
  if (record != nullptr && record->state != ClusterState::kDeleting)
    return Enter(ClusterState::kDeleting, CheckBeingCreated, nullptr);
  if (record != nullptr && !HostsHaveReported(*record, "removing the unfinished cluster")) return;
  const Status cause = WithContext(Failure(), fmt::format("cluster {} was not created", id()));
  const std::string problems = record == nullptr ? "" : ReportedProblems(*record);
  if (problems.empty()) return context_.Finish(cause);
  context_.Finish(MakeStatus(cause.code(), "{}. Its removal has failed and is being retried: {}",
                             MessageOf(cause), problems));
}

}  // namespace sixfold::control
