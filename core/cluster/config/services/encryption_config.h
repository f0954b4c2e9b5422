// Describes the section `encryption` of a cluster's configuration.
#pragma once

#include <string>

namespace sixfold {

/// Names the master key, which wraps the cluster's data keys. At most one of `key_file`, `kms_key`
/// and `vault_key` is set.
struct EncryptionConfig {
  std::string key_file;          // The absolute path of a file that holds the master key.
  std::string kms_key;           // The ID, alias or ARN of a key in AWS KMS.
  std::string vault_key;         // The name of a key in Vault's transit secrets engine.
  std::string vault_address;     // Empty means the environment variable VAULT_ADDR.
  std::string vault_token_file;  // Empty means the environment variable VAULT_TOKEN.
  std::string vault_mount = "transit";

  bool enabled() const { return !key_file.empty() || !kms_key.empty() || !vault_key.empty(); }
  bool operator==(const EncryptionConfig&) const = default;
};

}  // namespace sixfold
