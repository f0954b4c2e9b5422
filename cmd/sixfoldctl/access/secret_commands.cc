#include "cmd/sixfoldctl/access/secret_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/password_prompt.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"

namespace sixfold::control {
namespace {

/// Returns the path of the secret with this name, or an empty string if there is none.
StatusOr<std::string> PathOfSecret(const ClusterConfig& cluster, const std::string& name) {
  ASSIGN_OR_RETURN(const Json response,
                   RequestJson(cluster, "GET", "/v1/secrets?name=" + PercentEncode(name)));
  for (const Json& secret : response.at("secrets"))
    if (secret.at("name") == name) return "/v1/secrets/" + Cell(secret, "id");
  return std::string();
}

/// Replaces each time in microseconds with text.
Json WithReadableTimes(const Json& object) {
  Json readable = Json::object();
  for (const auto& [name, value] : object.items()) {
    if (!name.ends_with("_us")) {
      readable[name] = value;
    } else if (value != 0) {
      readable[name.substr(0, name.rfind('_'))] = FormatUtcTime(value.get<int64_t>());
    }
  }
  return readable;
}

}  // namespace

SecretCommands::SecretCommands(CLI::App& app)
    : secret_(app.add_subcommand("secret", "Manage the secrets with which the Data API logs in")),
      list_(secret_->add_subcommand("list", "List the secrets")),
      show_(secret_->add_subcommand("show", "Show a secret and its versions")),
      set_(secret_->add_subcommand(
          "set", "Store a user name and a password, read from the terminal or standard input")),
      delete_(secret_->add_subcommand("delete", "Delete a secret after 30 days")) {
  secret_->require_subcommand(1);
  for (CLI::App* const command : {show_, set_, delete_})
    command->add_option("name", name_, "Name of the secret")->required();
  show_->add_flag("--values", with_values_, "Also show the values");
  set_->add_option("--user", user_, "Name of the database user")->required();
  delete_->add_flag("--force", force_, "Delete it now, without a recovery period");
}

int SecretCommands::Run(const Invocation& call) {
  if (list_->parsed()) return List(call);
  const auto path = PathOfSecret(call.cluster, name_);
  if (!path.ok()) return ReportFailure(path.status());
  if (set_->parsed()) return Set(call, *path);
  if (path->empty())
    return ReportFailure(
        fmt::format("there is no secret {}; `sixfoldctl secret list` shows the secrets", name_));
  return show_->parsed() ? Show(call, *path) : Delete(call, *path);
}

int SecretCommands::List(const Invocation& call) const {
  const auto response = RequestJson(call.cluster, "GET", "/v1/secrets");
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json) return ReportSuccess(call.as_json, *response, "");
  Json secrets = Json::array();
  for (const Json& secret : response->at("secrets")) secrets.push_back(WithReadableTimes(secret));
  PrintList(secrets, {{"NAME", "name"},
                      {"ID", "id"},
                      {"CHANGED", "changed"},
                      {"DELETION", "purge"},
                      {"DESCRIPTION", "description"}});
  return 0;
}

int SecretCommands::Show(const Invocation& call, const std::string& path) const {
  const auto response = RequestJson(call.cluster, "GET", with_values_ ? path + "/values" : path);
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json) return ReportSuccess(call.as_json, *response, "");
  Json secret = WithReadableTimes(response->at("secret"));
  Json versions = Json::object();
  for (const Json& version : secret.at("versions")) {
    Json& entry = versions[Cell(version, "id")] = WithReadableTimes(version);
    entry.erase("id");
  }
  secret["versions"] = std::move(versions);
  PrintFields(secret);
  return 0;
}

int SecretCommands::Set(const Invocation& call, const std::string& path) const {
  const auto password = ReadNewPassword(user_);
  if (!password.ok()) return ReportFailure(password.status());
  Json body;
  try {
    body["secret_string"] = FormatJson(Json{{"username", user_}, {"password", *password}});
  } catch (const Json::type_error&) {  // Its message would quote a byte of the password.
    return ReportFailure("the user name or the password is not valid UTF-8");
  }
  if (path.empty()) body["name"] = name_;
  const auto response = path.empty() ? RequestJson(call.cluster, "POST", "/v1/secrets", body)
                                     : RequestJson(call.cluster, "PUT", path, body);
  if (!response.ok()) return ReportFailure(response.status());
  return ReportSuccess(call.as_json, *response, fmt::format("Stored secret {}.", name_));
}

int SecretCommands::Delete(const Invocation& call, const std::string& path) const {
  const auto response =
      RequestJson(call.cluster, "DELETE", path, force_ ? Json{{"recovery_days", 0}} : Json());
  if (!response.ok()) return ReportFailure(response.status());
  const std::string purge = Cell(WithReadableTimes(response->at("secret")), "purge");
  return ReportSuccess(
      call.as_json, *response,
      force_ ? fmt::format("Deleted secret {}.", name_)
             : fmt::format("Secret {} can no longer be used, and is deleted at {}.", name_, purge));
}

}  // namespace sixfold::control
