// MasterPasswordChange sets the master password of a cluster, which is either given in the request
// or generated and kept in a secret of Secrets Manager (`ManageMasterUserPassword`).
//
// The secret and the cluster cannot be changed atomically. A new secret is stored before the
// cluster changes and is deleted if the change is refused. An existing secret is updated or deleted
// only after the cluster has changed.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/rds/action/action.h"
#include "core/rds/clusters/db_cluster.h"

namespace sixfold::rds {

/// Returns the ARN of the secret that holds the cluster's master password, or null.
Json MasterUserSecretArn(const DbCluster& cluster);

class MasterPasswordChange {
 public:
  /// Sends the member `config` of a native request that creates or modifies the cluster.
  using Sender = std::function<void(const Json& config)>;

  /// Validates the parameters and changes nothing. `secret_arn` is that of the present secret, or
  /// null.
  MasterPasswordChange(const Call& call, std::string cluster_id, std::string user, Json secret_arn);

  bool sets_password() const { return password_.has_value(); }
  /// Adds the password to `config`, sends that, and brings the secret up to date.
  void Apply(Json config, const Sender& send) const;

 private:
  void ApplyWithNewSecret(Json config, const Sender& send) const;

  const Call& call_;
  const std::string cluster_id_;
  const std::string user_;
  const Json secret_arn_;
  const bool has_secret_ = !secret_arn_.is_null();
  const bool wants_secret_;
  std::optional<std::string> password_;
};

}  // namespace sixfold::rds
