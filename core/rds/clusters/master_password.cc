#include "core/rds/clusters/master_password.h"

#include <absl/strings/ascii.h>

#include <algorithm>

#include "core/rds/clusters/stored_parameters.h"
#include "core/rds/secrets/managed_secret.h"

namespace sixfold::rds {
namespace {

constexpr char kMasterSecretAnnotation[] = "MasterUserSecretArn";

void CheckMasterPassword(const std::string& password) {
  constexpr size_t kMinBytes = 8, kMaxBytes = 41;
  const auto belongs = [](char c) {
    return absl::ascii_isprint(c) && c != '/' && c != '"' && c != '@';
  };
  if (password.size() < kMinBytes || password.size() > kMaxBytes ||
      !std::ranges::all_of(password, belongs))
    throw AwsError(
        kInvalidParameterValue,
        "The parameter MasterUserPassword is not a valid password. It must have {} to {} "
        "printable ASCII characters other than '/', '\"' and '@'.",
        kMinBytes, kMaxBytes);
}

}  // namespace

Json MasterUserSecretArn(const DbCluster& cluster) {
  return StoredParameters(cluster.config()).Text(kMasterSecretAnnotation);
}

MasterPasswordChange::MasterPasswordChange(const Call& call, std::string cluster_id,
                                           std::string user, Json secret_arn)
    : call_(call),
      cluster_id_(std::move(cluster_id)),
      user_(std::move(user)),
      secret_arn_(std::move(secret_arn)),
      wants_secret_(call.parameters.Bool("ManageMasterUserPassword").value_or(has_secret_)),
      password_(call.parameters.Text("MasterUserPassword")) {
  const bool rotates = call.parameters.Bool("RotateMasterUserPassword").value_or(false);
  if (password_) CheckMasterPassword(*password_);
  if (wants_secret_ && password_)
    throw AwsError(kInvalidParameterCombination,
                   "MasterUserPassword cannot be specified while ManageMasterUserPassword is on.");
  if (rotates && !wants_secret_)
    throw AwsError(kInvalidParameterCombination,
                   "RotateMasterUserPassword requires ManageMasterUserPassword.");
  if (has_secret_ && !wants_secret_ && !password_)
    throw AwsError(kInvalidParameterCombination,
                   "Specify MasterUserPassword to turn ManageMasterUserPassword off.");
  if (wants_secret_ && (rotates || !has_secret_)) password_ = GeneratePassword();
}

void MasterPasswordChange::Apply(Json config, const Sender& send) const {
  if (!password_) return send(config);
  config["master_password"] = *password_;
  if (wants_secret_ && !has_secret_) return ApplyWithNewSecret(std::move(config), send);
  const bool drops_secret = has_secret_ && !wants_secret_;
  if (drops_secret) config["annotations"][kMasterSecretAnnotation] = nullptr;
  send(config);
  if (drops_secret) DeleteMasterUserSecret(call_, secret_arn_);
  if (wants_secret_) PutMasterUserSecret(call_, secret_arn_, cluster_id_, user_, *password_);
}

void MasterPasswordChange::ApplyWithNewSecret(Json config, const Sender& send) const {
  config["annotations"][kMasterSecretAnnotation] =
      PutMasterUserSecret(call_, secret_arn_, cluster_id_, user_, *password_);
  try {
    send(config);
  } catch (const AwsError& error) {
    // After a timeout or a server error, the cluster may have the new password.
    if (error.code().http_status < kInternalFailure.http_status)
      DeleteMasterUserSecret(call_, config["annotations"][kMasterSecretAnnotation]);
    throw;
  }
}

}  // namespace sixfold::rds
