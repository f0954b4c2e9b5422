#include "core/rds/secrets/managed_secret.h"

#include "core/aws/signature/credential_text.h"
#include "core/base/json_text.h"
#include "core/rds/secrets/secret_lookup.h"

namespace sixfold::rds {
namespace {

constexpr size_t kRandomPasswordCharacters = 28;

std::string MasterUserSecretName(const std::string& cluster) { return "rds!cluster-" + cluster; }

}  // namespace

// The suffix supplies one character of every class that validate_password can require.
std::string GeneratePassword() {
  return signature::RandomAlphanumeric(kRandomPasswordCharacters) + "_Aa1";
}

std::string PutMasterUserSecret(const Call& call, const std::string& cluster,
                                const std::string& user, const std::string& password) {
  Json body{{"secret_string", FormatJson(Json{{"username", user}, {"password", password}})}};
  const std::string name = MasterUserSecretName(cluster);
  if (const auto existing = SecretNamed(call, name))
    return SecretArn(call.account, SendSecretRequest(call, "PUT", SecretPath(*existing), body));
  body["name"] = name;
  body["managed_by"] = "rds";
  body["description"] = "The master user of the DB cluster " + cluster;
  return SecretArn(call.account, SendSecretRequest(call, "POST", "", body));
}

void DeleteMasterUserSecret(const Call& call, const std::string& cluster) {
  if (const auto secret = SecretNamed(call, MasterUserSecretName(cluster)))
    SendSecretRequest(call, "DELETE", SecretPath(*secret), {{"recovery_days", 0}});
}

}  // namespace sixfold::rds
