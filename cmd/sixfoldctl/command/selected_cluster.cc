#include "cmd/sixfoldctl/command/selected_cluster.h"

#include "cmd/sixfoldctl/command/resource_commands.h"
#include "core/base/disk/file_system.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {
namespace {

/// Returns the cluster with the changes that commands have made, if the caller can read those. The
/// file still supplies the account with which commands log in.
ClusterConfig AsApplied(const ClusterConfig& in_file) {
  ClusterConfig cluster = LoadAppliedCluster(in_file);
  cluster.master_user = in_file.master_user;
  cluster.master_password = in_file.master_password;
  return cluster;
}

}  // namespace

StatusOr<SelectedCluster> SelectCluster(const Config& config, const std::string& id) {
  const auto defined = config.Cluster(id);
  if (id.empty()) RETURN_IF_ERROR(defined.status());
  const std::string& wanted = id.empty() ? defined->id : id;
  for (const ClusterConfig& in_file : defined.ok() ? std::vector{*defined} : config.clusters) {
    const ClusterConfig owner = AsApplied(in_file);
    const auto cluster = owner.id == wanted ? owner : FindClusterOnDisk(in_file, wanted);
    if (cluster.ok()) return SelectedCluster{*cluster, config.path, owner};
    if (!absl::IsNotFound(cluster.status())) return cluster.status();
    // With several entries in the file, the ID of an entry is the only way to name its deployment.
    if (id.empty() || (defined.ok() && owner.id == kDefaultsId))
      return SelectedCluster{owner, config.path, owner};
  }
  std::string suggestion;
  for (const ClusterConfig& in_file : config.clusters)
    if (suggestion.empty())
      suggestion =
          SuggestResource(AsApplied(in_file), {"cluster", "/v1/clusters", "/clusters", "id"}, id);
  return NotFound("cluster {} does not exist; `sixfoldctl cluster list` shows the clusters of {}{}",
                  id, config.path, suggestion);
}

}  // namespace sixfold::control
