// Distinguishes a data directory from its copies, so that a copy cannot change the backup of the
// original (docs/internals/formats/backup.md#owners).
//
// sixfoldd gives each data directory a random ID, and records it in control/identity together with
// the directory's place. A copy has the same ID in another place. A restart of the machine or of a
// container changes neither. A run-time cluster has the identity of the directory that contains it.
//
// The functions block, and are thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::topology {

/// Holds the facts about a data directory that copying its files or its disk does not preserve.
struct DirectoryPlace {
  std::string host_name;  // It is only shown in messages, because hosts can be renamed.
  std::string path;       // The path without symbolic links.
  uint64_t inode = 0;
  int64_t created_ns = 0;          // Unix time, or 0 if the file system does not record it.
  std::vector<uint64_t> machine;   // A hash of the machine ID, if that is known.
  std::vector<uint64_t> adapters;  // Hashes of the permanent addresses of the network adapters.

  /// Returns true unless a fact that is known for both places shows that they differ.
  bool Matches(const DirectoryPlace& other) const;

  std::string Encode() const;
  /// Returns DataLoss if `bytes` is not a result of Encode().
  static StatusOr<DirectoryPlace> Decode(std::string_view bytes);
};

struct DataDirIdentity {
  std::string id;
  std::string cluster_id;  // The cluster of the configuration file.
  DirectoryPlace origin;   // The place in which the ID was assigned.
  DirectoryPlace current;
};

/// Returns the identity of the cluster's data directory, or nullopt if it has no intact one.
StatusOr<std::optional<DataDirIdentity>> LoadDataDirIdentity(const ClusterConfig& cluster);

/// Gives the data directory a durable identity, unless it has one or is that of a run-time cluster.
Status AssignDataDirIdentity(const ClusterConfig& cluster);

/// Returns the data directory in the configuration file, which contains those of run-time clusters.
std::string DeploymentDataDir(const ClusterConfig& cluster);

}  // namespace sixfold::topology
