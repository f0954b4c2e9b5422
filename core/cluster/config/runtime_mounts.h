// Names the mounts of run-time clusters. Each is the directory `clusters/<id>` on a mount of the
// cluster of the configuration file.
#pragma once

#include <string>

namespace sixfold {

/// Returns the end of the path of each directory that belongs to the run-time cluster `id`.
inline std::string RuntimeClusterSuffix(const std::string& id) { return "/clusters/" + id; }

/// Returns the mount of a new cluster that corresponds to a mount of its source. The two are on the
/// same file system.
inline std::string InheritedMount(std::string mount, const std::string& source_id,
                                  const std::string& id) {
  const std::string suffix = RuntimeClusterSuffix(source_id);
  if (mount.ends_with(suffix)) mount.resize(mount.size() - suffix.size());
  return mount + RuntimeClusterSuffix(id);
}

}  // namespace sixfold
