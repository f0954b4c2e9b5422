#include "cmd/sixfoldctl/command/selected_cluster.h"

#include "core/base/disk/file_system.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"

namespace sixfold::control {
namespace {

/// Returns the cluster with the changes that commands have made, if the caller can read those. The
/// file still supplies the account with which commands log in.
ClusterConfig AsApplied(const ClusterConfig& in_file) {
  const auto applied = LoadConfig(in_file.AppliedConfigFile(), MissingPassword::kIgnore);
  auto cluster = applied.ok() ? applied->Cluster(in_file.id) : applied.status();
  if (!cluster.ok() || cluster->data_dir != in_file.data_dir) return in_file;
  cluster->master_user = in_file.master_user;
  cluster->master_password = in_file.master_password;
  return *std::move(cluster);
}

}  // namespace

StatusOr<SelectedCluster> SelectCluster(const Config& config, const std::string& id) {
  const auto defined = config.Cluster(id);
  if (defined.ok()) return SelectedCluster{AsApplied(*defined), config.path, AsApplied(*defined)};
  if (id.empty()) return defined.status();
  for (const ClusterConfig& owner : config.clusters) {
    const std::string path = RuntimeConfigFile(owner, id);
    // An unreadable directory is reported by ReadRuntimeConfig().
    if (!PathExists(path).value_or(true)) continue;
    ASSIGN_OR_RETURN(const Config file, ReadRuntimeConfig(owner, id, MissingPassword::kIgnore));
    ASSIGN_OR_RETURN(const ClusterConfig cluster, file.Cluster(id));
    return SelectedCluster{cluster, config.path, AsApplied(owner)};
  }
  return NotFound("cluster {} does not exist; `sixfoldctl cluster list` shows the clusters of {}",
                  id, config.path);
}

}  // namespace sixfold::control
