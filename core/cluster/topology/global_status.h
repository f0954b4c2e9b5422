// Defines <data_dir>/run/global.json, in which sixfoldd describes the global cluster that a cluster
// belongs to. The file exists only while the cluster is a member. It is replaced atomically, about
// once a second, so a reader opens it again whenever it needs current values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

namespace sixfold::topology {

struct GlobalInstanceStatus {
  std::string id;
  bool writer = false;       // True for the instance that writes the cluster's volume.
  uint64_t durable_lsn = 0;  // This and the next LSN are those of the primary's volume.
  uint64_t applied_lsn = 0;
  uint64_t replica_lag_us = 0;  // The lag behind its own cluster's volume.
};

struct GlobalMemberStatus {
  std::string region;
  std::string cluster;
  bool primary = false;
  std::string state;        // See docs/how-to/global-databases.md.
  uint64_t position = 0;    // The LSN of the primary up to which the member has the commits.
  uint64_t lag_us = 0;      // The lag behind the primary.
  int64_t measured_us = 0;  // The Unix time of the last report; 0 if there has been none.
  std::vector<GlobalInstanceStatus> instances;
};

struct GlobalStatus {
  std::string id;        // The name of the global cluster.
  std::string region;    // The region of this cluster.
  bool primary = false;  // True if this cluster is the primary.
  uint64_t generation = 0;
  /// For a secondary, the "unix:/path" that leads to the forwarding socket of the primary's writer.
  /// A connection is closed if there is no such writer, or when the primary changes.
  std::string primary_sql_address;
  std::vector<GlobalMemberStatus> members;
};

std::string GlobalStatusFile(const std::string& run_dir);
/// Replaces the file atomically, without syncing it.
Status WriteGlobalStatus(const std::string& path, const GlobalStatus& status);
/// Returns NotFound if the cluster belongs to no global cluster, and DataLoss if the file is
/// malformed.
StatusOr<GlobalStatus> ReadGlobalStatus(const std::string& path);

}  // namespace sixfold::topology
