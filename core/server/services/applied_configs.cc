#include "core/server/services/applied_configs.h"

#include <sys/stat.h>

#include <filesystem>

#include "core/base/log.h"
#include "core/cluster/config/runtime_mounts.h"

namespace sixfold::server {

const AwsConfig& AppliedConfigs::Aws() {
  for (const Cluster& cluster : ClustersOf(own_.AppliedConfigFile())) {
    if (cluster.id == own_.id) return cluster.aws;
  }
  return own_.aws;
}

std::vector<std::string> AppliedConfigs::BackupUrls() {
  std::set<std::string> visited, urls;
  if (ClustersOf(own_.AppliedConfigFile()).empty()) urls.insert(own_.backup.url);
  CollectBackupUrls(own_.data_dir, &visited, &urls);
  if (const std::string suffix = RuntimeClusterSuffix(own_.storage_id());
      own_.data_dir.ends_with(suffix)) {
    const std::string owner = own_.data_dir.substr(0, own_.data_dir.size() - suffix.size());
    CollectBackupUrls(owner, &visited, &urls);
  }
  urls.erase("");
  return {urls.begin(), urls.end()};
}

void AppliedConfigs::CollectBackupUrls(const std::string& data_dir, std::set<std::string>* visited,
                                       std::set<std::string>* urls) {
  if (!visited->insert(data_dir).second) return;
  const std::vector<Cluster>* clusters =
      &ClustersOf(ClusterConfig{.data_dir = data_dir}.AppliedConfigFile());
  // A run-time cluster that has never run has only its generated file.
  if (clusters->empty()) clusters = &ClustersOf(data_dir + "/sixfold.yaml");
  for (const Cluster& cluster : *clusters) {
    urls->insert(cluster.backup_url);
    CollectBackupUrls(cluster.data_dir, visited, urls);
  }
  std::error_code error;
  for (std::filesystem::directory_iterator entry(data_dir + RuntimeClusterSuffix(""), error), end;
       !error && entry != end; entry.increment(error))
    CollectBackupUrls(entry->path(), visited, urls);
}

const std::vector<AppliedConfigs::Cluster>& AppliedConfigs::ClustersOf(const std::string& path) {
  File& file = files_[path];
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return file.clusters;
  const std::array<int64_t, 4> identity = {static_cast<int64_t>(status.st_ino), status.st_size,
                                           status.st_ctim.tv_sec, status.st_ctim.tv_nsec};
  if (identity == file.identity) return file.clusters;
  const StatusOr<Config> config = LoadConfig(path, MissingPassword::kIgnore);
  if (absl::IsNotFound(config.status())) return file.clusters;  // The next call tries again.
  file.identity = identity;
  if (!config.ok()) {
    log::Warning("ignoring a changed configuration file: {}", MessageOf(config.status()));
    return file.clusters;
  }
  file.clusters.clear();
  for (const ClusterConfig& cluster : config->clusters)
    file.clusters.push_back({cluster.id, cluster.data_dir, cluster.backup.url, cluster.aws});
  return file.clusters;
}

}  // namespace sixfold::server
