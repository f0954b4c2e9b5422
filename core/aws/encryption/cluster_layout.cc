#include "core/aws/encryption/cluster_layout.h"

#include <filesystem>

#include "core/base/disk/file_system.h"
#include "core/cluster/config/runtime_mounts.h"

namespace sixfold::encryption {

std::vector<std::string> StateDirectories(const ClusterConfig& cluster) {
  std::vector<std::string> directories;
  for (const char* name : {"run", "control", "control-tls", "tmp", "load", "files"})
    directories.push_back(cluster.data_dir + "/" + name);
  if (!cluster.data_dir.ends_with(RuntimeClusterSuffix(cluster.storage_id()))) {
    for (const char* name : {"events", "history", "clusters"})
      directories.push_back(cluster.data_dir + "/" + name);
  }
  directories.push_back(cluster.LogDir());
  return directories;
}

std::vector<std::string> LocalMounts(const ClusterConfig& cluster) {
  std::vector<std::string> mounts;
  for (const StorageNodeConfig& node : cluster.StorageNodes())
    if (cluster.IsLocal(node)) mounts.insert(mounts.end(), node.mounts.begin(), node.mounts.end());
  return mounts;
}

std::string CopiesDirectory(const std::string& mount, const ClusterConfig& cluster) {
  return mount + "/sixfold-" + cluster.storage_id();
}

std::vector<std::string> EncryptedDirectories(const ClusterConfig& cluster) {
  std::vector<std::string> directories = StateDirectories(cluster);
  for (const std::string& mount : LocalMounts(cluster))
    directories.push_back(CopiesDirectory(mount, cluster));
  return directories;
}

std::vector<std::string> ConfiguredDirectories(const ClusterConfig& cluster) {
  std::vector<std::string> directories = LocalMounts(cluster);
  directories.push_back(cluster.data_dir);
  directories.push_back(cluster.LogDir());
  if (!cluster.settings.archive_dir.empty()) directories.push_back(cluster.settings.archive_dir);
  return directories;
}

std::string NearestExisting(const std::string& path) {
  std::filesystem::path existing = path;
  while (existing.has_relative_path() && !PathExists(existing).value_or(true))
    existing = existing.parent_path();
  return existing.empty() ? "." : existing.string();
}

}  // namespace sixfold::encryption
