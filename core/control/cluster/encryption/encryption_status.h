// Describes the encryption of a cluster on this host, for the API and the metrics.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/json_struct.h"

namespace sixfold::control {

struct EncryptionStatus {
  bool enabled = false;
  std::string data_key_id;
  /// True if the directories use the data key of the file-defined cluster. The next three members
  /// are then not set.
  bool uses_owner_key = false;
  std::string master_key_id;  // The master key that wraps the data key.
  int64_t wrapped_us = 0;     // The Unix time of the last rotation, or of the key's creation.
  uint64_t key_copies = 0;    // The number of current copies of the wrapped key.
  std::string problem;        // The reason why a directory or a copy of the key is not in order.
  std::vector<std::string> warnings;
};
JSON_STRUCT(EncryptionStatus) {
  JSON_REQUIRED(enabled);
  if (!value.enabled) return;
  JSON_REQUIRED(data_key_id, uses_owner_key, master_key_id, wrapped_us, key_copies, problem,
                warnings);
}

}  // namespace sixfold::control
