#include "cmd/sixfoldctl/access/key_commands.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "cmd/sixfoldctl/command/table.h"
#include "core/base/utc_time.h"

namespace sixfold::control {
namespace {

/// Spells out the members whose values are not meant for people.
Json ReadableKey(Json key) {
  if (key.at("db_users").empty())
    key["db_users"] =
        key.at("db_users").is_null() && key.at("role") == "admin" ? "(any)" : "(none)";
  const int64_t created_us = key.at("created_us");
  key.erase("created_us");
  key["created"] = created_us == 0 ? Json() : Json(FormatUtcTime(created_us));
  return key;
}

void PrintKeys(const Json& keys) {
  Json readable = Json::array();
  for (const Json& key : keys) readable.push_back(ReadableKey(key));
  PrintList(readable, {{"ACCESS KEY", "access_key"},
                       {"ROLE", "role"},
                       {"DB USERS", "db_users"},
                       {"SOURCE", "source"},
                       {"STATE", "state"},
                       {"CREATED", "created"}});
}

}  // namespace

KeyCommands::KeyCommands(CLI::App& app)
    : key_(app.add_subcommand("key", "Manage the access keys of the AWS APIs and IAM tokens")),
      list_(key_->add_subcommand("list", "List the access keys")),
      show_(key_->add_subcommand("show", "Show an access key, without its secret")),
      create_(key_->add_subcommand("create", "Create an access key and print its secret")),
      delete_(key_->add_subcommand("delete", "Revoke an access key and its IAM tokens")) {
  key_->require_subcommand(1);
  for (CLI::App* const command : {show_, delete_})
    command->add_option("id", id_, "Access key ID, as shown by `key list`")->required();
  create_->add_option("--role", role_, "viewer, operator or admin (default: viewer)");
  auto* const users = create_->add_option(
      "--db-user", db_users_, "Database user that the key can log in as; may be repeated");
  create_->add_flag("--no-db-users", no_db_users_, "Let an admin key log in as no database user")
      ->excludes(users);
}

int KeyCommands::Run(const Invocation& call) {
  if (create_->parsed()) return Create(call);
  const auto response =
      RequestJson(call.cluster, delete_->parsed() ? "DELETE" : "GET",
                  list_->parsed() ? "/v1/keys" : "/v1/keys/" + PercentEncode(id_));
  if (!response.ok()) return ReportFailure(response.status());
  if (call.as_json || delete_->parsed())
    return ReportSuccess(call.as_json, *response,
                         fmt::format("Revoked access key {}. Open sessions continue.", id_));
  if (list_->parsed()) PrintKeys(response->at("keys"));
  if (show_->parsed()) PrintFields(ReadableKey(response->at("key")));
  return 0;
}

int KeyCommands::Create(const Invocation& call) const {
  Json body{{"role", role_}};
  if (no_db_users_ || !db_users_.empty()) body["db_users"] = db_users_;
  const auto response = RequestJson(call.cluster, "POST", "/v1/keys", body);
  if (!response.ok()) return ReportFailure(response.status());
  const Json& key = response->at("key");
  return ReportSuccess(call.as_json, *response,
                       fmt::format("# Store the secret now. It is not shown again.\n"
                                   "export AWS_ACCESS_KEY_ID={}\nexport AWS_SECRET_ACCESS_KEY={}",
                                   Cell(key, "access_key"), Cell(key, "secret_key")));
}

}  // namespace sixfold::control
