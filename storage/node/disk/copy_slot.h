// Defines CopySlot, one of the two places in an AZ that hold a copy. A slot has a directory and,
// while a copy is open there, the copy's log and base store (its checkpointed rows). Must be used
// only on the home thread, which runs the daemon's event loop.
#pragma once

#include <memory>
#include <string>

#include "storage/copy/base_store.h"
#include "storage/node/disk/copy_host.h"

namespace sixfold::storage {

/// Describes the free space on a copy's disk, as DiskSpaceMonitor last measured it.
struct CopySpace {
  SpaceLevel level = SpaceLevel::kAmple;
  /// A write to the base store has failed for lack of space since the last measurement.
  bool write_failed = false;
  /// Checkpoints and rebuilds are not tried again before this time of the monotonic clock.
  uint64_t retry_at_ms = 0;
  /// Trimming of the recent layer does not wait for this base store, which catches up from the log.
  bool lagging = false;

  /// The least free space on any data mount that holds groups of the copy.
  uint64_t data_available_bytes = UINT64_MAX;

  bool low() const { return level != SpaceLevel::kAmple; }
  bool full() const { return level == SpaceLevel::kFull; }
};

struct CopySlot {
  uint32_t number = 0;  // The index in its AZ, 0 or 1.
  std::string directory;
  std::unique_ptr<DirectoryLock> lock;  // Held while any file of the copy is open.
  /// The object that writes the copy's log and superblock. It is null if the copy is closed or has
  /// not been created yet.
  std::unique_ptr<CopyHost> host;
  std::unique_ptr<BaseStore> base;         // During a rebuild, the checkpoint thread owns this.
  AckState answer = AckState::kFollowing;  // The answer to the last append.
  /// The base store is being replaced or is awaiting replacement.
  bool rebuilding = false;
  bool offline = false;  // The copy is detached, failed or leaving (see CopySwitch).
  CopyId offline_id;     // The id of the copy while it is offline.
  Status failure;        // The reason why it is offline. OK means that an operator detached it.
  bool base_suspect = false;    // The base store failed, and is verified before its next use.
  std::string blocked_reason;   // The reason why a checkpoint or rebuild is blocked, or empty.
  Lsn log_suspect;              // A batch at or after this LSN was unreadable; 0 if none was.
  std::string deleted_segment;  // A segment of the open log that was deleted; empty if none was.
  // The LSN of the slowest other copy, or of the backup, for which this copy retains log
  // (LogRetention).
  Lsn slowest_member = kMaxLsn;
  /// A log-only copy must keep the log from here on (LogOnlyKeeper).
  Lsn needed_by_full_copies;
  CopySpace space;
  LayerUsage layers;  // As LayerMonitor last measured it.
  // The corrupt items (log batches, headers, row ranges and rows) since the daemon started.
  uint64_t corruptions_found = 0;
  uint64_t corruptions_repaired = 0;
  bool base_corrupt = false;  // The next rebuild counts as a repair.

  /// Returns the id of the copy, or CopyId() if it is not known.
  CopyId id() const {
    return offline ? offline_id : host != nullptr ? host->state().copy() : CopyId();
  }
  /// Returns true if the copy is offline and its files are closed, whether it failed or an operator
  /// detached it.
  bool detached() const { return offline && host == nullptr; }
  /// Returns true if the copy is open and receives log batches and a new writer's requests.
  bool online() const { return host != nullptr && !offline; }
  /// Returns true if the copy is open and never has a base store.
  bool log_only() const { return host != nullptr && host->superblock().role == CopyRole::kLogOnly; }
  /// Returns true if the copy is online and healthy, and has a usable base store.
  bool serves() const { return serves_log() && !log_only(); }
  /// Returns true if the copy is online and healthy, and its log may be read and recycled.
  bool serves_log() const {
    return !rebuilding && online() && host->health().ok() && (base != nullptr || log_only());
  }
  /// Closes the copy's files and releases its directory.
  void Close() {
    base.reset();
    host.reset();
    lock.reset();
    space = {};
    layers = {};
    needed_by_full_copies = Lsn();
    deleted_segment.clear();
  }
  std::string base_directory() const { return directory + "/base"; }
};

}  // namespace sixfold::storage
