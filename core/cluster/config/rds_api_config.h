// Describes the top-level section `rds_api` of the configuration file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/cluster/config/endpoints/listen_address.h"

namespace sixfold {

/// Describes a key that signs requests to the AWS-compatible APIs and IAM authentication tokens.
struct AccessKey {
  std::string access_key;
  std::string secret_key;
  std::string role;  // One of viewer, operator and admin.
  /// The database users that the key can log in as. Without a list, an admin key can log in as any
  /// IAM user, and other keys as none.
  std::optional<std::vector<std::string>> db_users;

  bool operator==(const AccessKey&) const = default;
};

/// Describes the server of the RDS API and the other AWS-compatible APIs.
struct RdsApiConfig {
  ListenAddress listen;
  std::vector<AccessKey> credentials;
  /// The PEM files of the server's certificate and key. Both are empty if TLS is not used, which is
  /// allowed only on a loopback address.
  std::string tls_cert;
  std::string tls_key;
  /// The region that requests must be signed for. If it is empty, any region is accepted.
  std::string region;
  std::string account_id = "000000000000";  // Appears in ARNs.

  bool operator==(const RdsApiConfig&) const = default;
};

}  // namespace sixfold
