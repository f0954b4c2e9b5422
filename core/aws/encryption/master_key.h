// Defines the interface to a master key, which wraps data keys (envelope encryption). The master
// key is in a key file, in AWS KMS or in Vault, and never on the disks that it protects.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/cluster/config/services/aws_config.h"
#include "core/cluster/config/services/encryption_config.h"

namespace sixfold::encryption {

/// Holds a data key in a form that can be stored next to the data.
struct WrappedKey {
  /// Identifies the master key: "file:<fingerprint>", "kms:<ARN>" or "vault:<name>".
  std::string master_key_id;
  std::string ciphertext;  // It consists of printable ASCII characters.

  bool operator==(const WrappedKey&) const = default;
};

/// All functions may block for as long as a call to the key service takes. They fail with
/// Unavailable if the service does not answer, and with FailedPrecondition if the master key is
/// missing, disabled or wrong. They never fail with DataLoss, which would start a repair.
class MasterKey {
 public:
  virtual ~MasterKey() = default;

  /// Encrypts `data_key`. `purpose`, such as "backup", is authenticated but not stored.
  virtual StatusOr<WrappedKey> Wrap(std::string_view data_key, std::string_view purpose) = 0;

  /// Returns the data key that Wrap() encrypted for the same purpose. It also accepts earlier
  /// versions of the master key, and other keys of the same service that the credentials permit.
  virtual StatusOr<std::string> Unwrap(const WrappedKey& wrapped, std::string_view purpose) = 0;
};

/// Returns the master key that `config` names. Requires `config.enabled()`.
StatusOr<std::unique_ptr<MasterKey>> OpenMasterKey(const EncryptionConfig& config,
                                                   const AwsConfig& aws);

}  // namespace sixfold::encryption
