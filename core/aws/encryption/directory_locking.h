// Gives a cluster's data key to the kernel and takes it back. The functions block on the disks, but
// call no key service.
#pragma once

#include <string>
#include <vector>

#include "core/aws/encryption/data_key.h"

namespace sixfold::encryption {

/// Describes the state of the directories after UnlockDirectories().
struct UnlockReport {
  std::vector<std::string> unlocked;  // The directories that were found locked.
  size_t key_copies = 0;              // The number of current copies of the wrapped key.
  /// The first failure on a mount or in archive_dir. The cluster can run without one of these,
  /// because the storage daemons check each directory before they use it.
  Status disk_problem;
};

/// Adds the key to each file system, encrypts the directories that are still empty, and replaces
/// missing, corrupt and outdated copies of the wrapped key. It can be repeated at any time. It
/// creates nothing on an empty mount, whose disk may not be mounted. Fails if data_dir or log_dir
/// cannot be protected.
StatusOr<UnlockReport> UnlockDirectories(const ClusterConfig& cluster, const DataKey& key);

/// Adds the key to the file system of `directory`, or of its nearest existing ancestor, unless it
/// is there already or dm-crypt makes it unnecessary.
Status UnlockFileSystem(const std::string& directory, const DataKey& key);

/// Removes the key from each file system. Returns the first error, after trying all of them.
Status LockDirectories(const ClusterConfig& cluster, const std::string& key_id);

}  // namespace sixfold::encryption
