#include "cmd/sixfoldctl/access/access_commands.h"

#include <fmt/chrono.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>
#include <vector>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/password_prompt.h"
#include "cmd/sixfoldctl/command/table.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kAccessTimeoutMs = 70'000;  // Longer than sixfoldd waits for an instance.
constexpr size_t kStatementColumnBytes = 100;

/// Accepts instance ids and token ids, which then need no escaping in a URL.
std::string CheckIdentifier(const std::string& text) {
  const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  return std::ranges::all_of(text, allowed) ? "" : "expected letters, digits, - and _";
}

/// Formats a value for the session table, truncating long strings. Clients choose these strings, so
/// control characters are replaced before they reach the terminal.
std::string SessionCell(const Json& value) {
  if (!value.is_string()) return value.is_null() ? "" : value.dump();
  const std::string text = value.get<std::string>();
  std::string cell;
  for (size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    const bool starts_character = (byte & 0xc0) != 0x80;
    if (starts_character && cell.size() >= kStatementColumnBytes) return cell + " ...";
    const bool c1_control = byte == 0xc2 && static_cast<unsigned char>(text[i + 1]) < 0xa0;
    cell += byte < 0x20 || byte == 0x7f || c1_control ? ' ' : text[i];
    if (c1_control) ++i;
  }
  return cell;
}

/// Fetches all pages of the session list. They all come from the instance that sent the first one.
StatusOr<Json> FetchSessions(const ClusterConfig& cluster, std::string instance) {
  Json sessions = Json::array();
  for (bool more = true; more;) {
    const uint64_t after = sessions.empty() ? 0 : sessions.back().at("id").get<uint64_t>();
    const std::string path = fmt::format("/v1/sessions?instance={}&after={}", instance, after);
    ASSIGN_OR_RETURN(const std::string response,
                     SendApiRequest(cluster, "GET", path, "", kAccessTimeoutMs));
    const Json page = Json::parse(response);
    instance = page.at("instance").get<std::string>();
    for (const Json& session : page.at("sessions")) sessions.push_back(session);
    more = page.at("more").get<bool>();
  }
  return Json{{"ok", true}, {"instance", instance}, {"sessions", std::move(sessions)}};
}

int ShowSessions(const ClusterConfig& cluster, const std::string& instance, bool as_json) {
  const auto list = FetchSessions(cluster, instance);
  if (!list.ok()) return ReportFailure(MessageOf(list.status()));
  if (as_json) return ReportSuccess(as_json, *list, "");
  std::vector<std::vector<std::string>> rows = {
      {"ID", "USER", "HOST", "DATABASE", "COMMAND", "TIME", "TRANSACTION", "STATE", "STATEMENT"}};
  for (const Json& session : list->at("sessions")) {
    rows.emplace_back();
    for (const char* key : {"id", "user", "host", "database", "command", "time_s", "transaction_s",
                            "state", "statement"})
      rows.back().push_back(SessionCell(session.at(key)));
  }
  fmt::print("Sessions of {} (times in seconds):\n", list->value("instance", ""));
  PrintTable(rows);
  return 0;
}

int ResetPassword(const ClusterConfig& cluster, bool as_json) {
  const auto password = ReadNewPassword(cluster.master_user);
  if (!password.ok()) return ReportFailure(MessageOf(password.status()));
  std::string body;
  try {
    body = Json{{"password", *password}}.dump();
    // The exception's message would quote a byte of the password.
  } catch (const Json::type_error&) {
    return ReportFailure("the password is not valid UTF-8");
  }
  const auto response =
      SendApiRequest(cluster, "PUT", "/v1/master_password", body, kAccessTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json json = Json::parse(*response);
  if (json.contains("pending"))
    return ReportSuccess(as_json, json,
                         json["pending"] == true
                             ? "The new password takes effect when the cluster has a writer."
                             : "The password was reset.");
  std::string text = fmt::format("The password of {} was reset.\n", json.value("account", ""));
  for (const Json& note : json.at("notes")) text += note.get<std::string>() + "\n";
  return ReportSuccess(
      as_json, json,
      text + "The configuration and the password file still hold the initial password.");
}

int ListTokens(const ClusterConfig& cluster, bool as_json) {
  const auto response = SendApiRequest(cluster, "GET", "/v1/tokens", "", kAccessTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json json = Json::parse(*response);
  if (as_json) return ReportSuccess(as_json, json, "");
  std::vector<std::vector<std::string>> rows = {{"ID", "ROLE", "EXPIRES (UTC)"}};
  for (const Json& token : json.at("tokens"))
    rows.push_back({token.value("id", ""), token.value("role", ""),
                    fmt::format("{:%F %T}", fmt::gmtime(token.at("until").get<std::time_t>()))});
  PrintTable(rows);
  return 0;
}

}  // namespace

AccessCommands::AccessCommands(CLI::App& app)
    : sessions_(app.add_subcommand("sessions", "List the sessions of an instance")),
      kill_(app.add_subcommand("kill", "End a session or its current statement")),
      reset_password_(app.add_subcommand(
          "reset-password", "Set the master password, read from the terminal or standard input")),
      token_(app.add_subcommand("token", "List or revoke API tokens")),
      revoke_(token_->add_subcommand("revoke", "Revoke one token or all of them")) {
  for (CLI::App* const command : {sessions_, kill_})
    command->add_option("--instance", instance_, "Instance id (default: the writer)")
        ->check(CheckIdentifier);
  kill_->add_option("id", session_, "Session id, as shown by `sessions`")
      ->required()
      ->check(CLI::Range(uint64_t{1}, uint64_t{UINT32_MAX}));
  kill_->add_flag("--query", query_only_, "End only the current statement, like KILL QUERY");
  token_->require_subcommand(1);
  token_->add_subcommand("list", "List the valid tokens");
  auto* const id = revoke_->add_option("id", token_id_, "Token id, as shown by `token list`");
  id->check(CheckIdentifier);
  revoke_->add_flag("--all", all_tokens_, "Revoke every token")->excludes(id);
}

bool AccessCommands::parsed() const {
  return sessions_->parsed() || kill_->parsed() || reset_password_->parsed() || token_->parsed();
}

int AccessCommands::Run(const Invocation& call) {
  if (sessions_->parsed()) return ShowSessions(call.cluster, instance_, call.as_json);
  if (kill_->parsed()) return Kill(call.cluster, call.as_json);
  if (reset_password_->parsed()) return ResetPassword(call.cluster, call.as_json);
  return revoke_->parsed() ? RevokeTokens(call.cluster, call.as_json)
                           : ListTokens(call.cluster, call.as_json);
}

int AccessCommands::Kill(const ClusterConfig& cluster, bool as_json) const {
  const Json body{{"instance", instance_}, {"query_only", query_only_}};
  const auto response =
      SendApiRequest(cluster, "POST", fmt::format("/v1/sessions/{}/kill", session_), body.dump(),
                     kAccessTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json json = Json::parse(*response);
  return ReportSuccess(
      as_json, json,
      fmt::format("Killed {}session {} on {}.", query_only_ ? "the statement of " : "", session_,
                  json.value("instance", "")));
}

int AccessCommands::RevokeTokens(const ClusterConfig& cluster, bool as_json) const {
  if (!all_tokens_ && token_id_.empty())
    return ReportFailure("token revoke: specify a token id or --all");
  const std::string path = all_tokens_ ? "/v1/tokens" : "/v1/tokens/" + token_id_;
  const auto response = SendApiRequest(cluster, "DELETE", path, "", kAccessTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  return ReportSuccess(
      as_json, Json::parse(*response),
      all_tokens_ ? "Revoked all tokens." : fmt::format("Revoked token {}.", token_id_));
}

}  // namespace sixfold::control
