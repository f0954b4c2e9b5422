#include "core/control/api/native_api.h"

#include <absl/strings/numbers.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/api/api_exchange.h"
#include "core/control/api/openapi_text.h"
#include "core/control/api/status_json.h"
#include "core/control/cluster/encryption/encryption_service.h"
#include "core/control/cluster/service/cluster_service.h"
#include "core/control/cluster/service/membership.h"
#include "core/control/cluster/service/pending_password.h"
#include "core/control/fleet/credentials/credential_metrics.h"
#include "core/control/fleet/global/global_service.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"
#include "core/control/fleet/lifecycle/cluster_summary.h"
#include "core/control/host/enrollment/host_service.h"
#include "core/control/host/upgrade/cluster_upgrade.h"
#include "core/control/monitoring/publishing/publisher_process.h"

namespace sixfold::control {

namespace {

constexpr int kMaxBodyDepth = 32;
constexpr int64_t kTokenHours = 24;
constexpr int64_t kTokenHoursMax = 24 * 366;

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

// Parsing of arguments.

/// Returns a query parameter as a number. Text that does not start with a number counts as 0.
std::optional<int64_t> QueryNumber(const Exchange& call, std::string_view key) {
  const auto text = QueryText(call, key);
  if (!text) return std::nullopt;
  return std::strtoll(text->c_str(), nullptr, 10);
}

StatusOr<std::optional<int64_t>> QueryUnixTime(const Exchange& call, std::string_view key) {
  const auto text = QueryText(call, key);
  if (!text) return std::optional<int64_t>();
  int64_t seconds = 0;
  const char* const end = text->data() + text->size();
  const auto [rest, error] = std::from_chars(text->data(), end, seconds);
  if (error != std::errc() || rest != end)
    return InvalidArgument("expected {}=<seconds since 1970, UTC>, found {}", key, *text);
  return std::optional(seconds);
}

/// Many HTTP clients cannot send a body with DELETE, so `force` is also accepted in the query.
bool IsForced(const Exchange& call) {
  return call.body.value("force", QueryText(call, "force") == "true");
}

/// Returns `drain_timeout_s`. Anything but an unsigned integer is mapped to a value that is out of
/// range, so that the service reports the valid range.
std::optional<uint64_t> DrainTimeoutSeconds(const Exchange& call) {
  const auto found = call.body.find("drain_timeout_s");
  if (found == call.body.end()) return std::nullopt;
  return found->is_number_unsigned() ? found->get<uint64_t>() : UINT64_MAX;
}

/// Applies `patch`, which contains the body. The members of the body must be scalars.
void ModifyWithBody(const Exchange& call, const OrderedJson& patch) {
  for (const auto& [key, value] : call.body.items())
    if (value.is_structured())
      return SendError(
          call.reply, InvalidArgument("{}: expected a string, a number, true, false or null", key));
  call.service.Modify(patch, ChangeReply(call));
}

// Status and monitoring.

void ShowStatus(Exchange& call) {
  call.service.DescribeCluster(
      [reply = call.reply](const ClusterDescription& cluster) { reply(200, StatusJson(cluster)); });
}

void ShowHealth(Exchange& call) {
  call.service.CheckHealth([reply = call.reply](const Health& health) {
    reply(health.degraded() ? 503 : 200, health.ToJson());
  });
}

void ShowMetrics(Exchange& call) {
  ClusterLifecycle* const lifecycle = call.features.lifecycle;
  const UpgradeStatus upgrade = call.features.upgrade->Describe();
  const std::string of_features =
      UpgradeMetrics(upgrade) +
      PublishingMetrics(upgrade.cluster, call.features.publisher->Describe()) +
      CredentialMetrics(upgrade.cluster, call.features.access_keys, call.features.secrets) +
      (call.features.hosts != nullptr ? call.features.hosts->Metrics() : "") +
      (call.features.global != nullptr ? call.features.global->Metrics() : "");
  call.service.CollectMetrics([reply = call.reply, lifecycle, of_features](std::string text) {
    text += of_features;
    reply(200, lifecycle == nullptr ? text : text + RuntimeClusterMetrics(lifecycle->clusters()));
  });
}

void ShowLoad(Exchange& call) {
  constexpr std::string_view kBy[kLoadDimensions] = {"wait", "statement", "user",
                                                     "host", "database",  "text"};
  const std::string by = QueryText(call, "by").value_or(std::string(kBy[0]));
  const auto place = std::find(std::begin(kBy), std::end(kBy), by);
  if (place == std::end(kBy))
    return SendError(call.reply, 400, fmt::format("expected by={}", fmt::join(kBy, " or by=")));
  LoadRequest request;
  request.instance = QueryText(call, "instance");
  request.by = static_cast<LoadDimension>(place - std::begin(kBy));
  request.minutes = QueryNumber(call, "minutes");
  request.step_minutes = QueryNumber(call, "step_minutes");
  request.seconds = QueryNumber(call, "seconds");
  request.to_s = QueryNumber(call, "to");
  request.max_series = QueryNumber(call, "limit");
  for (size_t i = 0; i < kLoadDimensions; ++i) request.filters[i] = QueryText(call, kBy[i]);
  const auto load = call.service.GetLoad(request);
  if (!load.ok()) return SendError(call.reply, load.status());
  OrderedJson json{
      {"ok", true},           {"instance", load->instance}, {"by", by},
      {"from", load->from_s}, {"step_s", load->step_s},     {"series", OrderedJson::array()}};
  if (load->coverage)
    json["coverage"] = {{"from", load->coverage->from_s}, {"to", load->coverage->to_s}};
  for (const LoadSeries& one : load->series)
    json["series"].push_back(
        OrderedJson{{"name", one.name}, {"average", one.average}, {"values", one.values}});
  call.reply(200, Serialize(json));
}

void ShowOsMetrics(Exchange& call) {
  const auto from_s = QueryUnixTime(call, "from");
  if (!from_s.ok()) return SendError(call.reply, from_s.status());
  const auto to_s = QueryUnixTime(call, "to");
  if (!to_s.ok()) return SendError(call.reply, to_s.status());
  const OsMetricsReport report = call.service.GetOsMetrics({*from_s, *to_s});
  call.reply(200, fmt::format(R"({{"ok":true,"interval_s":{},"metrics":{}}})", report.interval_s,
                              report.samples));
}

void ShowEvents(Exchange& call) {
  constexpr std::string_view kLevels[] = {"debug", "info", "warning", "error"};
  OrderedJson events = OrderedJson::array();
  for (const log::Line& line : call.service.ListEvents())
    events.push_back(OrderedJson{{"at_ms", line.at_ms},
                                 {"level", kLevels[static_cast<size_t>(line.level)]},
                                 {"text", line.text}});
  call.reply(200, Serialize({{"ok", true}, {"events", std::move(events)}}));
}

void ShowLogs(Exchange& call) {
  OrderedJson logs = OrderedJson::array();
  for (const LogFileInfo& log : call.service.ListLogs())
    logs.push_back(
        OrderedJson{{"name", log.name}, {"bytes", log.bytes}, {"written", log.written_s}});
  call.reply(200, Serialize({{"ok", true}, {"logs", std::move(logs)}}));
}

void ShowLog(Exchange& call) {
  ReadLogRequest request{.name = call.name, .max_bytes = QueryNumber(call, "bytes")};
  if (const auto from = QueryText(call, "from"))
    request.offset = std::strtoull(from->c_str(), nullptr, 10);
  const auto text = call.service.ReadLog(request);
  if (!text.ok()) return SendError(call.reply, text.status());
  call.reply(200, *text);
}

void ShowOpenApi(Exchange& call) { call.reply(200, std::string(OpenApiText())); }

// Tokens.

int64_t NowSeconds(const Exchange& call) { return call.clock.WallMicros() / 1'000'000; }

void IssueToken(Exchange& call) {
  const auto role = ParseApiRole(call.body.value("role", "viewer"));
  const int64_t hours = call.body.value("hours", kTokenHours);
  if (!role || hours < 1 || hours > kTokenHoursMax)
    return SendError(
        call.reply, 400,
        fmt::format(
            "\"role\" must be viewer, operator or admin, and \"hours\" must be from 1 to {}",
            kTokenHoursMax));
  const int64_t until_s = NowSeconds(call) + hours * 3600;
  const auto issued = call.tokens.Issue(*role, until_s, NowSeconds(call));
  if (!issued.ok()) return SendError(call.reply, issued.status());
  call.reply(
      200,
      Serialize({{"ok", true}, {"id", issued->id}, {"token", issued->token}, {"until", until_s}}));
}

void ListTokens(Exchange& call) {
  OrderedJson tokens = OrderedJson::array();
  for (const ApiTokens::Entry& token : call.tokens.List(NowSeconds(call)))
    tokens.push_back({{"id", token.id}, {"role", NameOf(token.role)}, {"until", token.until_s}});
  call.reply(200, Serialize({{"ok", true}, {"tokens", std::move(tokens)}}));
}

/// Revokes the token that the path names, or all tokens if it names none.
void RevokeTokens(Exchange& call) {
  const std::string& id = call.name;
  const Status revoked =
      id.empty() ? call.tokens.RevokeAll() : call.tokens.Revoke(id, NowSeconds(call));
  if (!revoked.ok()) return SendError(call.reply, revoked);
  log::Info("revoked {}", id.empty() ? "all API tokens" : "API token " + id);
  call.reply(200, Serialize({{"ok", true}}));
}

// Sessions and accounts.

void ListSessions(Exchange& call) {
  uint64_t after = 0;
  if (const auto text = QueryText(call, "after"); text && !absl::SimpleAtoi(*text, &after))
    return SendError(call.reply, 400, "the parameter \"after\" must be a session id");
  call.service.ListSessions(QueryText(call, "instance").value_or(""), after, DocumentReply(call));
}

void KillSession(Exchange& call) {
  KillSessionRequest request;
  if (!absl::SimpleAtoi(call.name, &request.session))
    return SendError(call.reply, 400, "expected a numeric session id");
  request.query_only = call.body.value("query_only", false);
  request.instance = call.body.value("instance", "");
  call.service.KillSession(request, DocumentReply(call));
}

void ResetMasterPassword(Exchange& call) {
  const OrderedJson& password = call.body["password"];
  if (!password.is_string())
    return SendError(call.reply, 400, R"(expected {"password": "<string>"})");
  if (!call.features.pending_password->must_wait())
    return call.service.ResetMasterPassword(password.get<std::string>(), DocumentReply(call));
  call.features.pending_password->Set(password, [reply = call.reply](const StatusOr<bool>& set) {
    if (!set.ok()) return SendError(reply, set.status());
    reply(200, Serialize({{"ok", true}, {"pending", !*set}}));
  });
}

// Failover and reboot.

void FailOver(Exchange& call) {
  if (call.body.contains("to") && !call.body["to"].is_string())
    return SendError(call.reply, 400, R"(expected {"to": "<instance>"} or {})");
  const FailoverRequest request{call.body.value("to", ""), DrainTimeoutSeconds(call)};
  call.service.Failover(request, [reply = call.reply](const StatusOr<FailoverResult>& result) {
    if (!result.ok()) return SendError(reply, result.status());
    reply(200, Serialize({{"epoch", result->epoch}, {"ok", true}, {"writer", result->writer}}));
  });
}

void RebootInstance(Exchange& call) {
  const RebootRequest request{call.name, DrainTimeoutSeconds(call)};
  call.service.RebootInstance(request, [reply = call.reply, id = call.name](const Status& status) {
    if (!status.ok()) return SendError(reply, status);
    reply(200, Serialize({{"ok", true}, {"instance", id}}));
  });
}

// Configuration.

/// Calls an operation on an instance or an endpoint, whose name is the body's member `name_key` in
/// a POST request and a part of the path otherwise.
template <typename Service>
void ChangeResource(Exchange& call, const char* name_key, Service& service,
                    void (Service::*operation)(const ResourceChange&, const ChangeCallback&)) {
  ResourceChange change{call.name};
  if (call.request.method == "POST") {
    if (!call.body.contains(name_key) || !call.body[name_key].is_string())
      return SendError(call.reply, 400,
                       fmt::format("the request body must contain the string \"{}\"", name_key));
    change.name = call.body[name_key].get<std::string>();
  }
  for (const auto& [key, value] : call.body.items())
    if (key != name_key && key != "force") change.values[key] = value;
  change.force = IsForced(call);
  (service.*operation)(change, ChangeReply(call));
}

void AddInstance(Exchange& call) {
  ChangeResource(call, "id", *call.features.membership, &Membership::AddInstance);
}
void ChangeInstance(Exchange& call) {
  ChangeResource(call, "id", call.service, &ClusterService::ModifyInstance);
}
void RemoveInstance(Exchange& call) {
  if (call.body.value("cascade", QueryText(call, "cascade") == "true"))
    return call.features.membership->RemoveInstance(call.name, ChangeReply(call));
  ChangeResource(call, "id", call.service, &ClusterService::DeleteInstance);
}
void AddEndpoint(Exchange& call) {
  ChangeResource(call, "name", *call.features.membership, &Membership::AddEndpoint);
}
void ChangeEndpoint(Exchange& call) {
  ChangeResource(call, "name", call.service, &ClusterService::ModifyEndpoint);
}
void RemoveEndpoint(Exchange& call) {
  ChangeResource(call, "name", call.service, &ClusterService::DeleteEndpoint);
}

void ShowParameters(Exchange& call) {
  call.reply(200, Serialize({{"ok", true}, {"parameters", call.service.GetClusterParameters()}}));
}

void ShowInstanceParameters(Exchange& call) {
  call.service.GetInstanceParameters(call.name, DocumentReply(call));
}

void ChangeParameters(Exchange& call) { ModifyWithBody(call, {{"parameters", call.body}}); }

void ChangeInstanceParameters(Exchange& call) {
  ModifyWithBody(call, {{"instances", {{call.name, {{"parameters", call.body}}}}}});
}

void ChangeTags(Exchange& call) { ModifyWithBody(call, {{"tags", call.body}}); }

void ChangeAutoScaling(Exchange& call) { ModifyWithBody(call, {{"auto_scaling", call.body}}); }

void DisableAutoScaling(Exchange& call) {
  call.service.Modify({{"auto_scaling", nullptr}}, ChangeReply(call));
}

void ShowServerless(Exchange& call) {
  call.service.DescribeCluster([reply = call.reply](const ClusterDescription& cluster) {
    reply(200, ServerlessJson(cluster));
  });
}

void ChangeServerless(Exchange& call) {
  if (call.body.empty())
    return SendError(call.reply, 400, "expected min_acu, max_acu or pause_after_s");
  ModifyWithBody(call, {{"serverless", call.body}});
}

void DisableServerless(Exchange& call) {
  call.service.Modify({{"serverless", nullptr}}, ChangeReply(call));
}

void ChangeWindow(Exchange& call) {
  const OrderedJson& window = call.body["window"];
  if (!window.is_string())
    return SendError(call.reply, 400, R"(expected {"window": "sun:03:00-sun:04:00"})");
  call.service.Modify({{"maintenance_window", window.get<std::string>()}}, ChangeReply(call));
}

void RemoveWindow(Exchange& call) {
  call.service.Modify({{"maintenance_window", nullptr}}, ChangeReply(call));
}

// Storage. An unknown AZ is reported before any error in the body.

void SendStorageCommand(Exchange& call) {
  if (const auto az = call.service.FindAz(call.name); !az.ok())
    return SendError(call.reply, az.status());
  const std::string command = call.body.value("cmd", "");
  // The command may refer to a disk that was mounted a moment ago.
  if (call.features.encryption != nullptr) call.features.encryption->UnlockDisks();
  if (command != "detach" || IsForced(call))
    return call.service.SendStorageCommand(call.name, Serialize(call.body), DocumentReply(call));
  const OrderedJson& copy = call.body["copy"];
  if (!copy.is_number_unsigned())
    return SendError(call.reply, 400, R"("copy" must be the numeric id of a copy)");
  call.service.DetachCopy(call.name, copy.get<uint64_t>(), DocumentReply(call));
}

void DeclareLost(Exchange& call) {
  if (const auto az = call.service.FindAz(call.name); !az.ok())
    return SendError(call.reply, az.status());
  DeclareLostRequest request;
  request.az = call.name;
  request.copies = call.body.value("copies", std::vector<uint64_t>());
  request.confirm = call.body.value("confirm", false);
  call.service.DeclareCopiesLost(request, DocumentReply(call));
}

// Routing.

constexpr RouteHandler kRoutes[] = {
    {{"GET", "/v1/status"}, ShowStatus},
    {{"GET", "/v1/health"}, ShowHealth},
    {{"GET", kMetricsPath}, ShowMetrics},
    {{"GET", "/v1/load"}, ShowLoad},
    {{"GET", "/v1/os-metrics"}, ShowOsMetrics},
    {{"GET", "/v1/events"}, ShowEvents},
    {{"GET", kOpenApiPath}, ShowOpenApi},
    {{"GET", "/v1/logs"}, ShowLogs},
    {{"GET", "/v1/logs/*"}, ShowLog},
    {{"POST", "/v1/tokens"}, IssueToken},
    {{"GET", "/v1/tokens"}, ListTokens},
    {{"DELETE", "/v1/tokens"}, RevokeTokens},
    {{"DELETE", "/v1/tokens/*"}, RevokeTokens},
    {{"GET", "/v1/sessions"}, ListSessions},
    {{"POST", "/v1/sessions/*/kill"}, KillSession},
    {{"PUT", "/v1/master_password"}, ResetMasterPassword},
    {{"POST", "/v1/failover"}, FailOver},
    {{"POST", "/v1/instances"}, AddInstance},
    {{"PUT", "/v1/instances/*"}, ChangeInstance},
    {{"DELETE", "/v1/instances/*"}, RemoveInstance},
    {{"POST", "/v1/instances/*/reboot"}, RebootInstance},
    {{"GET", "/v1/instances/*/parameters"}, ShowInstanceParameters},
    {{"PUT", "/v1/instances/*/parameters"}, ChangeInstanceParameters},
    {{"GET", "/v1/parameters"}, ShowParameters},
    {{"PUT", "/v1/parameters"}, ChangeParameters},
    {{"PUT", "/v1/tags"}, ChangeTags},
    {{"PUT", "/v1/auto_scaling"}, ChangeAutoScaling},
    {{"DELETE", "/v1/auto_scaling"}, DisableAutoScaling},
    {{"GET", "/v1/serverless"}, ShowServerless},
    {{"PUT", "/v1/serverless"}, ChangeServerless},
    {{"DELETE", "/v1/serverless"}, DisableServerless},
    {{"PUT", "/v1/maintenance_window"}, ChangeWindow},
    {{"DELETE", "/v1/maintenance_window"}, RemoveWindow},
    {{"POST", "/v1/endpoints"}, AddEndpoint},
    {{"PUT", "/v1/endpoints/*"}, ChangeEndpoint},
    {{"DELETE", "/v1/endpoints/*"}, RemoveEndpoint},
    {{"POST", "/v1/storage/*"}, SendStorageCommand},
    {{"POST", "/v1/storage/*/declare-lost"}, DeclareLost},
};

std::vector<RouteHandler> AllRoutes() {
  const std::span<const RouteHandler> tables[] = {
      kRoutes,
      ReferenceRoutes(),
      AnnotationRoutes(),
      EventRoutes(),
      ParameterGroupRoutes(),
      BacktrackRoutes(),
      BackupRoutes(),
      OperationRoutes(),
      ClusterRoutes(),
      ConfigurationRoutes(),
      GlobalRoutes(),
      DiskRoutes(),
      HostRoutes(),
      MeteringRoutes(),
      UpgradeRoutes(),
      PauseRoutes(),
      CredentialRoutes(),
      PublishingRoutes(),
      EncryptionRoutes(),
  };
  std::vector<RouteHandler> routes;
  for (const auto table : tables) routes.insert(routes.end(), table.begin(), table.end());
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
  if (name.find('/') != std::string_view::npos) return std::nullopt;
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

}  // namespace

std::vector<ApiRoute> NativeApi::Routes() {
  const std::vector<RouteHandler> routes = AllRoutes();
  return {routes.begin(), routes.end()};
}

void NativeApi::Handle(const ApiRequest& request, const ApiReply& reply) {
  // The publisher needs these two routes to deliver the events of a cluster that is stopping.
  const bool for_publisher =
      request.path == "/v1/event_history" || request.path == "/v1/publishing";
  if (const Status available = service_.CheckAvailable(); !available.ok() && !for_publisher)
    return SendError(reply, available);
  std::string known_routes;
  for (const RouteHandler& route : AllRoutes()) {
    known_routes +=
        fmt::format("{}{} {}", known_routes.empty() ? "" : ", ", route.method, route.path);
    const auto name = MatchPath(route.path, request.path);
    if (request.method != route.method || !name) continue;
    if (const Status permitted = AuthorizeRoute(request.role, route, request.query);
        !permitted.ok())
      return SendError(reply, 403, MessageOf(permitted));
    Exchange call{service_, features_, tokens_, clock_,
                  request,  reply,     *name,   ParseBody(request.body)};
    if (!call.body.is_object())
      return SendError(
          reply, 400,
          fmt::format("expected no body, or a JSON object with at most {} levels", kMaxBodyDepth));
    if (const Status permitted = AuthorizeBody(request.role, route, call.body); !permitted.ok())
      return SendError(reply, 403, MessageOf(permitted));
    if (NeedsRunningCluster(route)) return HandleWhenRunning(call, route.handle);
    return CallHandler(call, route.handle);
  }
  SendError(reply, 404, "unknown method or path; the supported requests are " + known_routes);
}

}  // namespace sixfold::control
