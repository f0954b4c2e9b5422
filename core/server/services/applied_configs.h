// AppliedConfigs follows the applied configuration files of the clusters on this host. sixfoldd
// replaces such a file atomically, so a file is parsed again only when its identity changes.
//
// The functions block on the disk. The class is not thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::server {

class AppliedConfigs {
 public:
  /// `own` is the configuration with which the process started. It must outlive this object.
  explicit AppliedConfigs(const ClusterConfig& own) : own_(own) {}

  /// Returns the `aws` section of the own cluster. It is valid until the next call.
  const AwsConfig& Aws();

  /// Returns the sorted backup locations of the clusters of the configuration file and of their
  /// run-time clusters, including stopped ones.
  std::vector<std::string> BackupUrls();

 private:
  /// Holds the parts of a cluster's configuration that are needed here.
  struct Cluster {
    std::string id, data_dir, backup_url;
    AwsConfig aws;
  };
  struct File {
    std::array<int64_t, 4> identity{};  // The inode, the size and the time of the last change.
    std::vector<Cluster> clusters;
  };

  /// Returns the clusters of a file. If it exists but is invalid, its last valid version applies.
  const std::vector<Cluster>& ClustersOf(const std::string& path);
  /// Adds the backup locations of the cluster in `data_dir`, and of the clusters that it leads to.
  void CollectBackupUrls(const std::string& data_dir, std::set<std::string>* visited,
                         std::set<std::string>* urls);

  const ClusterConfig& own_;
  std::map<std::string, File> files_;  // By path.
};

}  // namespace sixfold::server
