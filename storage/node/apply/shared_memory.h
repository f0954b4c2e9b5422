// Manages a storage daemon's ownership of its AZ's shared memory. It finds what the previous daemon
// left, decides whether that may be used, and otherwise starts in a new directory.
//
// Row versions are always rebuilt from the log. The progress page (progress_page.h) and the
// snapshot table (snapshot_table.h) can be inherited, so that a restart does not interrupt the
// reads of database instances. That requires all of the following:
// 1. The directory is private, and no other daemon has locked it.
// 2. The page is intact and names this volume, and no process has reported corruption.
// 3. A copy's log has the exact batch that the page names, with the same epoch, LSN and checksum.
// 4. A base store is within the range that the page covers, and none is beyond it.
//
// Must be used only on the home thread, which runs the daemon's event loop.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/disk/shared_memory_directories.h"
#include "storage/node/apply/feed_choice.h"
#include "storage/node/disk/copy_slot.h"
#include "storage/recent/recent_layer.h"

namespace sixfold::storage {

struct SharedMemoryOptions {
  uint64_t recent_bytes = 512 << 20;  // The size of the recent layer, if there is enough space.
  uint64_t local_azs = 1;  // The number of AZs that share this host's memory and data directory.
  uint64_t memory_share_bytes = 0;  // If 0, it is derived from the size of /dev/shm.
};

class SharedMemory {
 public:
  using Slots = std::vector<std::unique_ptr<CopySlot>>;

  SharedMemory(SharedMemoryDirectories directories, const SharedMemoryOptions& options,
               const Uuid& volume);

  /// Returns the number of consecutive checkpoints during which previous daemons have crashed.
  uint64_t unfinished_checkpoints() const { return unfinished_checkpoints_; }

  /// Opens the AZ's recent layer, positioned at a base store of `sources`, which describe `slots`.
  StatusOr<std::unique_ptr<RecentLayer>> OpenLayer(const Slots& slots,
                                                   std::span<const FeedSource> sources,
                                                   Random& random);
  /// Returns DataLoss if the layer or its directory can no longer be trusted.
  Status Verify(RecentLayer& layer) const;
  /// Removes the directories, so that the next daemon starts without them.
  void Discard();

  /// Returns a sentence for the operator if shared memory is too small to hold the layer.
  std::optional<std::string> SizeWarning() const;

 private:
  RecentOptions LayerOptions(const std::string& directory, Lsn start) const;
  StatusOr<std::unique_ptr<RecentLayer>> Inherit(const std::string& directory, const Slots& slots,
                                                 std::span<const FeedSource> sources);
  StatusOr<std::unique_ptr<RecentLayer>> Create(const std::string& directory, Lsn start);

  const SharedMemoryDirectories directories_;
  const SharedMemoryOptions options_;
  const Uuid volume_;
  RecentSizing sizing_;
  uint64_t unfinished_checkpoints_ = 0;
  std::string directory_;
  UniqueFd lock_;
};

}  // namespace sixfold::storage
