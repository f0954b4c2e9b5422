#include "core/rds/secrets/secret_lookup.h"

#include <algorithm>

namespace sixfold::rds {
namespace {

constexpr size_t kMaxSecretIdentifierBytes = 2'048;

std::string ArnNameOfSecret(const Json& secret) {
  return secret.at("name").get<std::string>() + "-" + secret.at("id").get<std::string>();
}

std::optional<Json> SecretWithArn(const Call& call, const Arn& arn) {
  if (arn.service != "secretsmanager" || arn.type != "secret") return std::nullopt;
  auto complete = SecretNamed(call, arn.name.substr(0, arn.name.rfind('-')));
  if (complete && ArnNameOfSecret(*complete) == arn.name) return complete;
  return SecretNamed(call, arn.name);
}

}  // namespace

std::string SecretArn(const Account& account, const Json& secret) {
  return account.ArnOf("secret", ArnNameOfSecret(secret), "secretsmanager");
}

Json AllSecrets(const Call& call) {
  return call.control.Send(call.control.default_owner(), {.path = "/v1/secrets"}).at("secrets");
}

std::optional<Json> SecretNamed(const Call& call, const std::string& name) {
  if (name.empty() || name.size() > kMaxSecretIdentifierBytes) return std::nullopt;
  const Json response = call.control.Send(call.control.default_owner(),
                                          {.path = "/v1/secrets", .query = {{"name", name}}});
  for (const Json& secret : response.at("secrets"))
    if (secret.at("name") == name) return std::make_optional(secret);
  return std::nullopt;
}

Json FindSecret(const Call& call, const std::string& identifier) {
  const auto arn = call.account.ParseArn(identifier);
  const auto secret = arn ? SecretWithArn(call, *arn) : SecretNamed(call, identifier);
  if (!secret) throw AwsError(kSecretNotFound, "Secrets Manager can't find the specified secret.");
  return *secret;
}

Json ReadSecretValues(const Call& call, const std::string& identifier) {
  Json secret =
      SendSecretRequest(call, "GET", SecretPath(FindSecret(call, identifier)) + "/values");
  if (secret.at("deleted_us") != 0)
    throw AwsError(
        kInvalidSecretRequest,
        "You can't perform this operation on the secret because it was marked for deletion.");
  return secret;
}

const Json* FindSecretVersion(const Json& secret, const std::optional<std::string>& id,
                              const std::optional<std::string>& stage) {
  for (const Json& version : secret.at("versions")) {
    const auto stages = version.at("stages").get<std::vector<std::string>>();
    if ((!id || version.at("id") == *id) && (!stage || std::ranges::contains(stages, *stage)))
      return &version;
  }
  return nullptr;
}

Json SendSecretRequest(const Call& call, const std::string& method, const std::string& path,
                       Json body, ErrorCode conflict) {
  const ControlRequest request{.method = method,
                               .path = "/v1/secrets" + path,
                               .body = std::move(body),
                               .invalid = kInvalidSecretParameter,
                               .not_found = kSecretNotFound,
                               .conflict = conflict};
  return call.control.Send(call.control.default_owner(), request).at("secret");
}

std::string SecretPath(const Json& secret) { return "/" + secret.at("id").get<std::string>(); }

}  // namespace sixfold::rds
