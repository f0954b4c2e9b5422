// Implements the actions of Secrets Manager that create, change and delete secrets.
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/rds/secrets/secret_actions.h"
#include "core/rds/secrets/secret_lookup.h"

namespace sixfold::rds {
namespace {

Json SecretIdentity(const Call& call, const Json& secret) {
  return {{"ARN", SecretArn(call.account, secret)}, {"Name", secret.at("name")}};
}

/// Returns the secret that the request names, unless RDS manages it.
Json ChangeableSecret(const Call& call) {
  Json secret = FindSecret(call, call.parameters.RequiredText("SecretId"));
  if (secret.at("managed_by") != "")
    throw AwsError(kInvalidSecretRequest,
                   "RDS manages this secret. Modify or delete its DB cluster instead.");
  return secret;
}

Json TagsOfSecretRequest(const Call& call) {
  Json tags = Json::object();
  for (const Parameters& tag : call.parameters.StructureList("Tags"))
    tags[tag.RequiredText("Key")] = tag.Text("Value").value_or("");
  return tags;
}

/// Translates the description and the new version of a request to a body for the native API.
Json SecretContents(const Parameters& parameters) {
  const std::string kms_key = parameters.Text("KmsKeyId").value_or("");
  if (!kms_key.empty() && kms_key != "alias/aws/secretsmanager")
    throw AwsError(kInvalidSecretParameter,
                   "Sixfold does not encrypt secrets with KMS keys. Remove KmsKeyId.");
  Json body = Json::object();
  if (const auto text = parameters.Text("Description")) body["description"] = *text;
  if (const auto text = parameters.Text("SecretString")) body["secret_string"] = *text;
  if (const auto base64 = parameters.Text("SecretBinary")) body["secret_binary"] = *base64;
  if (!body.contains("secret_string") && !body.contains("secret_binary")) return body;
  SystemRandom random;
  body["version_id"] =
      parameters.Text("ClientRequestToken").value_or(Uuid::Generate(random).ToString());
  if (parameters.Has("VersionStages")) body["stages"] = parameters.TextList("VersionStages");
  return body;
}

Json CreateSecret(const Call& call) {
  const std::string name = call.parameters.RequiredText("Name");
  Json body = SecretContents(call.parameters);
  body["name"] = name;
  body["tags"] = TagsOfSecretRequest(call);
  const auto lock = call.locks.Lock("secret", name);
  const auto existing = SecretNamed(call, name);
  const bool in_use = existing && existing->at("deleted_us") == 0;
  Json result = SecretIdentity(
      call,
      SendSecretRequest(call, "POST", "", body, in_use ? kSecretExists : kInvalidSecretRequest));
  result["VersionId"] = body.value("version_id", Json());
  return result;
}

/// Changes the secret that the request names, and returns its new state.
Json ModifySecretOfRequest(const Call& call, const Json& body) {
  const Json secret = ChangeableSecret(call);
  const bool version_exists =
      secret.at("deleted_us") == 0 &&
      FindSecretVersion(secret, body.value("version_id", ""), std::nullopt) != nullptr;
  return SendSecretRequest(call, "PUT", SecretPath(secret), body,
                           version_exists ? kSecretExists : kInvalidSecretRequest);
}

Json UpdateSecret(const Call& call) {
  const Json body = SecretContents(call.parameters);
  Json result = SecretIdentity(call, ModifySecretOfRequest(call, body));
  result["VersionId"] = body.value("version_id", Json());
  return result;
}

Json PutSecretValue(const Call& call) {
  const Json body = SecretContents(call.parameters);
  if (!body.contains("version_id"))
    throw AwsError(kInvalidSecretRequest, "You must provide either SecretString or SecretBinary.");
  const Json secret = ModifySecretOfRequest(call, body);
  Json result = SecretIdentity(call, secret);
  result["VersionId"] = body.at("version_id");
  if (const Json* version = FindSecretVersion(secret, body.value("version_id", ""), std::nullopt))
    result["VersionStages"] = version->at("stages");
  return result;
}

Json UpdateSecretVersionStage(const Call& call) {
  const Json move{{"stage", call.parameters.RequiredText("VersionStage")},
                  {"from", call.parameters.Text("RemoveFromVersionId").value_or("")},
                  {"to", call.parameters.Text("MoveToVersionId").value_or("")}};
  return SecretIdentity(call, ModifySecretOfRequest(call, {{"move_stage", move}}));
}

Json TagSecret(const Call& call) {
  ModifySecretOfRequest(call, {{"tags", TagsOfSecretRequest(call)}});
  return nullptr;
}

Json UntagSecret(const Call& call) {
  Json tags = Json::object();
  for (const std::string& key : call.parameters.TextList("TagKeys")) tags[key] = nullptr;
  ModifySecretOfRequest(call, {{"tags", tags}});
  return nullptr;
}

Json DeleteSecret(const Call& call) {
  Json body = Json::object();
  if (const auto days = call.parameters.Integer("RecoveryWindowInDays", 1, INT32_MAX))
    body["recovery_days"] = *days;
  if (call.parameters.Bool("ForceDeleteWithoutRecovery").value_or(false)) {
    if (!body.empty())
      throw AwsError(kInvalidSecretParameter,
                     "You can't use ForceDeleteWithoutRecovery with RecoveryWindowInDays.");
    body["recovery_days"] = 0;
  }
  const Json secret = SendSecretRequest(call, "DELETE", SecretPath(ChangeableSecret(call)), body);
  Json result = SecretIdentity(call, secret);
  result["DeletionDate"] = Timestamp(secret.at("purge_us"));
  return result;
}

Json RestoreSecret(const Call& call) {
  const std::string path = SecretPath(ChangeableSecret(call)) + "/restore";
  return SecretIdentity(call, SendSecretRequest(call, "POST", path));
}

}  // namespace

void AddSecretChangeActions(ActionTable& table) {
  constexpr ApiRole kAdmin = ApiRole::kAdmin;
  table.Add(Service::kSecretsManager,
            {{"CreateSecret",
              kAdmin,
              // There are no replicas, so ForceOverwriteReplicaSecret has nothing to overwrite.
              {"Name", "ClientRequestToken", "Description", "KmsKeyId", "SecretBinary",
               "SecretString", "Tags", "ForceOverwriteReplicaSecret"},
              CreateSecret},
             {"DeleteSecret",
              kAdmin,
              {"SecretId", "RecoveryWindowInDays", "ForceDeleteWithoutRecovery"},
              DeleteSecret},
             {"PutSecretValue",
              kAdmin,
              {"SecretId", "ClientRequestToken", "SecretBinary", "SecretString", "VersionStages"},
              PutSecretValue},
             {"RestoreSecret", kAdmin, {"SecretId"}, RestoreSecret},
             {"TagResource", kAdmin, {"SecretId", "Tags"}, TagSecret},
             {"UntagResource", kAdmin, {"SecretId", "TagKeys"}, UntagSecret},
             {"UpdateSecret",
              kAdmin,
              {"SecretId", "ClientRequestToken", "Description", "KmsKeyId", "SecretBinary",
               "SecretString"},
              UpdateSecret},
             {"UpdateSecretVersionStage",
              kAdmin,
              {"SecretId", "VersionStage", "RemoveFromVersionId", "MoveToVersionId"},
              UpdateSecretVersionStage}});
}

}  // namespace sixfold::rds
