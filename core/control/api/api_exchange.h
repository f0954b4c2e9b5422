// Declares what the files that implement NativeApi's routes share. A feature puts its handlers and
// its table of routes into a file in routes/, declares the table here, and lists it in
// native_api.cc. A route is refused until permissions.cc declares its role. Only the source files
// here and in routes/ include this header.
//
// A handler may let nlohmann::json throw for a member of the wrong type, which NativeApi reports as
// status 400. A callback that runs later must not throw, and must copy `reply`.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <span>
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
  ClusterService& service;
  const ApiFeatures& features;
  ApiTokens& tokens;
  const Clock& clock;
  const ApiRequest& request;
  const ApiReply& reply;
  std::string name;  // The path segment that matched the route's "*".
  OrderedJson body;
};

struct RouteHandler : ApiRoute {
  void (*handle)(Exchange& call);
};

/// Serializes JSON. Invalid UTF-8, which the configuration file or a client can supply, is
/// replaced.
std::string Serialize(const OrderedJson& json);
void SendError(const ApiReply& reply, int http_status, std::string_view text);
void SendError(const ApiReply& reply, const Status& status);
/// Sends {"ok": true, "operation": ...}, the response to a request that starts an operation.
void SendOperation(const ApiReply& reply, const StatusOr<OperationRecord>& operation);
/// Returns a callback that sends a JSON document or an error.
ResultCallback<std::string> DocumentReply(const Exchange& call);
OrderedJson ChangeSummaryJson(const ChangeSummary& summary);
/// Returns a callback that sends the outcome of a configuration change.
ResultCallback<ChangeSummary> ChangeReply(const Exchange& call);
/// Returns a callback that sends {"ok": true} or an error.
StatusCallback StatusReply(const Exchange& call);
/// Returns a query parameter.
std::optional<std::string> QueryText(const Exchange& call, std::string_view key);

/// Calls a handler, and sends status 400 if a member of the body has the wrong type.
void CallHandler(Exchange& call, void (*handle)(Exchange& call));
/// Returns true if a paused cluster must resume before the route's handler is called.
bool NeedsRunningCluster(const ApiRoute& route);
/// Resumes the cluster if it is paused, calls the handler, and prevents a pause until its response.
void HandleWhenRunning(Exchange& call, void (*handle)(Exchange& call));

std::span<const RouteHandler> PauseRoutes();
std::span<const RouteHandler> PublishingRoutes();
std::span<const RouteHandler> AnnotationRoutes();
std::span<const RouteHandler> BacktrackRoutes();
std::span<const RouteHandler> ReferenceRoutes();
std::span<const RouteHandler> ClusterRoutes();
std::span<const RouteHandler> ConfigurationRoutes();
std::span<const RouteHandler> BackupRoutes();
std::span<const RouteHandler> CredentialRoutes();
std::span<const RouteHandler> DiskRoutes();
std::span<const RouteHandler> EncryptionRoutes();
std::span<const RouteHandler> GlobalRoutes();
std::span<const RouteHandler> HostRoutes();
std::span<const RouteHandler> MeteringRoutes();
std::span<const RouteHandler> EventRoutes();
std::span<const RouteHandler> OperationRoutes();
std::span<const RouteHandler> UpgradeRoutes();
std::span<const RouteHandler> ParameterGroupRoutes();

}  // namespace sixfold::control
