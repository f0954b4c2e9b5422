// Names the files that describe the data key of an encrypted cluster
// (docs/internals/formats/encryption-keys.md).
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {

/// Returns the path of the wrapped data key in `directory`, which is data_dir or a mount.
inline std::string WrappedKeyFile(const std::string& directory, const ClusterConfig& cluster) {
  return directory + "/" + cluster.storage_id() + ".wrapped-key";
}

/// Returns the file in which sixfoldd gives the storage daemons the ID of the data key.
inline std::string DataKeyIdFile(const ClusterConfig& cluster) {
  return cluster.RunDir() + "/data-key-id";
}

}  // namespace sixfold
