// Describes the encryption of a cluster on this host, for the API and the metrics.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace sixfold::control {

class MetricsText;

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

/// Returns the schema Encryption of docs/openapi.yaml.
std::string EncryptionJson(const EncryptionStatus& status);
void AddEncryptionMetrics(const EncryptionStatus& status, MetricsText* text);

}  // namespace sixfold::control
