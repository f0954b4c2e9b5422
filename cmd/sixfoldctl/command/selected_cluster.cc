#include "cmd/sixfoldctl/command/selected_cluster.h"

#include "core/base/disk/file_system.h"
#include "core/control/lifecycle/cluster_directories.h"

namespace sixfold::control {

StatusOr<SelectedCluster> SelectCluster(const Config& config, const std::string& id) {
  const auto defined = config.Cluster(id);
  if (defined.ok()) return SelectedCluster{*defined, config.path, *defined};
  if (id.empty()) return defined.status();
  for (const ClusterConfig& owner : config.clusters) {
    const std::string path = RuntimeConfigFile(owner, id);
    // An unreadable directory is reported by ReadRuntimeConfig().
    if (!PathExists(path).value_or(true)) continue;
    ASSIGN_OR_RETURN(const Config file, ReadRuntimeConfig(owner, id, MissingPassword::kIgnore));
    ASSIGN_OR_RETURN(const ClusterConfig cluster, file.Cluster(id));
    return SelectedCluster{cluster, file.path, owner};
  }
  return NotFound("cluster {} does not exist; `sixfoldctl cluster list` shows the clusters of {}",
                  id, config.path);
}

}  // namespace sixfold::control
