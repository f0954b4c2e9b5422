// Lists the directories of a base store that its manifest does not name, and removes them one at a
// time. They are merged or moved groups, and the remains of unfinished splits, moves and imports.
// The list is not stored, because Find() recovers it. Thread-safe.
#pragma once

#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "storage/copy/manifest/manifest.h"

namespace sixfold::storage {

class ObsoleteDirectories {
 public:
  /// Lists the directories on the mounts of `options` that `manifest` does not name.
  Status Find(const BaseOptions& options, const Manifest& manifest);
  void Add(std::string directory);
  /// Takes a directory off the list and creates it empty, so that it can be used again.
  Status Reuse(const std::string& directory);
  /// Removes one directory, and returns false if there is none. Readers that have its files open
  /// can continue. After an error, the directory is left for the next Find().
  StatusOr<bool> RemoveOne();

  bool empty() const;
  /// Returns true if a listed directory is inside `parent`.
  bool AnyUnder(const std::string& parent) const;

 private:
  mutable Mutex mutex_;
  std::vector<std::string> directories_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::storage
