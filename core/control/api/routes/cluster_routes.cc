// The routes that create, restore, clone, stop, start and delete clusters, and those of global
// clusters and of long operations.
#include <algorithm>

#include "core/base/utc_time.h"
#include "core/control/api/api_exchange.h"
#include "core/control/fleet/global/global_description.h"
#include "core/control/fleet/global/global_service.h"
#include "core/control/fleet/lifecycle/cloned_volume.h"
#include "core/control/fleet/table_restore/table_restores.h"
#include "core/control/fleet/takeover/adoptions.h"
#include "core/control/fleet/takeover/endpoint_swap.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {
namespace {

/// Reads the members that the requests for a new cluster share.
NewClusterRequest NewClusterOf(const Exchange& call) {
  NewClusterRequest request{call.body.value("id", ""), call.body.value("source", "")};
  if (call.body.contains("deletion_protection"))
    request.deletion_protection = call.body["deletion_protection"].get<bool>();
  request.inherit_all = call.body.value("inherit", "all") == "all";
  if (call.body.contains("config")) request.config = call.body["config"];
  return request;
}

void ListClusters(Exchange& call) { call.deployment.lifecycle.List(MemberReply(call, "clusters")); }

void ShowCluster(Exchange& call) {
  call.deployment.lifecycle.Describe(call.name, MemberReply(call, "cluster"));
}

/// Returns the service for a request that creates a cluster, or sends an error and returns null.
ClusterLifecycle* LifecycleForCreation(const Exchange& call) {
  const std::string inherit = call.body.value("inherit", "all");
  if (inherit == "all" || inherit == "storage") return &call.deployment.lifecycle;
  SendError(call.reply, 400, R"("inherit" must be "all" or "storage")");
  return nullptr;
}

void CreateCluster(Exchange& call) {
  if (ClusterLifecycle* const lifecycle = LifecycleForCreation(call))
    lifecycle->Create(NewClusterOf(call), OperationReply(call));
}

/// Reads the body's members "snapshot" and "time".
StatusOr<RestorePoint> RestorePointOf(const Exchange& call) {
  RestorePoint point;
  if (call.body.contains("snapshot")) point.snapshot = call.body.value("snapshot", "");
  if (call.body.contains("time")) {
    ASSIGN_OR_RETURN(point.time_us, ParseAbsoluteOrRelativeTime(call.body.value("time", ""),
                                                                call.clock.WallMicros()));
  }
  return point;
}

void RestoreCluster(Exchange& call) {
  StatusOr<RestorePoint> point = RestorePointOf(call);
  if (!point.ok()) return SendError(call.reply, point.status());
  point->latest = call.body.value("latest", false);
  point->url = call.body.value("url", "");
  point->backup_source = call.body.value("backup_source", "");
  NewClusterRequest request = NewClusterOf(call);
  request.first_nodes_only = call.body.value("first_nodes_only", false);
  if (ClusterLifecycle* const lifecycle = LifecycleForCreation(call))
    lifecycle->Restore(std::move(request), *point, OperationReply(call));
}

void RestoreTable(Exchange& call) {
  const StatusOr<RestorePoint> point = RestorePointOf(call);
  if (!point.ok()) return SendError(call.reply, point.status());
  RestoreTableRequest request{.cluster = call.body.value("cluster", ""),
                              .name = call.body.value("name", ""),
                              .new_name = call.body.value("new_name", ""),
                              .point = *point};
  if (call.body.contains("master_password"))
    request.master_password = call.body.value("master_password", "");
  call.deployment.table_restores.Start(request, OperationReply(call));
}

void CloneCluster(Exchange& call) {
  if (ClusterLifecycle* const lifecycle = LifecycleForCreation(call))
    StartClone(*lifecycle, NewClusterOf(call), OperationReply(call));
}

void AdoptCluster(Exchange& call) {
  const AdoptRequest request{call.name, call.body.value("confirm", false),
                             call.body.value("without_quorum", false)};
  call.deployment.adoptions.Adopt(request, OperationReply(call));
}

void SwapClusterEndpoints(Exchange& call) {
  SwapEndpoints(call.deployment.clusters, call.name, call.body.value("with", ""),
                ChangeReply(call));
}

void RenameCluster(Exchange& call) {
  call.deployment.lifecycle.Rename(call.name, call.body.value("new_id", ""), OperationReply(call));
}

void StopRuntimeCluster(Exchange& call) {
  call.deployment.lifecycle.Stop(call.name, OperationReply(call));
}

void StartRuntimeCluster(Exchange& call) {
  call.deployment.lifecycle.Start(call.name, OperationReply(call));
}

void ModifyCluster(Exchange& call) {
  const size_t known = call.body.count("deletion_protection") + call.body.count("config");
  if (known == 0 || known + call.body.count("dry_run") != call.body.size())
    return SendError(call.reply, 400,
                     R"(expected {"deletion_protection": true or false, "config": {...}})");
  const NewClusterRequest values = NewClusterOf(call);
  const auto send = RenderedReply(call, [](const ModifiedCluster& result) {
    OrderedJson json = ChangeSummaryJson(result.changes);
    json["warnings"] = result.changes.warnings;
    json["cluster"] = result.cluster;
    return json;
  });
  call.deployment.lifecycle.Modify(
      {call.name, values.deletion_protection, values.config, call.body.value("dry_run", false)},
      send);
}

/// Many HTTP clients cannot send a body with DELETE, so the arguments may also be in the query.
void DeleteCluster(Exchange& call) {
  const DeleteClusterRequest request{
      call.name, call.body.value("final_snapshot", QueryText(call, "final_snapshot").value_or("")),
      HasFlag(call, "skip_final_snapshot")};
  call.deployment.lifecycle.Delete(request, OperationReply(call));
}

// Global clusters.

MemberRequest GlobalMemberOf(const Exchange& call) {
  return {call.name, call.body.value("cluster", ""), call.body.value("region", "")};
}

void ListGlobalClusters(Exchange& call) {
  SendOk(call.reply, DescribeGlobalClusters(call.deployment.global.clusters()));
}

void ShowGlobalCluster(Exchange& call) {
  MemberReply(call, "global_cluster")(call.deployment.global.Describe(call.name));
}

void CreateGlobalCluster(Exchange& call) {
  call.deployment.global.Create(call.body.get<GlobalClusterChanges>(),
                                call.body.value("source", ""), MemberReply(call, "global_cluster"));
}

void ModifyGlobalCluster(Exchange& call) {
  call.deployment.global.Modify(call.name, call.body.get<GlobalClusterChanges>(),
                                MemberReply(call, "global_cluster"));
}

void DeleteGlobalCluster(Exchange& call) {
  call.deployment.global.Delete(call.name, StatusReply(call));
}

void AddClusterToGlobal(Exchange& call) {
  if (LifecycleForCreation(call) == nullptr) return;
  call.deployment.global.AddMember(
      {call.name, NewClusterOf(call), call.body.value("existing", false),
       call.body.value("replace_data", false), call.body.value("annotations", TextMap())},
      OperationReply(call));
}

void DetachFromGlobal(Exchange& call) {
  call.deployment.global.Detach(GlobalMemberOf(call), call.body.value("force", false),
                                OperationReply(call));
}

void SwitchOverGlobal(Exchange& call) {
  call.deployment.global.ChangePrimary(GlobalMemberOf(call), PrimaryChange::kSwitchover,
                                       OperationReply(call));
}

void FailOverGlobal(Exchange& call) {
  call.deployment.global.ChangePrimary(GlobalMemberOf(call), PrimaryChange::kFailover,
                                       OperationReply(call));
}

// Operations.

/// Lists the target's own operations, and those of the deployment, such as restores.
void ListOperations(Exchange& call) {
  std::vector<OperationRecord> records = call.deployment.operations.List();
  if (call.cluster_id != call.deployment.clusters.specs().default_id())
    std::erase_if(records, [&call](const OperationRecord& record) {
      return record.cluster != call.cluster_id &&
             record.parameters.Text("source") != call.cluster_id;
    });
  if (call.cluster != nullptr)
    std::ranges::copy(call.cluster->operations.List(), std::back_inserter(records));
  std::ranges::sort(records, {}, &OperationRecord::started_us);
  SendOk(call.reply, {{"operations", records}});
}

Operations& OwnerOfOperation(const Exchange& call) {
  const bool of_cluster = call.cluster != nullptr && call.cluster->operations.Find(call.name).ok();
  return of_cluster ? call.cluster->operations : call.deployment.operations;
}

void ShowOperation(Exchange& call) { OperationReply(call)(OwnerOfOperation(call).Find(call.name)); }

void CancelOperation(Exchange& call) {
  if (const Status requested = OwnerOfOperation(call).Cancel(call.name); !requested.ok())
    return SendError(call.reply, requested);
  ShowOperation(call);
}

}  // namespace

std::vector<RouteHandler> ClusterRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"GET", "/v1/clusters", kViewer}, ListClusters, kDeployment},
      {{"POST", "/v1/clusters", kAdmin}, CreateCluster, kDeployment},
      {{"GET", "/v1/clusters/*", kViewer}, ShowCluster, kDeployment},
      {{"PUT", "/v1/clusters/*", kAdmin}, ModifyCluster, kDeployment},
      {{"DELETE", "/v1/clusters/*", kAdmin}, DeleteCluster, kDeployment},
      {{"POST", "/v1/clusters/*/stop", kAdmin}, StopRuntimeCluster, kDeployment},
      {{"POST", "/v1/clusters/*/start", kAdmin}, StartRuntimeCluster, kDeployment},
      {{"POST", "/v1/clusters/*/rename", kAdmin}, RenameCluster, kDeployment},
      {{"POST", "/v1/clusters/*/adopt", kAdmin}, AdoptCluster, kDeployment},
      {{"POST", "/v1/clusters/*/swap_endpoints", kAdmin}, SwapClusterEndpoints, kDeployment},
      {{"POST", "/v1/restore", kAdmin}, RestoreCluster, kDeployment},
      {{"POST", "/v1/restore_table", kAdmin}, RestoreTable, kDeployment},
      {{"POST", "/v1/clones", kAdmin}, CloneCluster, kDeployment},
      {{"GET", "/v1/global_clusters", kViewer}, ListGlobalClusters, kDeployment},
      {{"POST", "/v1/global_clusters", kAdmin}, CreateGlobalCluster, kDeployment},
      {{"GET", "/v1/global_clusters/*", kViewer}, ShowGlobalCluster, kDeployment},
      {{"PUT", "/v1/global_clusters/*", kAdmin}, ModifyGlobalCluster, kDeployment},
      {{"DELETE", "/v1/global_clusters/*", kAdmin}, DeleteGlobalCluster, kDeployment},
      {{"POST", "/v1/global_clusters/*/members", kAdmin}, AddClusterToGlobal, kDeployment},
      {{"POST", "/v1/global_clusters/*/detach", kAdmin}, DetachFromGlobal, kDeployment},
      {{"POST", "/v1/global_clusters/*/switchover", kOperator}, SwitchOverGlobal, kDeployment},
      {{"POST", "/v1/global_clusters/*/failover", kAdmin}, FailOverGlobal, kDeployment},
      {{"GET", "/v1/operations", kViewer}, ListOperations, kDeployment},
      {{"GET", "/v1/operations/*", kViewer}, ShowOperation, kDeployment},
      {{"POST", "/v1/operations/*/cancel", kAdmin}, CancelOperation, kDeployment},
  };
}

}  // namespace sixfold::control
