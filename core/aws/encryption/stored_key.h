// Defines the file that holds a cluster's wrapped data key
// (docs/internals/formats/encryption-keys.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/aws/encryption/master_key.h"

namespace sixfold::encryption {

struct StoredKey {
  uint64_t generation = 0;  // It starts at 1, and each rotation increments it.
  std::string key_id;       // The kernel's ID of the data key.
  int64_t wrapped_us = 0;   // Unix time.
  WrappedKey wrapped;

  std::string Encode() const;
  /// Fails with DataLoss if the text is corrupt, and with FailedPrecondition for a newer version.
  static StatusOr<StoredKey> Decode(std::string_view text);
  /// Reads and decodes a file. Fails with NotFound if it does not exist.
  static StatusOr<StoredKey> Load(const std::string& path);

  bool operator==(const StoredKey&) const = default;
};

}  // namespace sixfold::encryption
