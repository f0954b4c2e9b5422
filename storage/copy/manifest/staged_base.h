// Builds the files of a new base store, so that it appears complete or not at all. It is used for
// empty base stores, imports and clones.
//
// On each mount, the groups are built in a directory whose name ends in `.import`. Publish()
// renames those directories, and last of all the one with the manifest. After a crash before that,
// the base store does not exist, and the next attempt removes the remains. One thread at a time.
#pragma once

#include <string>

#include "storage/copy/manifest/manifest.h"

namespace sixfold::storage {

class StagedBase {
 public:
  /// Deletes the base store that `options` describe, on all of its mounts, and starts a new one.
  static StatusOr<StagedBase> Begin(const BaseOptions& options);
  /// Returns the directory in which the future contents of `directory` are built.
  static std::string StagingDirectory(const std::string& directory) {
    return directory + ".import";
  }

  /// Creates the empty directory of a group, and returns its path. The caller fills and syncs it.
  /// Returns NotFound if the entry's mount is not among the options.
  StatusOr<std::string> MakeGroupDirectory(GroupId id, const GroupEntry& entry) const;
  /// Stores the manifest with the volume and the mounts of the options, and makes the base store
  /// visible and durable.
  Status Publish(Manifest manifest) const;

 private:
  explicit StagedBase(BaseOptions options) : options_(std::move(options)) {}
  /// Returns the final directory on each mount. That of the manifest is the last.
  std::vector<std::string> Directories() const;

  BaseOptions options_;
};

}  // namespace sixfold::storage
