// Defines the two files in which sixfoldd publishes who may access a cluster. Both are JSON
// objects, are readable only by their owner, and are replaced atomically. Readers read them for
// every login or request, so a change takes effect at once. The keys also have a LiveFile, so that
// a hung disk does not delay a revocation.
//
//   run/access-keys.json   The valid access keys. Only the first cluster of the configuration file
//                          has this file, and it applies to all clusters.
//   run/access.json        The settings of one cluster.
#pragma once

#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::topology {

struct ValidAccessKeys {
  std::string region;  // The region that signatures must name; empty if any is accepted.
  std::vector<AccessKey> keys;

  bool operator==(const ValidAccessKeys&) const = default;
};

struct ClusterAccess {
  bool iam_authentication = false;
  bool data_api = false;
  std::string keys_file;  // The path of access-keys.json.
  /// The "<host>:<port>" names, in lower case, for which IAM authentication tokens are accepted.
  std::vector<std::string> addresses;
  bool local_write_forwarding = false;
  bool global_write_forwarding = false;
  bool side_effects = true;

  bool operator==(const ClusterAccess&) const = default;
};

std::string AccessKeysFile(const ClusterConfig& first_cluster);
std::string ClusterAccessFile(const std::string& run_dir);

std::string EncodeAccessKeys(const ValidAccessKeys& keys);
Status WriteClusterAccess(const std::string& path, const ClusterAccess& access);

/// These functions return NotFound if the file cannot be read, and DataLoss if it is malformed.
StatusOr<ValidAccessKeys> ReadAccessKeys(const std::string& path);
StatusOr<ClusterAccess> ReadClusterAccess(const std::string& path);

}  // namespace sixfold::topology
