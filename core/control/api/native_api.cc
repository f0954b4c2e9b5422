#include "core/control/api/native_api.h"

#include <absl/strings/str_replace.h>

#include <algorithm>

#include "core/control/api/api_exchange.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"

namespace sixfold::control {

namespace {

constexpr int kMaxBodyDepth = 32;

/// Parses the body of a request. Returns a discarded value if it is not JSON, or if it is nested so
/// deeply that copying or printing it, which is recursive, could exhaust the stack.
OrderedJson ParseBody(const std::string& body) {
  if (body.empty()) return OrderedJson::object();
  bool too_deep = false;
  const auto keep = [&too_deep](int depth, OrderedJson::parse_event_t, OrderedJson&) {
    too_deep |= depth > kMaxBodyDepth;
    return !too_deep;
  };
  OrderedJson json = TryParseJsonText<OrderedJson>(body, keep);
  return too_deep ? OrderedJson(OrderedJson::value_t::discarded) : json;
}

std::vector<RouteHandler> AllRoutes() {
  std::vector<RouteHandler> routes;
  for (const auto table : {MonitoringRoutes, CredentialRoutes, ConfigurationRoutes, ResourceRoutes,
                           BackupRoutes, ClusterRoutes, BlueGreenRoutes, HostRoutes, QueryRoutes})
    std::ranges::copy(table(), std::back_inserter(routes));
  return routes;
}

/// Returns the segment of `path` that matches the pattern's "*", an empty string if the pattern has
/// none, or nothing if the path does not match.
std::optional<std::string> MatchPath(std::string_view pattern, std::string_view path) {
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos)
    return path == pattern ? std::optional(std::string()) : std::nullopt;
  const std::string_view before = pattern.substr(0, star), after = pattern.substr(star + 1);
  if (path.size() <= before.size() + after.size() || !path.starts_with(before) ||
      !path.ends_with(after))
    return std::nullopt;
  const std::string_view name = path.substr(star, path.size() - before.size() - after.size());
  if (name.contains('/')) return std::nullopt;
  return std::string(name);
}

/// Returns PermissionDenied if the route forwards its body as a command that `role` may not send.
Status AuthorizeBody(ApiRole role, const ApiRoute& route, const OrderedJson& body) {
  if (!ForwardsCommands(route)) return OkStatus();
  std::string command;
  std::vector<std::string> arguments;
  for (const auto& [name, value] : body.items()) {
    if (name != "cmd") {
      arguments.push_back(name);
    } else if (value.is_string()) {
      command = value.get<std::string>();
    }
  }
  return AuthorizeCommand(role, route, command, arguments);
}

Status CheckWorksWithoutCluster(const Exchange& call, RouteNeed need) {
  if (need == RouteNeed::kDeployment || need == RouteNeed::kCredentials) return OkStatus();
  const RuntimeClusters& clusters = call.deployment.clusters;
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster target, clusters.specs().Find(call.cluster_id));
  if (need == RouteNeed::kSnapshots && target->config.backup.url == clusters.owner().backup.url &&
      target->config.encryption == clusters.owner().encryption)
    return OkStatus();
  if (call.cluster_id == kDefaultsId)
    return NotFound(
        "the cluster that the configuration file created has been deleted. Select another with "
        "--cluster. If `sixfoldctl cluster list` lacks it, use `sixfoldctl cluster adopt`");
  return FailedPrecondition(
      "cluster {0} is not running. `sixfoldctl cluster list` shows its state, and `sixfoldctl "
      "cluster start {0}` starts it",
      call.cluster_id);
}

/// A cluster that stops destroys the callbacks of its open requests, whose clients must not wait.
ApiReply ReplyAtLatestWhenDestroyed(const ApiReply& reply) {
  const std::shared_ptr<bool> sent(new bool(false), [reply](const bool* flag) {
    if (!*flag) SendError(reply, Unavailable("the cluster was stopped during the request"));
    delete flag;
  });
  return [sent, reply](int http_status, const std::string& body) {
    if (!std::exchange(*sent, true)) reply(http_status, body);
  };
}

/// A command that a message suggests must not reach the default cluster if it is meant for another.
ApiReply NameClusterInHints(const ApiReply& reply, const std::string& path, const std::string& id) {
  const bool has_hints =
      path == "/v1/status" || path == "/v1/health" || path.starts_with("/v1/storage/");
  return [=](int http_status, std::string body) {
    for (const char* command : {"copy ", "disk ", "node ", "failover"})
      if (has_hints || http_status >= 400)
        absl::StrReplaceAll({{fmt::format("sixfoldctl {}", command),
                              fmt::format("sixfoldctl --cluster {} {}", id, command)}},
                            &body);
    reply(http_status, body);
  };
}

void CallRoute(Exchange& call, const RouteHandler& route) {
  if (call.cluster == nullptr)
    if (const Status possible = CheckWorksWithoutCluster(call, route.need); !possible.ok())
      return SendError(call.reply, possible);
  if (call.cluster != nullptr && route.method != "GET") call.cluster->before_change();
  if (route.need == RouteNeed::kCredentials && call.deployment.access_keys == nullptr)
    return SendError(call.reply, 409,
                     "access keys and secrets belong to the first cluster in the configuration "
                     "file; send the request to that cluster");
  if (route.need == RouteNeed::kProcesses) return HandleWhenRunning(call, route.handle);
  CallHandler(call, route.handle);
}

}  // namespace

std::vector<ApiRoute> NativeApi::Routes() {
  const std::vector<RouteHandler> routes = AllRoutes();
  return {routes.begin(), routes.end()};
}

void NativeApi::AddCluster(const std::string& id,
                           const std::shared_ptr<const ClusterServices>& services) {
  std::erase_if(clusters_, [](const auto& entry) { return entry.second.expired(); });
  clusters_[id] = services;
}

std::string NativeApi::TargetOf(const ApiRequest& request) const {
  const auto target = request.query.find(kTargetParameter);
  // On a new host, sixfoldctl selects the defaults until the default cluster has its files there.
  const bool by_default =
      target == request.query.end() || (target->second == kDefaultsId && request.method == "GET");
  return by_default ? deployment_.clusters.specs().default_id() : target->second;
}

void NativeApi::Handle(const ApiRequest& request, const ApiReply& send) {
  ApiReply reply = ReplyAtLatestWhenDestroyed(send);
  // The publisher needs these two routes to deliver the events of a cluster that is stopping.
  const bool for_publisher =
      request.path == "/v1/event_history" || request.path == "/v1/publishing";
  if (stopping_ && !for_publisher)
    return SendError(reply, Unavailable("sixfoldd is shutting down"));
  const std::string target = TargetOf(request);
  const bool is_open = clusters_.contains(target) &&
                       (for_publisher || deployment_.clusters.FindRunning(target) != nullptr);
  const ClusterServices* const cluster = is_open ? clusters_[target].lock().get() : nullptr;
  if (cluster != nullptr && target != deployment_.clusters.specs().default_id())
    reply = NameClusterInHints(reply, request.path, target);
  std::string known_routes;
  for (const RouteHandler& route : AllRoutes()) {
    known_routes +=
        fmt::format("{}{} {}", known_routes.empty() ? "" : ", ", route.method, route.path);
    const auto name = MatchPath(route.path, request.path);
    if (request.method != route.method || !name) continue;
    if (const Status permitted = AuthorizeRoute(request.role, route, request.query);
        !permitted.ok())
      return SendError(reply, 403, MessageOf(permitted));
    Exchange call{deployment_, target, cluster, clock_,
                  request,     reply,  *name,   ParseBody(request.body)};
    if (!call.body.is_object())
      return SendError(
          reply, 400,
          fmt::format("expected no body, or a JSON object with at most {} levels", kMaxBodyDepth));
    if (const Status permitted = AuthorizeBody(request.role, route, call.body); !permitted.ok())
      return SendError(reply, 403, MessageOf(permitted));
    return CallRoute(call, route);
  }
  SendError(reply, 404, "unknown method or path; the supported requests are " + known_routes);
}

}  // namespace sixfold::control
