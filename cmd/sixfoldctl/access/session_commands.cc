#include "cmd/sixfoldctl/access/session_commands.h"

#include <nlohmann/json.hpp>
#include <vector>

#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/resource_commands.h"
#include "core/base/json_text.h"
#include "core/cluster/messages/session_lock_wait.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kSessionTimeoutMs = 70'000;  // Longer than sixfoldd waits for an instance.
constexpr size_t kStatementColumnBytes = 100;

/// Formats a value of a session, truncating strings after `max_bytes`.
std::string SessionCell(const Json& value, size_t max_bytes) {
  if (!value.is_string()) return value.is_null() ? "" : FormatJson(value);
  return PrintableText(value.get<std::string>(), max_bytes);
}

/// Describes the wait of a session, such as "12, 15 (row lock)". It is empty if there is none.
std::string BlockerCell(const Json& session) {
  const auto wait = FindJsonMember<messages::SessionLockWait>(session, "lock_wait");
  if (!wait) return "";
  if (wait->blocked_by.empty()) return fmt::format("unknown ({} lock)", wait->lock);
  return fmt::format("{} ({} lock)", fmt::join(wait->blocked_by, ", "), wait->lock);
}

/// Fetches all pages of the session list. They all come from the instance that sent the first one.
StatusOr<Json> FetchSessions(const ClusterConfig& cluster, std::string instance) {
  Json sessions = Json::array();
  for (bool more = true; more;) {
    const uint64_t after = sessions.empty() ? 0 : sessions.back().at("id").get<uint64_t>();
    const std::string path =
        fmt::format("/v1/sessions?instance={}&after={}", PercentEncode(instance), after);
    ASSIGN_OR_RETURN(const Json page,
                     RequestJson(cluster, "GET", path, nullptr, kSessionTimeoutMs));
    instance = page.at("instance").get<std::string>();
    for (const Json& session : page.at("sessions")) sessions.push_back(session);
    more = page.at("more").get<bool>();
  }
  return Json{{"ok", true}, {"instance", instance}, {"sessions", std::move(sessions)}};
}

int ListSessions(const ClusterConfig& cluster, const std::string& instance, bool as_json) {
  const auto list = FetchSessions(cluster, instance);
  if (!list.ok()) return ReportFailure(MessageOf(list.status()));
  if (as_json) return ReportSuccess(as_json, *list, "");
  std::vector<std::vector<std::string>> rows = {{"ID", "USER", "HOST", "DATABASE", "COMMAND",
                                                 "TIME", "TRANSACTION", "BLOCKED BY", "STATE",
                                                 "STATEMENT"}};
  for (Json session : list->at("sessions")) {
    session["blocked_by"] = BlockerCell(session);
    rows.emplace_back();
    for (const char* key : {"id", "user", "host", "database", "command", "time_s", "transaction_s",
                            "blocked_by", "state", "statement"})
      rows.back().push_back(SessionCell(session.at(key), kStatementColumnBytes));
  }
  fmt::print("Sessions of {} (times in seconds):\n", list->value("instance", ""));
  PrintTable(rows);
  return 0;
}

int ShowSession(const Invocation& call, const std::string& instance, uint64_t id) {
  auto list = FetchSessions(call.cluster, instance);
  if (!list.ok()) return ReportFailure(list.status());
  for (Json& session : list->at("sessions"))
    for (Json& value : session)
      if (!call.as_json && value.is_string()) value = SessionCell(value, SIZE_MAX);
  return ShowResource({"session", "", "", "id"}, list->at("sessions"), std::to_string(id),
                      call.as_json);
}

}  // namespace

SessionCommands::SessionCommands(CLI::App& app) {
  CLI::App& session =
      *app.add_subcommand("session", "List, show or end the sessions of an instance");
  session.require_subcommand(1);
  AddAction(session, "list", "List the sessions", Action::kList);
  AddAction(session, "show", "Show the details of one session", Action::kShow);
  AddAction(session, "kill", "End a session or its current statement", Action::kKill);
}

void SessionCommands::AddAction(CLI::App& parent, const char* name, const char* help,
                                Action action) {
  CLI::App* const command = parent.add_subcommand(name, help);
  command->callback([this, action] { action_ = action; });
  command->add_option("--instance", instance_, "Instance id (default: the writer)");
  if (action == Action::kList) return;
  command->add_option("id", session_, "Session id, as shown by `session list`")
      ->required()
      ->check(CLI::Range(uint64_t{1}, uint64_t{UINT32_MAX}));
  if (action == Action::kKill)
    command->add_flag("--query", query_only_, "End only the current statement, like KILL QUERY");
}

int SessionCommands::Run(const Invocation& call) {
  if (action_ == Action::kList) return ListSessions(call.cluster, instance_, call.as_json);
  return action_ == Action::kShow ? ShowSession(call, instance_, session_) : Kill(call);
}

int SessionCommands::Kill(const Invocation& call) const {
  const Json body{{"instance", instance_}, {"query_only", query_only_}};
  const auto response = RequestJson(
      call.cluster, "POST", fmt::format("/v1/sessions/{}/kill", session_), body, kSessionTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json& json = *response;
  return ReportSuccess(
      call.as_json, json,
      fmt::format("Killed {}session {} on {}.", query_only_ ? "the statement of " : "", session_,
                  json.value("instance", "")));
}

}  // namespace sixfold::control
