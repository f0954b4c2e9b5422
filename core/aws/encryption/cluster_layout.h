// Lists the directories that encryption concerns on this host.
//
// data_dir and the mounts are not encrypted themselves, because they hold the wrapped data key and
// the files that are read before it is unwrapped. State that can contain user data or secrets
// belongs below one of the directories of StateDirectories().
#pragma once

#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::encryption {

/// Returns log_dir and the encrypted subdirectories of data_dir.
std::vector<std::string> StateDirectories(const ClusterConfig& cluster);
std::vector<std::string> LocalMounts(const ClusterConfig& cluster);
/// Returns the encrypted directory on a mount, which holds the copies.
std::string CopiesDirectory(const std::string& mount, const ClusterConfig& cluster);
/// Returns StateDirectories() and the CopiesDirectory() of each local mount.
std::vector<std::string> EncryptedDirectories(const ClusterConfig& cluster);
/// Returns data_dir, log_dir, the local mounts and archive_dir, if there is one.
std::vector<std::string> ConfiguredDirectories(const ClusterConfig& cluster);
/// Returns `path` if it exists, and otherwise its nearest ancestor that does.
std::string NearestExisting(const std::string& path);

}  // namespace sixfold::encryption
