// Describes the sections `backup` and `runtime_clusters` of a cluster's configuration.
#pragma once

#include <cstdint>
#include <string>

namespace sixfold {

/// Describes the continuous backup of a cluster.
struct BackupConfig {
  /// The backup location: "s3://bucket/prefix" or "file:///directory". It is empty if the cluster
  /// has no backup. For a single-host cluster, the default is the directory <data_dir>/backup.
  std::string url;
  uint64_t retention_days = 1;
  /// The share of its file system that a backup directory may use; 0 means no limit. The default is
  /// 10 for the default location, and 0 otherwise.
  uint64_t max_disk_percent = 0;
  uint64_t verify_interval_s = 0;  // The time between scheduled verifications; 0 disables them.

  bool enabled() const { return !url.empty(); }
  bool operator==(const BackupConfig&) const = default;
};

/// Describes the resources of the clusters that are created, restored or cloned at run time.
struct RuntimeClustersConfig {
  std::string address_pool = "127.6.0.0/16";  // Each endpoint takes one address from this range.
  uint64_t port = 3306;                       // The preferred port of their endpoints.
  /// In a multi-host cluster, the first of the ports that are assigned for traffic between hosts.
  uint64_t first_internal_port = 17'400;
  bool operator==(const RuntimeClustersConfig&) const = default;
};

}  // namespace sixfold
