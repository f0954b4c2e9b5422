// Declares what the files that implement NativeApi's routes share. A feature puts its handlers and
// its table of routes into a file in routes/, declares the table here, and lists it in
// native_api.cc. Only the source files
// here and in routes/ include this header.
//
// A handler may let nlohmann::json throw for a member of the wrong type, which NativeApi reports as
// status 400. A callback that runs later must not throw, and must copy `reply`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/control/api/native_api.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/operations/operation_record.h"

namespace sixfold::control {

struct ChangeSummary;

using OrderedJson = nlohmann::ordered_json;

/// One request, and the objects that its handler works with.
struct Exchange {
  const DeploymentServices& deployment;
  std::string cluster_id;          // The target of the request.
  const ClusterServices* cluster;  // Null if that is not running; see RouteNeed.
  const Clock& clock;
  const ApiRequest& request;
  const ApiReply& reply;
  std::string name;  // The path segment that matched the route's "*".
  OrderedJson body;
};

/// Describes the prerequisite of a handler, in addition to the caller's role.
enum class RouteNeed {
  kCluster,      // The target is open on this host. It may be paused.
  kProcesses,    // A paused cluster resumes. For changes of the spec, Reconfigurer decides that.
  kDeployment,   // The target need not exist.
  kSnapshots,    // The target is open, or has the deployment's backup location.
  kCredentials,  // The access keys and secrets, to which other deployments' tokens give no access.
};

struct RouteHandler : ApiRoute {
  void (*handle)(Exchange& call);
  RouteNeed need = RouteNeed::kCluster;
};

/// Serializes JSON. Invalid UTF-8, which the configuration file or a client can supply, is
/// replaced.
std::string Serialize(const OrderedJson& json);
void SendError(const ApiReply& reply, int http_status, std::string_view text);
void SendError(const ApiReply& reply, const Status& status);
/// Sends {"ok": true} with additional members.
void SendOk(const ApiReply& reply, const OrderedJson& members = OrderedJson::object());
/// Returns a callback that takes a StatusOr. It sends the error, or the members that `render` makes
/// of the value.
auto RenderedReply(const Exchange& call, auto render) {
  return [reply = call.reply, render = std::move(render)](const auto& result) {
    result.ok() ? SendOk(reply, render(*result)) : SendError(reply, result.status());
  };
}
/// Returns a callback that takes a StatusOr. It sends the error, or the value as the member `key`.
inline auto MemberReply(const Exchange& call, const char* key) {
  return RenderedReply(call, [key](const auto& value) { return OrderedJson{{key, value}}; });
}
inline auto OperationReply(const Exchange& call) { return MemberReply(call, "operation"); }
/// Returns a callback that sends a JSON document or an error.
ResultCallback<std::string> DocumentReply(const Exchange& call);
OrderedJson ChangeSummaryJson(const ChangeSummary& summary);
/// Returns a callback that sends the outcome of a configuration change.
ResultCallback<ChangeSummary> ChangeReply(const Exchange& call);
/// Returns a callback that sends {"ok": true} with `members`, or an error.
StatusCallback StatusReply(const Exchange& call, OrderedJson members = OrderedJson::object());
/// Returns a query parameter.
std::optional<std::string> QueryText(const Exchange& call, std::string_view key);
/// Returns a flag of the body or the query, because many clients cannot send a body with DELETE.
bool HasFlag(const Exchange& call, const char* key);
/// Sends an error and returns false if the body has a member that is not in `known`.
bool HasOnlyMembers(const Exchange& call, std::initializer_list<std::string_view> known);

/// Calls a handler, and sends status 400 if a member of the body has the wrong type.
void CallHandler(Exchange& call, void (*handle)(Exchange& call));
/// Resumes the cluster if it is paused, calls the handler, and prevents a pause until its response.
void HandleWhenRunning(Exchange& call, void (*handle)(Exchange& call));

std::vector<RouteHandler> MonitoringRoutes();
std::vector<RouteHandler> CredentialRoutes();
std::vector<RouteHandler> ConfigurationRoutes();
std::vector<RouteHandler> ResourceRoutes();
std::vector<RouteHandler> BackupRoutes();
std::vector<RouteHandler> ClusterRoutes();
std::vector<RouteHandler> BlueGreenRoutes();
std::vector<RouteHandler> HostRoutes();
std::vector<RouteHandler> QueryRoutes();

}  // namespace sixfold::control
