// Finds and changes secrets through the native API. A secret is represented by the object `Secret`
// of docs/openapi.yaml. The functions throw AwsError with the codes of Secrets Manager.
#pragma once

#include <optional>
#include <string>

#include "core/rds/action/action.h"

namespace sixfold::rds {

inline constexpr ErrorCode kInvalidSecretParameter{"InvalidParameterException"};
inline constexpr ErrorCode kInvalidSecretRequest{"InvalidRequestException"};
inline constexpr ErrorCode kSecretExists{"ResourceExistsException"};
inline constexpr ErrorCode kSecretNotFound{"ResourceNotFoundException"};

inline constexpr char kCurrentStage[] = "AWSCURRENT";

std::string SecretArn(const Account& account, const Json& secret);

/// Returns all secrets without their values, in the order of their names.
Json AllSecrets(const Call& call);
/// Returns the secret with this name, without its values.
std::optional<Json> SecretNamed(const Call& call, const std::string& name);
/// Returns a secret without its values. `identifier` is its name, its ARN, or its ARN without the
/// last seven characters. Throws kSecretNotFound.
Json FindSecret(const Call& call, const std::string& identifier);
/// Works like FindSecret(), but includes the values. The caller must check the role of the key.
/// Throws kInvalidSecretRequest if the secret is scheduled for deletion.
Json ReadSecretValues(const Call& call, const std::string& identifier);

/// Returns the version that has the given ID and stage, as far as they are given, or null.
const Json* FindSecretVersion(const Json& secret, const std::optional<std::string>& id,
                              const std::optional<std::string>& stage);

/// Sends a request for /v1/secrets`path`, and returns the secret of the response.
Json SendSecretRequest(const Call& call, const std::string& method, const std::string& path,
                       Json body = nullptr, ErrorCode conflict = kInvalidSecretRequest);
/// Returns the `path` of a secret for SendSecretRequest().
std::string SecretPath(const Json& secret);

}  // namespace sixfold::rds
