// Names, finds and removes the directories that hold one AZ's shared memory.
//
// A directory is called sixfold-<cluster>-<hash of data_dir>-<random>-<az>. It is in /dev/shm; the
// part that does not fit there is in a directory of the same name in <data_dir>/run.
//
// Every local user can create files in /dev/shm, so two rules apply:
// 1. The random part is new each time, so that no other user can occupy the name in advance.
// 2. A directory is used only if it belongs to this user and no other user has access to it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold {

class Random;

/// Manages the shared memory directories of one AZ of one cluster.
class SharedMemoryDirectories {
 public:
  static constexpr const char* kMemoryParent = "/dev/shm";

  SharedMemoryDirectories(std::string_view cluster_id, std::string_view data_dir,
                          std::string_view az);

  const std::string& az() const { return az_; }
  /// Returns the part of the names that comes before the random part.
  const std::string& name_prefix() const { return prefix_; }
  /// Returns the directory in data_dir that holds the data that does not fit into /dev/shm.
  const std::string& disk_parent() const { return disk_parent_; }

  /// Returns the paths of this AZ's private directories: those in /dev/shm, then those on disk.
  std::vector<std::string> List() const;
  /// Returns a directory name, without a parent, that has not been used before.
  std::string NewName(Random& random) const;
  /// Removes this AZ's directories, except those called `name_to_keep` and those that a running
  /// daemon has locked. Also removes the directories that came with a copied or moved data_dir.
  /// Returns the first error, after trying all of them.
  Status Remove(std::string_view name_to_keep = {}) const;

  /// Creates a directory with mode 0700. Fails with AlreadyExists if the path exists.
  static Status Create(const std::string& path);
  /// Returns true if `path` is a directory (not a link) that only this user can access.
  static bool IsPrivate(const std::string& path);
  /// Locks a directory against Remove() for as long as the descriptor is open. Fails with
  /// FailedPrecondition if it is locked already.
  static StatusOr<UniqueFd> Lock(const std::string& path);

 private:
  /// Returns true if `name` has the form that NewName() produces for this AZ.
  bool IsOwnName(std::string_view name) const;
  /// Returns true if Remove() may delete a directory called `name`. `on_disk` is true if it is in
  /// disk_parent() rather than in /dev/shm.
  bool IsRemovableName(std::string_view name, bool on_disk) const;

  std::string cluster_prefix_;  // "sixfold-<cluster>-"
  std::string prefix_;          // "sixfold-<cluster>-<hash of data_dir>-"
  std::string az_;
  std::string disk_parent_;
};

}  // namespace sixfold
