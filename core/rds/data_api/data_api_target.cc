#include "core/rds/data_api/data_api_target.h"

#include <algorithm>

#include "core/aws/signature/iam_token.h"
#include "core/base/json_text.h"
#include "core/cluster/topology/access_files.h"
#include "core/cluster/topology/listeners.h"
#include "core/rds/action/cluster_lookup.h"
#include "core/rds/data_api/data_api_errors.h"
#include "core/rds/secrets/secret_lookup.h"

namespace sixfold::rds {
namespace {

constexpr size_t kMaxDatabaseNameBytes = 64 * 3;

std::string ClusterOfRequest(const Call& call) {
  const std::string text = call.parameters.RequiredText("resourceArn");
  const auto arn = call.account.ParseArn(text);
  if (!arn || arn->service != "rds" || arn->type != "cluster")
    throw AwsError(kBadRequest, "The parameter resourceArn must have the form {}.",
                   call.account.ArnOf("cluster", "<identifier>"));
  return arn->name;
}

std::string RunDirOfCluster(const Call& call, const std::string& cluster) {
  try {
    return call.control.RunDir(FindCluster(call.control, call.account, cluster).at("id"));
  } catch (const AwsError& error) {
    if (error.code().name != kClusterNotFound.name) throw;
    throw AwsError(kBadRequest, "{}", error.what());
  }
}

/// Returns the secret with its values. They are read whatever the role of the key, because they are
/// used only to log in, and only if the key's db_users allows that.
Json SecretOfRequest(const Call& call) {
  const ControlClient control = call.control.WithRole(ApiRole::kAdmin);
  const Call as_admin{call.parameters, call.key,   call.account, call.config,
                      control,         call.locks, call.clock};
  try {
    return ReadSecretValues(as_admin, call.parameters.RequiredText("secretArn"));
  } catch (const AwsError& error) {
    if (error.code().name != kSecretNotFound.name &&
        error.code().name != kInvalidSecretRequest.name)
      throw;
    throw AwsError(kSecretsError, "{}", error.what());
  }
}

/// The client library would end a text at its first NUL.
bool IsLoginText(const Json& value) {
  return value.is_string() && value.get_ref<const std::string&>().find('\0') == std::string::npos;
}

DatabaseLogin LoginOfSecret(const Json& secret) {
  const Json* const version = FindSecretVersion(secret, std::nullopt, kCurrentStage);
  Json value =
      TryParseJsonText<Json>(version ? version->value("secret_string", "") : "",
                             [](int depth, Json::parse_event_t, Json&) { return depth <= 1; });
  if (!value.is_object() || !IsLoginText(value["username"]) || !IsLoginText(value["password"]))
    throw AwsError(kInvalidSecret,
                   "The secret must be a JSON object with the strings \"username\" and "
                   "\"password\".");
  return {.user = value["username"], .password = value["password"]};
}

}  // namespace

DataApiTarget ResolveDataApiTarget(const Call& call) {
  const std::string cluster = ClusterOfRequest(call);
  const std::string run_dir = RunDirOfCluster(call, cluster);
  const Json secret = SecretOfRequest(call);
  DatabaseLogin login = LoginOfSecret(secret);
  if (!signature::MayLogInAs(call.key, login.user))
    throw AwsError(kAccessDenied,
                   "The access key {} may not log in as the user of this secret. Use a key whose "
                   "db_users lists that user, or an admin key without db_users.",
                   call.key.access_key);
  login.database = call.parameters.Text("database").value_or("");
  if (login.database.size() > kMaxDatabaseNameBytes || !IsLoginText(login.database))
    throw AwsError(kBadRequest, "The parameter database is not a valid database name.");
  if (!call.parameters.Text("schema").value_or("").empty())
    throw AwsError(kBadRequest, "The parameter schema is not supported. Use database instead.");

  const ClusterConfig paths{.data_dir = run_dir.substr(0, run_dir.rfind('/'))};
  login.socket = topology::InternalEndpoint(paths).listen.unix_path;
  login.tls = std::ranges::any_of(call.config.clusters, &ClusterConfig::is_multi_host);
  const auto access = topology::ReadClusterAccess(topology::ClusterAccessFile(run_dir));
  if (!access.ok()) throw AwsError(kInvalidResourceState, "The DB cluster is not running.");
  // The user is part of the identity, because a new version of the secret may name another one.
  std::string identity =
      fmt::format("{} {} {}", run_dir, SecretArn(call.account, secret), login.user);
  return {std::move(identity), std::move(login), access->data_api};
}

}  // namespace sixfold::rds
