// The routes that create, restore, clone, stop, start and delete run-time clusters, and the one
// that restores a table through such a cluster.
#include "core/control/api/routes/cluster_routes.h"

#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/control/api/api_exchange.h"
#include "core/control/fleet/lifecycle/cloned_volume.h"
#include "core/control/fleet/table_restore/table_restores.h"
#include "core/control/fleet/takeover/adoptions.h"
#include "core/control/fleet/takeover/endpoint_swap.h"

namespace sixfold::control {
namespace {

ResultCallback<std::string> MemberReply(const Exchange& call, const char* key) {
  return [reply = call.reply, key](const StatusOr<std::string>& value) {
    if (!value.ok()) return SendError(reply, value.status());
    reply(200, fmt::format(R"({{"ok":true,"{}":{}}})", key, *value));
  };
}

void ListClusters(Exchange& call) {
  if (ClusterLifecycle* const lifecycle = LifecycleOrError(call))
    lifecycle->List(MemberReply(call, "clusters"));
}

void ShowCluster(Exchange& call) {
  if (ClusterLifecycle* const lifecycle = LifecycleOrError(call))
    lifecycle->Describe(call.name, MemberReply(call, "cluster"));
}

/// Returns the service for a request that creates a cluster, or sends an error and returns null.
ClusterLifecycle* LifecycleForCreation(const Exchange& call) {
  const std::string inherit = call.body.value("inherit", "all");
  if (inherit == "all" || inherit == "storage") return LifecycleOrError(call);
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
  if (LifecycleOrError(call) != nullptr)
    call.features.table_restores->Start(request, OperationReply(call));
}

void CloneCluster(Exchange& call) {
  if (ClusterLifecycle* const lifecycle = LifecycleForCreation(call))
    StartClone(*lifecycle, NewClusterOf(call), OperationReply(call));
}

void AdoptCluster(Exchange& call) {
  const AdoptRequest request{call.name, call.body.value("confirm", false),
                             call.body.value("without_quorum", false)};
  if (LifecycleOrError(call) != nullptr)
    call.features.adoptions->Adopt(request, OperationReply(call));
}

void SwapClusterEndpoints(Exchange& call) {
  SwapEndpoints(*call.features.clusters, call.name, call.body.value("with", ""), ChangeReply(call));
}

void StopRuntimeCluster(Exchange& call) {
  if (ClusterLifecycle* const lifecycle = LifecycleOrError(call))
    lifecycle->Stop(call.name, OperationReply(call));
}

void StartRuntimeCluster(Exchange& call) {
  if (ClusterLifecycle* const lifecycle = LifecycleOrError(call))
    lifecycle->Start(call.name, OperationReply(call));
}

void ModifyCluster(Exchange& call) {
  const size_t known = call.body.count("deletion_protection") + call.body.count("config");
  if (known == 0 || known != call.body.size())
    return SendError(call.reply, 400,
                     R"(expected {"deletion_protection": true or false, "config": {...}})");
  const NewClusterRequest values = NewClusterOf(call);
  const auto send = [reply = call.reply](const StatusOr<ModifiedCluster>& result) {
    if (!result.ok()) return SendError(reply, result.status());
    OrderedJson json = ChangeSummaryJson(result->changes);
    json["warnings"] = result->changes.warnings;
    json["cluster"] = ParseJsonText<OrderedJson>(result->cluster);
    reply(200, Serialize(json));
  };
  if (ClusterLifecycle* const lifecycle = LifecycleOrError(call))
    lifecycle->Modify({call.name, values.deletion_protection, values.config}, send);
}

/// Many HTTP clients cannot send a body with DELETE, so the arguments may also be in the query.
void DeleteCluster(Exchange& call) {
  const DeleteClusterRequest request{
      call.name, call.body.value("final_snapshot", QueryText(call, "final_snapshot").value_or("")),
      call.body.value("skip_final_snapshot", QueryText(call, "skip_final_snapshot") == "true")};
  if (ClusterLifecycle* const lifecycle = LifecycleOrError(call))
    lifecycle->Delete(request, OperationReply(call));
}

constexpr RouteHandler kClusterRoutes[] = {
    {{"GET", "/v1/clusters"}, ListClusters},
    {{"POST", "/v1/clusters"}, CreateCluster},
    {{"GET", "/v1/clusters/*"}, ShowCluster},
    {{"PUT", "/v1/clusters/*"}, ModifyCluster},
    {{"DELETE", "/v1/clusters/*"}, DeleteCluster},
    {{"POST", "/v1/clusters/*/stop"}, StopRuntimeCluster},
    {{"POST", "/v1/clusters/*/start"}, StartRuntimeCluster},
    {{"POST", "/v1/clusters/*/adopt"}, AdoptCluster},
    {{"POST", "/v1/clusters/*/swap_endpoints"}, SwapClusterEndpoints},
    {{"POST", "/v1/restore"}, RestoreCluster},
    {{"POST", "/v1/restore_table"}, RestoreTable},
    {{"POST", "/v1/clones"}, CloneCluster},
};

}  // namespace

ClusterLifecycle* LifecycleOrError(const Exchange& call) {
  if (call.features.lifecycle == nullptr)
    SendError(call.reply, 409,
              "send this request to the cluster of the configuration file, which manages the "
              "run-time clusters");
  return call.features.lifecycle;
}

NewClusterRequest NewClusterOf(const Exchange& call) {
  NewClusterRequest request{call.body.value("id", ""), call.body.value("source", "")};
  if (call.body.contains("deletion_protection"))
    request.deletion_protection = call.body["deletion_protection"].get<bool>();
  request.inherit_all = call.body.value("inherit", "all") == "all";
  if (call.body.contains("config")) request.config = call.body["config"];
  return request;
}

ClusterLifecycle::Started OperationReply(const Exchange& call) {
  return [reply = call.reply](const StatusOr<OperationRecord>& operation) {
    SendOperation(reply, operation);
  };
}

std::span<const RouteHandler> ClusterRoutes() { return kClusterRoutes; }

}  // namespace sixfold::control
