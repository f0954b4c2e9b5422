// The routes that show and change global clusters.
#include "core/control/api/api_exchange.h"
#include "core/control/api/routes/cluster_routes.h"
#include "core/control/fleet/global/global_service.h"

namespace sixfold::control {
namespace {

/// Calls a handler with the service, or sends an error in a run-time cluster's API.
template <void (*Handle)(Exchange& call, GlobalService& service)>
void WithGlobalService(Exchange& call) {
  if (LifecycleOrError(call) != nullptr) Handle(call, *call.features.global);
}

GlobalService::Described GlobalClusterReply(const Exchange& call) {
  return [reply = call.reply](const StatusOr<std::string>& cluster) {
    if (!cluster.ok()) return SendError(reply, cluster.status());
    reply(200, fmt::format(R"({{"ok":true,"global_cluster":{}}})", *cluster));
  };
}

template <typename Value>
std::optional<Value> OptionalBodyValue(const Exchange& call, const char* key) {
  if (!call.body.contains(key)) return std::nullopt;
  return call.body[key].get<Value>();
}

GlobalClusterChanges GlobalChangesOf(const Exchange& call) {
  return {OptionalBodyValue<std::string>(call, "id"),
          OptionalBodyValue<bool>(call, "deletion_protection"),
          OptionalBodyValue<TextMap>(call, "tags"), OptionalBodyValue<TextMap>(call, "annotations"),
          OptionalBodyValue<std::string>(call, "listen")};
}

MemberRequest GlobalMemberOf(const Exchange& call) {
  return {call.name, call.body.value("cluster", ""), call.body.value("region", "")};
}

void ListGlobalClusters(Exchange& call, GlobalService& service) { call.reply(200, service.List()); }

void ShowGlobalCluster(Exchange& call, GlobalService& service) {
  GlobalClusterReply(call)(service.Describe(call.name));
}

void CreateGlobalCluster(Exchange& call, GlobalService& service) {
  service.Create(GlobalChangesOf(call), call.body.value("source", ""), GlobalClusterReply(call));
}

void ModifyGlobalCluster(Exchange& call, GlobalService& service) {
  service.Modify(call.name, GlobalChangesOf(call), GlobalClusterReply(call));
}

void DeleteGlobalCluster(Exchange& call, GlobalService& service) {
  service.Delete(call.name, StatusReply(call));
}

void AddClusterToGlobal(Exchange& call, GlobalService& service) {
  const std::string inherit = call.body.value("inherit", "all");
  if (inherit != "all" && inherit != "storage")
    return SendError(call.reply, 400, R"("inherit" must be "all" or "storage")");
  service.AddMember(
      {call.name, NewClusterOf(call), call.body.value("existing", false),
       call.body.value("replace_data", false), call.body.value("annotations", TextMap())},
      OperationReply(call));
}

void DetachFromGlobal(Exchange& call, GlobalService& service) {
  service.Detach(GlobalMemberOf(call), call.body.value("force", false), OperationReply(call));
}

void SwitchOverGlobal(Exchange& call, GlobalService& service) {
  service.Switchover(GlobalMemberOf(call), OperationReply(call));
}

void FailOverGlobal(Exchange& call, GlobalService& service) {
  service.Failover(GlobalMemberOf(call), OperationReply(call));
}

constexpr RouteHandler kGlobalRoutes[] = {
    {{"GET", "/v1/global_clusters"}, WithGlobalService<ListGlobalClusters>},
    {{"POST", "/v1/global_clusters"}, WithGlobalService<CreateGlobalCluster>},
    {{"GET", "/v1/global_clusters/*"}, WithGlobalService<ShowGlobalCluster>},
    {{"PUT", "/v1/global_clusters/*"}, WithGlobalService<ModifyGlobalCluster>},
    {{"DELETE", "/v1/global_clusters/*"}, WithGlobalService<DeleteGlobalCluster>},
    {{"POST", "/v1/global_clusters/*/members"}, WithGlobalService<AddClusterToGlobal>},
    {{"POST", "/v1/global_clusters/*/detach"}, WithGlobalService<DetachFromGlobal>},
    {{"POST", "/v1/global_clusters/*/switchover"}, WithGlobalService<SwitchOverGlobal>},
    {{"POST", "/v1/global_clusters/*/failover"}, WithGlobalService<FailOverGlobal>},
};

}  // namespace

std::span<const RouteHandler> GlobalRoutes() { return kGlobalRoutes; }

}  // namespace sixfold::control
