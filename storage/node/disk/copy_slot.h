// A place of an AZ where a copy lives: its directory, and the copy with its base once there is one.
#pragma once

#include <memory>
#include <string>

#include "storage/copy/base_store.h"
#include "storage/node/disk/copy_host.h"

namespace sixfold::storage {

/// The space on a copy's disk, as DiskSpaceMonitor last judged it.
struct CopySpace {
  enum class Level {
    kAmple,
    kLow,   // Checkpoints run early, and no log is retained for peers.
    kFull,  // The copy has room only for commits that free space.
  };
  Level level = Level::kAmple;
  /// A write to the base has failed for lack of space since the monitor last looked.
  bool write_failed = false;
  /// Checkpoints and rebuilds are not tried again before this time of the monotonic clock.
  uint64_t retry_at_ms = 0;
  /// The recent layer is trimmed without regard to this base, which catches up from the log.
  bool lagging = false;

  bool low() const { return level != Level::kAmple; }
  bool full() const { return level == Level::kFull; }
};

struct CopySlot {
  uint32_t number = 0;  // 0 or 1 in its AZ
  std::string directory;
  std::unique_ptr<DirectoryLock> lock;     // held while any file of the copy is open
  std::unique_ptr<CopyHost> host;          // null while an empty disk waits for its rebuild
  std::unique_ptr<BaseStore> base;         // while it is being rebuilt: the drain thread's
  AckState answer = AckState::kFollowing;  // to the last append
  bool rebuilding = false;
  bool out = false;             // detached or failed, or on the way there (CopySwitch) …
  CopyId out_id;                // … with this id
  Status trouble;               // why it is out; OK: an operator took it out
  bool base_suspect = false;    // its base failed: looked through before it is used again
  std::string waits_for;        // what keeps it from draining; "": nothing
  Lsn log_suspect;              // a batch from here on could not be read; 0: none
  std::string deleted_segment;  // a file of its open log that was deleted; "": none
  // The position of the slowest member for which this copy retains log (LogRetention).
  Lsn slowest_member = kMaxLsn;
  CopySpace space;
  // Batches, headers, and ranges or single rows, since the daemon started:
  uint64_t corruptions_found = 0;
  uint64_t corruptions_repaired = 0;

  CopyId id() const { return out ? out_id : host != nullptr ? host->state().copy() : CopyId(); }
  bool detached() const { return out && host == nullptr; }
  /// Batches and promises are for it.
  bool takes_part() const { return host != nullptr && !out; }
  bool serves() const {
    return !rebuilding && !out && host != nullptr && base != nullptr && host->health().ok();
  }
  /// Closes the copy's files and releases its directory.
  void Close() {
    base.reset();
    host.reset();
    lock.reset();
    space = {};
    deleted_segment.clear();
  }
  std::string base_directory() const { return directory + "/base"; }
};

}  // namespace sixfold::storage
