#include "core/rds/secrets/managed_secret.h"

#include "core/aws/signature/credential_text.h"
#include "core/base/json_text.h"
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/rds/secrets/secret_lookup.h"

namespace sixfold::rds {
namespace {

constexpr size_t kRandomPasswordCharacters = 28;

std::optional<Json> SecretWithArn(const Call& call, const Json& arn) {
  if (arn.is_null()) return std::nullopt;
  // The region and the account in the ARN may have changed.
  const std::string text = arn, name = text.substr(text.rfind(':') + 1);
  return SecretNamed(call, name.substr(0, name.rfind('-')));
}

}  // namespace

// The suffix supplies one character of every class that validate_password can require.
std::string GeneratePassword() {
  return signature::RandomAlphanumeric(kRandomPasswordCharacters) + "_Aa1";
}

std::string PutMasterUserSecret(const Call& call, const Json& arn, const std::string& cluster,
                                const std::string& user, const std::string& password) {
  Json body{{"secret_string", FormatJson(Json{{"username", user}, {"password", password}})}};
  if (const auto existing = SecretWithArn(call, arn))
    return SecretArn(call.account, SendSecretRequest(call, "PUT", SecretPath(*existing), body));
  SystemRandom random;
  body["name"] = "rds!cluster-" + Uuid::Generate(random).ToString();
  body["managed_by"] = "rds";
  body["description"] = "The master user of the DB cluster " + cluster;
  return SecretArn(call.account, SendSecretRequest(call, "POST", "", body));
}

void DeleteMasterUserSecret(const Call& call, const Json& arn) {
  if (const auto secret = SecretWithArn(call, arn))
    SendSecretRequest(call, "DELETE", SecretPath(*secret), {{"recovery_days", 0}});
}

}  // namespace sixfold::rds
