// The routes that create, restore, clone, stop, start and delete run-time clusters.
#include "core/control/api/routes/cluster_routes.h"

#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/control/api/api_exchange.h"
#include "core/control/lifecycle/cloned_volume.h"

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
    lifecycle->Create(NewClusterOf(call), kEmptyOrigin, "{}", OperationReply(call));
}

void RestoreCluster(Exchange& call) {
  RestorePoint point{.latest = call.body.value("latest", false),
                     .url = call.body.value("url", ""),
                     .backup_source = call.body.value("backup_source", "")};
  if (call.body.contains("snapshot")) point.snapshot = call.body["snapshot"].get<std::string>();
  if (call.body.contains("time")) {
    const auto time_us =
        ParseAbsoluteOrRelativeTime(call.body["time"].get<std::string>(), call.clock.WallMicros());
    if (!time_us.ok()) return SendError(call.reply, time_us.status());
    point.time_us = *time_us;
  }
  NewClusterRequest request = NewClusterOf(call);
  request.first_nodes_only = call.body.value("first_nodes_only", false);
  if (ClusterLifecycle* const lifecycle = LifecycleForCreation(call))
    lifecycle->Restore(std::move(request), point, OperationReply(call));
}

void CloneCluster(Exchange& call) {
  if (ClusterLifecycle* const lifecycle = LifecycleForCreation(call))
    StartClone(*lifecycle, NewClusterOf(call), OperationReply(call));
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
    reply(200, Serialize({{"ok", true},
                          {"cluster", ParseJsonText<OrderedJson>(result->cluster)},
                          {"changes", result->changes.applied},
                          {"pending", result->changes.pending},
                          {"warnings", result->changes.warnings}}));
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
    {{"POST", "/v1/restore"}, RestoreCluster},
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
  if (call.body.contains("config")) request.config = Serialize(call.body["config"]);
  return request;
}

ClusterLifecycle::Started OperationReply(const Exchange& call) {
  return [reply = call.reply](const StatusOr<OperationRecord>& operation) {
    SendOperation(reply, operation);
  };
}

std::span<const RouteHandler> ClusterRoutes() { return kClusterRoutes; }

}  // namespace sixfold::control
