// Defines where a base store (base_store.h) keeps its files, and its resource limits.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/uuid.h"
#include "storage/copy/runs/run_options.h"

namespace sixfold::storage {

/// Identifies a mount independently of its path. It is stored in the mount's label file.
using MountLabel = uint64_t;
/// Stands for the directory of the base store itself, which also holds the manifest.
inline constexpr MountLabel kHomeMount = 0;

/// A mount on which a base store may keep protection groups.
struct DataMount {
  MountLabel label = kHomeMount;
  /// The parent of the groups' directories. It belongs to one base store, which deletes whatever
  /// it does not know in it. It is ignored for kHomeMount.
  std::string directory;
  bool accepts_groups = true;   // If this is false, the groups on the mount are moved away.
  uint64_t capacity_bytes = 1;  // Groups are spread in proportion to this.
  uint64_t available_bytes = UINT64_MAX;
};

/// The options for opening a base store.
struct BaseOptions {
  std::string directory;  // Created if it does not exist.
  Uuid volume;
  // The address space mapped for each group; a process has 128 TiB in all. It is far above the
  // largest size limit of a group, so that a group can keep growing while it waits to be split.
  size_t map_bytes = size_t{64} << 30;
  /// The memory that all groups together may hold between checkpoints.
  size_t memory_bytes = size_t{512} << 20;
  std::vector<std::string> split_keys;  // The group boundaries of a new base store.
  /// The mounts that are present. The default is `directory` alone.
  std::vector<DataMount> mounts = {DataMount()};
  /// The number of groups that stay open while they are not in use.
  size_t open_groups_max = 512;
  RunOptions runs;
  /// The number of copies on the file system of `directory`. They all split at about the same time.
  uint32_t copies_on_file_system = 1;
};

}  // namespace sixfold::storage
