// The HTTP API of a cluster (docs/formats/control-api.md): one function a request.
#include <absl/strings/numbers.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/log.h"
#include "core/control/api/http_servers.h"
#include "core/control/api/openapi_text.h"
#include "core/control/cluster_control.h"
#include "core/control/health/health.h"
#include "core/control/health/storage_health.h"
#include "core/control/monitor/load_collector.h"
#include "core/control/reconfigure/config_file.h"
#include "core/control/service/admin_requests.h"
#include "core/control/state/log_files.h"

namespace sixfold::control {

using OrderedJson = nlohmann::ordered_json;

namespace {

constexpr uint64_t kStorageCallLimitMs = 60'000;
constexpr uint64_t kDrainSeconds = 5;
constexpr uint64_t kDrainSecondsMax = 600;
constexpr int64_t kMaxLogBytes = 1 << 20;  // in one answer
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
  OrderedJson json = OrderedJson::parse(body, keep, /*allow_exceptions=*/false);
  return too_deep ? OrderedJson(OrderedJson::value_t::discarded) : json;
}

/// Texts of the YAML, or of a client, may be no UTF-8: no reason to end.
std::string Printed(const OrderedJson& json) {
  return json.dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
}

/// Numbers, texts and lists are YAML as they are in JSON; null takes a key out.
ConfigEdit EditOf(ConfigEdit::Action action, const std::string& cluster, const std::string& list,
                  const std::string& name, const OrderedJson& body) {
  ConfigEdit edit{action, cluster, list, name, {}};
  const std::string name_key = list == "instances" ? "id" : "name";
  for (const auto& [key, value] : body.items())
    if (key != name_key && key != "force")
      edit.values.emplace_back(key, value.is_null() ? "" : value.dump());
  return edit;
}

/// Turns a storage daemon's refusal into an error, and logs a stored declaration as an event.
StatusOr<std::string> NoteLossDeclaration(const std::string& az, const std::string& answer) {
  const OrderedJson json = OrderedJson::parse(answer, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object()) return Internal("the storage daemon of {} answered {}", az, answer);
  if (json.contains("error")) return FailedPrecondition("{}", json.value("error", ""));
  if (json.value("stored", false)) {
    log::Warning("copies were declared lost in {}; the surviving copies are {}", az,
                 json.value("survivors", OrderedJson::array()).dump());
  }
  return answer;
}

}  // namespace

struct ClusterControl::Api {
  ClusterControl& control;
  const ApiRequest& request;
  const ApiReply& reply;
  OrderedJson body = {};
  std::string name = {};  // what stands in the path for the route's "*"

  void Fail(int http_status, std::string_view text) const {
    reply(http_status, Printed({{"ok", false}, {"error", text}}));
  }
  /// For answers that come later.
  HostLinks::Answer Later() const {
    return [reply = reply](const StatusOr<std::string>& answer) {
      if (answer.ok()) return reply(200, *answer);
      reply(HttpStatusOf(answer.status()),
            Printed({{"ok", false}, {"error", MessageOf(answer.status())}}));
    };
  }

  /// Many HTTP clients cannot send a body with DELETE, so the query may say it too.
  bool Forced() const {
    const auto found = request.query.find("force");
    return body.value("force", found != request.query.end() && found->second == "true");
  }

  void ShowStatus() {
    control.storage_monitor_->Refresh(
        [&control = control, reply = reply] { reply(200, control.StatusJson()); });
  }

  void ShowHealth() {
    control.storage_monitor_->Refresh([&control = control, reply = reply] {
      const Health health = control.CheckHealth();
      reply(health.degraded() ? 503 : 200, health.ToJson());
    });
  }

  void ShowMetrics() { control.AnswerMetrics(reply); }

  /// A number of the query, from 1 to `most`.
  int64_t Number(const char* key, int64_t otherwise, int64_t most) const {
    const auto found = request.query.find(key);
    if (found == request.query.end()) return otherwise;
    return std::clamp<int64_t>(std::strtoll(found->second.c_str(), nullptr, 10), 1, most);
  }

  void ShowLoad() {
    constexpr std::string_view kBy[kLoadDimensions] = {"wait", "statement", "user", "host",
                                                       "database"};
    LoadQuery query;
    const auto text = [this](const char* key, std::string_view otherwise) {
      const auto found = request.query.find(key);
      return found == request.query.end() ? std::string(otherwise) : found->second;
    };
    query.instance = text("instance", control.election_->topology().writer);
    const std::string by = text("by", kBy[0]);
    const auto place = std::find(std::begin(kBy), std::end(kBy), by);
    if (place == std::end(kBy))
      return Fail(400, fmt::format("expected by={}", fmt::join(kBy, " or by=")));
    query.by = static_cast<LoadDimension>(place - std::begin(kBy));
    const int64_t minutes = Number("minutes", 60, 7 * 1440);
    query.step_s = 60 * Number("step_minutes", std::max<int64_t>(1, minutes / 120), 1440);
    const int64_t now_s = control.clock_.WallMicros() / 1'000'000;
    query.to_s = (Number("to", now_s, now_s) + 59) / 60 * 60;
    for (size_t i = 0; i < kLoadDimensions; ++i)
      if (const auto found = request.query.find(std::string(kBy[i])); found != request.query.end())
        query.only[i] = found->second;
    query.from_s = query.to_s - minutes * 60;
    query.most = static_cast<size_t>(Number("most", 10, 100));
    const auto series = control.load_->history().Ask(query);
    if (!series.ok()) return Fail(503, MessageOf(series.status()));
    OrderedJson answer{
        {"ok", true},           {"instance", query.instance}, {"by", by},
        {"from", query.from_s}, {"step_s", query.step_s},     {"series", OrderedJson::array()}};
    for (const LoadSeries& one : *series)
      answer["series"].push_back(
          OrderedJson{{"name", one.name}, {"average", one.average}, {"values", one.values}});
    reply(200, Printed(answer));
  }

  void ShowOsMetrics() { control.AnswerOsMetrics(request, reply); }

  void ShowEvents() {
    constexpr std::string_view kLevels[] = {"debug", "info", "warning", "error"};
    OrderedJson events = OrderedJson::array();
    for (const log::Line& line : log::Recent())
      events.push_back(OrderedJson{{"at_ms", line.at_ms},
                                   {"level", kLevels[static_cast<size_t>(line.level)]},
                                   {"text", line.text}});
    reply(200, Printed({{"ok", true}, {"events", std::move(events)}}));
  }

  void ShowLogs() {
    OrderedJson logs = OrderedJson::array();
    for (const LogFileInfo& log : ListLogFiles(control.config_.LogDir()))
      logs.push_back(
          OrderedJson{{"name", log.name}, {"bytes", log.bytes}, {"written", log.written_s}});
    reply(200, Printed({{"ok", true}, {"logs", std::move(logs)}}));
  }

  void ShowLog() {
    std::optional<uint64_t> from;
    if (const auto found = request.query.find("from"); found != request.query.end())
      from = std::strtoull(found->second.c_str(), nullptr, 10);
    const auto most = static_cast<size_t>(Number("bytes", kMaxLogBytes, kMaxLogBytes));
    const auto text = ReadLogFile(control.config_.LogDir(), name, from, most);
    if (!text.ok()) return Fail(HttpStatusOf(text.status()), MessageOf(text.status()));
    reply(200, *text);
  }

  void IssueToken() {
    const auto role = ParseApiRole(body.value("role", "viewer"));
    const int64_t hours = body.value("hours", kTokenHours);
    if (!role || hours < 1 || hours > kTokenHoursMax)
      return Fail(
          400, fmt::format("expected \"role\": viewer, operator or admin, and \"hours\" up to {}",
                           kTokenHoursMax));
    const int64_t until_s = NowSeconds() + hours * 3600;
    const auto issued = control.http_->tokens().Issue(*role, until_s, NowSeconds());
    if (!issued.ok()) return Later()(issued.status());
    reply(
        200,
        Printed({{"ok", true}, {"id", issued->id}, {"token", issued->token}, {"until", until_s}}));
  }

  int64_t NowSeconds() const { return control.clock_.WallMicros() / 1'000'000; }

  void ListTokens() {
    OrderedJson tokens = OrderedJson::array();
    for (const ApiTokens::Entry& token : control.http_->tokens().List(NowSeconds()))
      tokens.push_back({{"id", token.id}, {"role", NameOf(token.role)}, {"until", token.until_s}});
    reply(200, Printed({{"ok", true}, {"tokens", std::move(tokens)}}));
  }

  /// Revokes the token that the path names, or all tokens if it names none.
  void RevokeTokens() {
    ApiTokens& tokens = control.http_->tokens();
    const Status revoked = name.empty() ? tokens.RevokeAll() : tokens.Revoke(name, NowSeconds());
    if (!revoked.ok()) return Later()(revoked);
    log::Info("revoked {}", name.empty() ? "all API tokens" : "API token " + name);
    reply(200, Printed({{"ok", true}}));
  }

  AdminRequests Admin() const { return {control.instances_, control.calls_}; }
  std::string InstanceOrWriter(const std::string& id) const {
    return id.empty() ? control.election_->topology().writer : id;
  }

  void ListSessions() {
    auto query = request.query;
    uint64_t after = 0;
    if (query.contains("after") && !absl::SimpleAtoi(query["after"], &after))
      return Fail(400, "expected a session id as the value of after");
    Admin().ListSessions(InstanceOrWriter(query["instance"]), after, Later());
  }

  void KillSession() {
    uint64_t session = 0;
    if (!absl::SimpleAtoi(name, &session)) return Fail(400, "expected a numeric session id");
    Admin().KillSession(InstanceOrWriter(body.value("instance", "")), session,
                        body.value("query_only", false), Later());
  }

  void ResetMasterPassword() {
    if (!body["password"].is_string()) return Fail(400, R"(expected {"password": "<text>"})");
    Admin().ResetMasterPassword(InstanceOrWriter(""), body["password"].get<std::string>(), Later());
  }

  /// How long clients may hold up what ends their instance; nothing, and a failure, for nonsense.
  std::optional<uint64_t> PatienceMs() const {
    const OrderedJson drain = body.value("drain_s", OrderedJson(kDrainSeconds));
    if (drain.is_number_unsigned() && drain.get<uint64_t>() <= kDrainSecondsMax)
      return drain.get<uint64_t>() * 1000;
    Fail(400, fmt::format("expected \"drain_s\" from 0 to {}", kDrainSecondsMax));
    return std::nullopt;
  }

  void Failover() {
    if (body.contains("to") && !body["to"].is_string())
      return Fail(400, R"(expected {"to": "<instance>"} or {})");
    if (const auto patience_ms = PatienceMs())
      control.ForwardFailover(body.value("to", ""), *patience_ms, Later());
  }

  void AskStorage() {
    const AzConfig* const az = control.config_.FindAz(name);
    if (az == nullptr) return Fail(404, "there is no AZ of that name");
    if (body.value("cmd", "") == "detach" && !Forced()) return DetachIfSafe(*az);
    if (body.value("cmd", "") == "declare_lost")
      return Fail(403,
                  "declaring copies lost requires the admin role; use "
                  "POST /v1/storage/<az>/declare-lost");
    control.calls_.Keep(
        [&](Call::Done done) {
          return control.AskStorage(*az, Printed(body), kStorageCallLimitMs, std::move(done));
        },
        Later());
  }

  /// Checks the write quorum against the current status of the copies first.
  void DetachIfSafe(const AzConfig& az) {
    if (!body.contains("copy") || !body["copy"].is_number_unsigned())
      return Fail(400, R"(expected "copy": the id of a copy)");
    const auto az_index = static_cast<size_t>(&az - control.config_.azs.data());
    control.storage_monitor_->Refresh([&control = control, az_index, detach = Printed(body),
                                       copy = body["copy"].get<uint64_t>(), answer = Later()] {
      if (const Status safe = control.storage_health_->BeginDetach(az_index, copy); !safe.ok())
        return answer(safe);
      control.calls_.Keep(
          [&](Call::Done done) {
            return control.AskStorage(control.config_.azs[az_index], detach, kStorageCallLimitMs,
                                      std::move(done));
          },
          [&control, az_index, copy, answer](const StatusOr<std::string>& result) {
            control.storage_health_->EndDetach(az_index, copy);
            answer(result);
          });
    });
  }

  void DeclareLost() {
    const AzConfig* const az = control.config_.FindAz(name);
    if (az == nullptr) return Fail(404, "there is no AZ of that name");
    const auto copies = body.value("copies", std::vector<uint64_t>());
    const std::string command = Printed(
        {{"cmd", "declare_lost"}, {"copies", copies}, {"confirm", body.value("confirm", false)}});
    control.calls_.Keep(
        [&](Call::Done done) {
          return control.AskStorage(*az, command, kStorageCallLimitMs, std::move(done));
        },
        [later = Later(), az = name](const StatusOr<std::string>& answer) {
          later(answer.ok() ? NoteLossDeclaration(az, *answer) : answer);
        });
  }

  void ShowOpenApi() { reply(200, std::string(OpenApiText())); }

  void Apply() {
    std::error_code error;
    const std::string theirs = body.value("config", control.options_.config_path);
    if (!std::filesystem::equivalent(theirs, control.options_.config_path, error))
      return Fail(409, fmt::format("sixfoldd was started with {}, not {}",
                                   control.options_.config_path, theirs));
    if (!body.value("check", false)) return control.Apply(Later(), Forced());
    const std::string& path = control.options_.config_path;
    const std::string directory = std::filesystem::current_path(error).string();
    const std::string yaml = body.value("yaml", "");
    control.Consider(yaml.empty() ? LoadConfig(path, MissingPassword::kIgnore)
                                  : ParseConfig(yaml, path, directory, MissingPassword::kIgnore),
                     Forced(), Later());
  }

  void Edit(ConfigEdit::Action action, const std::string& list) {
    if (action == ConfigEdit::Action::kAdd) {
      const char* const key = list == "instances" ? "id" : "name";
      if (!body.contains(key) || !body[key].is_string())
        return Fail(400, fmt::format("expected \"{}\": \"<name>\" and what else it needs", key));
      name = body[key];
    }
    control.Edit(EditOf(action, control.config_.id, list, name, body), Later(), Forced());
  }
  void AddInstance() { Edit(ConfigEdit::Action::kAdd, "instances"); }
  void ChangeInstance() { Edit(ConfigEdit::Action::kChange, "instances"); }
  void RemoveInstance() { Edit(ConfigEdit::Action::kRemove, "instances"); }
  void AddEndpoint() { Edit(ConfigEdit::Action::kAdd, "endpoints"); }
  void ChangeEndpoint() { Edit(ConfigEdit::Action::kChange, "endpoints"); }
  void RemoveEndpoint() { Edit(ConfigEdit::Action::kRemove, "endpoints"); }

  void ShowParameters() {
    reply(200, Printed({{"ok", true}, {"parameters", control.config_.parameters}}));
  }
  void ShowInstanceParameters() {
    control.instances_.Ask(name, R"({"cmd":"parameters"})", Later());
  }

  /// Each name of the body in that mapping of the YAML; null takes one out.
  void SetNames(const std::string& mapping, const std::string& list) {
    ConfigEdit edit{ConfigEdit::Action::kSetNames, control.config_.id, list, name, {}, mapping};
    for (const auto& [key, value] : body.items()) {
      if (value.is_structured())
        return Fail(400, fmt::format("{}: expected a text, a number, true, false or null", key));
      edit.values.emplace_back(key, value.is_null() ? "" : value.dump());
    }
    control.Edit(edit, Later());
  }
  void ChangeParameters() { SetNames("parameters", ""); }
  void ChangeInstanceParameters() { SetNames("parameters", "instances"); }
  void ChangeTags() { SetNames("tags", ""); }
  void ChangeAutoScaling() { SetNames("auto_scaling", ""); }

  /// A key of the cluster itself; an empty value takes it out.
  void SetKey(const char* key, const std::string& value) {
    control.Edit({ConfigEdit::Action::kSetNames, control.config_.id, "", "", {{key, value}}},
                 Later());
  }
  void EndAutoScaling() { SetKey("auto_scaling", ""); }
  void ChangeWindow() {
    if (!body.contains("window") || !body["window"].is_string())
      return Fail(400, R"(expected {"window": "sun:03:00-sun:04:00"})");
    SetKey("maintenance_window", body["window"].dump());
  }
  void EndWindow() { SetKey("maintenance_window", ""); }

  void Reboot() {
    if (const auto patience_ms = PatienceMs()) control.Reboot(name, *patience_ms, Later());
  }

  struct Route : ApiRoute {
    void (Api::*answer)();
  };
  static const Route kRoutes[];

  bool Matches(std::string_view path) {
    const size_t star = path.find('*');
    if (star == std::string_view::npos) return request.path == path;
    const std::string_view before = path.substr(0, star), after = path.substr(star + 1);
    const std::string_view asked = request.path;
    if (asked.size() <= before.size() + after.size() || !asked.starts_with(before) ||
        !asked.ends_with(after))
      return false;
    name = asked.substr(star, asked.size() - before.size() - after.size());
    return name.find('/') == std::string::npos;
  }
};

const ClusterControl::Api::Route ClusterControl::Api::kRoutes[] = {
    {{ApiRole::kViewer, "GET", "/v1/status"}, &Api::ShowStatus},
    {{ApiRole::kViewer, "GET", "/v1/health"}, &Api::ShowHealth},
    {{ApiRole::kViewer, "GET", kMetricsPath}, &Api::ShowMetrics},
    {{ApiRole::kViewer, "GET", "/v1/load"}, &Api::ShowLoad},
    {{ApiRole::kViewer, "GET", "/v1/os-metrics"}, &Api::ShowOsMetrics},
    {{ApiRole::kViewer, "GET", "/v1/events"}, &Api::ShowEvents},
    {{ApiRole::kViewer, "GET", kOpenApiPath}, &Api::ShowOpenApi},
    {{ApiRole::kOperator, "GET", "/v1/logs"}, &Api::ShowLogs},
    {{ApiRole::kOperator, "GET", "/v1/logs/*"}, &Api::ShowLog},
    {{ApiRole::kAdmin, "POST", "/v1/tokens"}, &Api::IssueToken},
    {{ApiRole::kAdmin, "GET", "/v1/tokens"}, &Api::ListTokens},
    {{ApiRole::kAdmin, "DELETE", "/v1/tokens"}, &Api::RevokeTokens},
    {{ApiRole::kAdmin, "DELETE", "/v1/tokens/*"}, &Api::RevokeTokens},
    {{ApiRole::kOperator, "GET", "/v1/sessions"}, &Api::ListSessions},
    {{ApiRole::kOperator, "POST", "/v1/sessions/*/kill"}, &Api::KillSession},
    {{ApiRole::kAdmin, "PUT", "/v1/master_password"}, &Api::ResetMasterPassword},
    {{ApiRole::kOperator, "POST", "/v1/failover"}, &Api::Failover},
    {{ApiRole::kAdmin, "POST", "/v1/apply"}, &Api::Apply},
    {{ApiRole::kAdmin, "POST", "/v1/instances"}, &Api::AddInstance},
    {{ApiRole::kAdmin, "PUT", "/v1/instances/*"}, &Api::ChangeInstance},
    {{ApiRole::kAdmin, "DELETE", "/v1/instances/*"}, &Api::RemoveInstance},
    {{ApiRole::kOperator, "POST", "/v1/instances/*/reboot"}, &Api::Reboot},
    {{ApiRole::kViewer, "GET", "/v1/instances/*/parameters"}, &Api::ShowInstanceParameters},
    {{ApiRole::kAdmin, "PUT", "/v1/instances/*/parameters"}, &Api::ChangeInstanceParameters},
    {{ApiRole::kViewer, "GET", "/v1/parameters"}, &Api::ShowParameters},
    {{ApiRole::kAdmin, "PUT", "/v1/parameters"}, &Api::ChangeParameters},
    {{ApiRole::kAdmin, "PUT", "/v1/tags"}, &Api::ChangeTags},
    {{ApiRole::kAdmin, "PUT", "/v1/auto_scaling"}, &Api::ChangeAutoScaling},
    {{ApiRole::kAdmin, "DELETE", "/v1/auto_scaling"}, &Api::EndAutoScaling},
    {{ApiRole::kAdmin, "PUT", "/v1/maintenance_window"}, &Api::ChangeWindow},
    {{ApiRole::kAdmin, "DELETE", "/v1/maintenance_window"}, &Api::EndWindow},
    {{ApiRole::kAdmin, "POST", "/v1/endpoints"}, &Api::AddEndpoint},
    {{ApiRole::kAdmin, "PUT", "/v1/endpoints/*"}, &Api::ChangeEndpoint},
    {{ApiRole::kAdmin, "DELETE", "/v1/endpoints/*"}, &Api::RemoveEndpoint},
    {{ApiRole::kOperator, "POST", "/v1/storage/*"}, &Api::AskStorage},
    {{ApiRole::kAdmin, "POST", "/v1/storage/*/declare-lost"}, &Api::DeclareLost},
};

std::vector<ClusterControl::ApiRoute> ClusterControl::ApiRoutes() {
  return {std::begin(Api::kRoutes), std::end(Api::kRoutes)};
}

void ClusterControl::OnApi(const ApiRequest& request, const ApiReply& reply) {
  Api api{*this, request, reply};
  if (!election_ || stopping_)
    return api.Fail(503,
                    stopping_ ? "the cluster is being stopped" : "the cluster is being started");
  std::string there_is;
  for (const Api::Route& route : Api::kRoutes) {
    there_is += fmt::format("{}{} {}", there_is.empty() ? "" : ", ", route.method, route.path);
    if (request.method != route.method || !api.Matches(route.path)) continue;
    if (request.role < route.least)
      return api.Fail(
          403, fmt::format("permission denied: the token has role {}, this operation requires {}",
                           NameOf(request.role), NameOf(route.least)));
    api.body = ParseBody(request.body);
    if (!api.body.is_object())
      return api.Fail(400, fmt::format("expected no body, or a JSON object with at most {} levels",
                                       kMaxBodyDepth));
    try {
      return (api.*route.answer)();
    } catch (const OrderedJson::exception& error) {  // a value of another type than asked for
      return api.Fail(400, error.what());
    }
  }
  api.Fail(404, "there is " + there_is);
}

}  // namespace sixfold::control
