// Describes the disk of a backup location that is a directory, and the space that must stay free.
#pragma once

#include <optional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "storage/backup/upload/backup_options.h"

namespace sixfold::storage::backup {

/// Returns the path of a location, or nullopt if it is not a directory.
std::optional<std::string> DirectoryOfLocation(const std::string& url);

/// Returns true if `url` is a directory on the file system of `data_dir` or of a local mount.
bool SharesDiskWithData(const ClusterConfig& cluster, const std::string& url);

/// Sets the options that limit the size of the location `url`. `cluster` must outlive them.
void LimitDiskUsage(const ClusterConfig& cluster, const std::string& url, BackupOptions* options);

}  // namespace sixfold::storage::backup
