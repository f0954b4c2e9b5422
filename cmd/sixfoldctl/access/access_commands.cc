#include "cmd/sixfoldctl/access/access_commands.h"

#include <fmt/chrono.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>
#include <vector>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/options.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/password_prompt.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kAccessTimeoutMs = 70'000;  // Longer than sixfoldd waits for an instance.

/// Accepts token ids, which then need no escaping in a URL.
std::string CheckIdentifier(const std::string& text) {
  const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  return std::ranges::all_of(text, allowed) ? "" : "expected letters, digits, - and _";
}

int ResetPassword(const ClusterConfig& cluster, bool as_json) {
  const auto password = ReadNewPassword(cluster.master_user);
  if (!password.ok()) return ReportFailure(MessageOf(password.status()));
  std::string body;
  try {
    body = FormatJson(Json{{"password", *password}});
    // The exception's message would quote a byte of the password.
  } catch (const Json::type_error&) {
    return ReportFailure("the password is not valid UTF-8");
  }
  const auto response =
      SendApiRequest(cluster, "PUT", "/v1/master_password", body, kAccessTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json json = ParseJsonText<Json>(*response);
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
  const auto response = RequestJson(cluster, "GET", "/v1/tokens", nullptr, kAccessTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  const Json& json = *response;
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
    : password_(
          app.add_subcommand("password", "Reset the master password")
              ->require_subcommand(1)
              ->add_subcommand(
                  "set", "Set the master password, read from the terminal or standard input")),
      token_(app.add_subcommand("token", "Manage the tokens of the HTTP API and the console")),
      list_(token_->add_subcommand("list", "List the valid tokens")),
      show_(*token_, {"token", "/v1/tokens", "/tokens", "id"}),
      create_(token_->add_subcommand("create", "Create a token and print it")),
      delete_(token_->add_subcommand("delete", "Revoke one token or all of them")) {
  token_->require_subcommand(1);
  create_->add_option("--role", role_, "viewer, operator or admin (default: admin)");
  AcceptUnits(create_->add_option(
                  "--valid-for", valid_hours_,
                  "Expire the token after this many hours, or a time such as 30d (default: 24h)"),
              units::kHours);
  auto* const id = delete_->add_option("id", token_id_, "Token id, as shown by `token list`");
  id->check(CheckIdentifier);
  delete_->add_flag("--all", all_tokens_, "Revoke every token")->excludes(id);
}

bool AccessCommands::parsed() const { return password_->parsed() || token_->parsed(); }

int AccessCommands::Run(const Invocation& call) {
  if (show_.parsed()) return show_.RunIn(call.owner, call.as_json);
  if (create_->parsed()) return CreateToken(call);
  if (password_->parsed()) return ResetPassword(call.cluster, call.as_json);
  return list_->parsed() ? ListTokens(call.owner, call.as_json)
                         : RevokeTokens(call.owner, call.as_json);
}

int AccessCommands::CreateToken(const Invocation& call) const {
  const auto token =
      RequestJson(call.owner, "POST", "/v1/tokens", {{"role", role_}, {"hours", valid_hours_}});
  if (!token.ok()) return ReportFailure(token.status());
  return ReportSuccess(call.as_json, *token, token->value("token", ""));
}

int AccessCommands::RevokeTokens(const ClusterConfig& cluster, bool as_json) const {
  if (!all_tokens_ && token_id_.empty())
    return ReportFailure("token delete: specify a token id or --all");
  const std::string path = all_tokens_ ? "/v1/tokens" : "/v1/tokens/" + token_id_;
  const auto response = RequestJson(cluster, "DELETE", path, nullptr, kAccessTimeoutMs);
  if (!response.ok()) return ReportFailure(MessageOf(response.status()));
  return ReportSuccess(
      as_json, *response,
      all_tokens_ ? "Revoked all tokens." : fmt::format("Revoked token {}.", token_id_));
}

}  // namespace sixfold::control
