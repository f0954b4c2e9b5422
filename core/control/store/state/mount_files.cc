#include "core/control/store/state/mount_files.h"

#include <unistd.h>

#include "core/base/disk/replace_file.h"
#include "core/cluster/config/data_key_files.h"
#include "core/cluster/config/runtime_mounts.h"

namespace sixfold::control {

std::string MountSpecFile(const std::string& mount, const std::string& id) {
  return mount + "/" + id + ".spec";
}

Status RemoveClusterFromMount(const ClusterConfig& cluster, const std::string& mount) {
  RETURN_IF_ERROR(RemoveDurably(mount + "/sixfold-" + cluster.storage_id()));
  RETURN_IF_ERROR(RemoveDurably(MountSpecFile(mount, cluster.storage_id())));
  // The wrapped key goes last, so that no encrypted directory remains without it.
  RETURN_IF_ERROR(RemoveDurably(WrappedKeyFile(mount, cluster)));
  // The mounts that a run-time cluster has inherited are directories of its own.
  if (mount.ends_with(RuntimeClusterSuffix(cluster.storage_id()))) ::rmdir(mount.c_str());
  return OkStatus();
}

}  // namespace sixfold::control
