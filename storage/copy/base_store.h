// The base store is the durable, ordered row store of one copy. It consists of a group map and one
// LMDB environment for each protection group. A protection group is a key range, and the group map
// lists these ranges. Checkpoints write committed changes into the base store in bulk.
//
// Threads: the storage daemon of the AZ writes it from one thread at a time, which is a background
// thread because a checkpoint syncs to disk. The LSN accessors and GetNewest() may be called from
// any thread. "Home thread" means the thread of the daemon's event loop.
//
// Durability: a checkpoint is durable when it returns. The applied LSN of the copy is the lowest
// applied LSN of its groups. A checkpoint that was interrupted between groups is repeated, and the
// groups that already have it skip it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/base/runtime/background_worker.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/copy/checkpoint/checkpoint_batch.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/group/group_map.h"
#include "storage/copy/split/group_split.h"

namespace sixfold::storage {

/// Returns the MVCC read snapshots that a checkpoint up to `to` must preserve. It publishes `to`
/// before it reads the snapshot table, so that a reader that registers too late is refused (see
/// snapshot_table.h). Snapshots older than `oldest_ns` nanoseconds are not preserved; 0 means no
/// limit.
CheckpointFloors PrepareCheckpoint(RecentLayer& recent, Lsn to, uint64_t now_ns = 0,
                                   uint64_t oldest_ns = 0);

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
};

class BaseExport;
class GroupCheck;

/// The writable base store of one copy.
class BaseStore {
 public:
  /// Opens the base store, or creates it empty at LSN 0 if it has no files at all. Returns DataLoss
  /// if some of its files are missing or corrupt.
  static StatusOr<std::unique_ptr<BaseStore>> Open(const BaseOptions& options);
  /// Deletes a base store from disk. It must not be open for writing.
  static Status Wipe(const std::string& directory);
  /// Returns the directory in which an imported base store is built before it replaces the one in
  /// `directory` (see base_image.h).
  static std::string ImportDirectory(const std::string& directory) { return directory + ".import"; }

  const std::string& directory() const { return options_.directory; }
  /// Returns the lowest applied LSN of all groups.
  Lsn applied_lsn() const;
  /// Returns the applied LSN of the group that holds `key`. It is above applied_lsn() if a
  /// checkpoint was interrupted after it had committed that group.
  Lsn AppliedLsnOf(std::string_view key) const;
  /// Returns the highest floor of all groups. A floor is the lowest LSN at which a snapshot can
  /// still be read.
  Lsn floor() const;
  const GroupMap& map() const { return map_; }

  /// Writes a batch that covers (applied_lsn(), to] to the base store, and records the splits and
  /// merges in it. Versions that a group has already applied are skipped. If `worker` is not null,
  /// the call must run as one of its jobs, and the groups are written in parallel.
  StatusOr<CheckpointResult> Checkpoint(CheckpointBatch& batch, Lsn to,
                                        const CheckpointFloors& floors,
                                        BackgroundWorker* worker = nullptr);

  /// Returns true if, given these floors, a backlog of obsolete history or dropped rows remains.
  /// Each checkpoint trims only a limited amount.
  bool HasUntrimmed(const CheckpointFloors& floors) const;
  /// Trims more of that backlog without applying new rows. Must run as a job of `worker`, and not
  /// concurrently with a checkpoint.
  Status TrimMore(const CheckpointFloors& floors, BackgroundWorker& worker);

  /// Raises the floor to the applied LSN, so that older snapshots are refused. This is needed when
  /// the history was retained for a different set of snapshots. Must not run concurrently with a
  /// checkpoint.
  Status RaiseFloor();

  /// Returns the lowest LSN at which this copy can read the backtrack window. Must not run
  /// concurrently with a checkpoint.
  Lsn window_floor() const { return window_group().window_floor(); }
  /// Tells readers that this copy lacks history before its applied LSN. Must not run concurrently
  /// with a checkpoint.
  Status MarkWindowLost() { return window_group().RaiseWindowFloor(window_group().applied()); }

  // A split or merge is carried out after the checkpoint that contains its log record (see
  // group_split.h). Once none is pending, the group map is determined by the log alone.

  /// Returns the pending splits and merges, in log order. Any thread.
  std::vector<GroupChange> group_changes() const;
  /// Returns true if a split or merge is pending, or an earlier one has left rows or directories to
  /// remove. Home thread.
  bool has_pending_splits() const;
  /// Returns true if such work is pending and SplitStep() can do it without waiting for another
  /// checkpoint. Must not run concurrently with a checkpoint.
  bool can_advance_split() const;
  /// Returns true if the files are much larger than their tables. SplitStep() releases the space
  /// when it has nothing else to do. Home thread.
  bool has_reclaimable_space() const;
  /// Makes the groups return even small amounts of free pages to the file system. Home thread.
  void SetLowOnSpace(bool low);
  /// Advances the pending split or merge by copying or removing about `bytes` of rows. Returns the
  /// number of bytes processed. Runs on a background thread, and not concurrently with a
  /// checkpoint.
  StatusOr<size_t> SplitStep(size_t bytes);
  /// Returns true if the last SplitStep() has changed the group map on disk. InstallMap() must then
  /// be called before any other operation.
  bool has_new_map() const { return next_map_.has_value(); }
  /// Switches to the group map that SplitStep() has stored. Readers must then reopen the base
  /// store. Home thread only, because a group may be destroyed.
  Status InstallMap();
  /// Returns the group at `index` in the map. Home thread.
  BaseGroup& group(size_t index) const { return *groups_[index]; }
  /// Returns the bytes in use in each group, in the order of the map.
  StatusOr<std::vector<uint64_t>> BytesOfGroups() const;

  /// Stores the newest value of `key` in `*value`. Returns false if there is no such row.
  StatusOr<bool> GetNewest(std::string_view key, std::string* value) const;
  /// Returns an XXH3 hash of all live rows, which does not depend on the group boundaries. Returns
  /// FailedPrecondition unless every group has applied exactly `at`.
  StatusOr<uint64_t> RangeHash(Lsn at) const;
  /// Reads the whole base store and returns an error if anything is corrupt (see
  /// BaseGroup::Verify).
  Status Verify() const;
  /// Returns the bytes in use in all groups.
  StatusOr<uint64_t> Bytes() const;
  /// Returns the LMDB environments of the groups, omitting those that cannot be opened.
  std::vector<std::shared_ptr<LmdbEnv>> Envs() const;

  /// Returns a consistent view of all rows, which later checkpoints do not change. Returns
  /// Unavailable if a checkpoint has committed only some of the groups.
  StatusOr<std::unique_ptr<BaseExport>> Export() const;
  /// Replaces the rows in [begin, end) with those of `chunk`, which must come from an export at
  /// applied_lsn(). Each bound is empty or a result of RangeEnd(). Returns DataLoss if the page
  /// structure is corrupt as well as the rows. Must not run concurrently with a checkpoint.
  Status ReplaceRows(std::string_view begin, std::string_view end, std::string_view chunk);

 private:
  explicit BaseStore(BaseOptions options) : options_(std::move(options)) {}

  struct GroupTask;
  std::vector<GroupTask> PlanGroupTasks(Lsn to);
  /// Returns the group that holds the logged window floor. Its own window floor is that of the copy.
  BaseGroup& window_group() const;
  /// Returns `floors` with the window floor that trimming between checkpoints may use.
  CheckpointFloors WithWindow(CheckpointFloors floors) const;
  Status RecordGroupChanges(const std::vector<GroupChange>& logged, Lsn to);
  Status ReplaceGroupChanges(std::vector<GroupChange> changes);
  Status BeginSplit(const GroupChange& change);
  Status FinishSplit();
  void AbortSplit();
  bool AllGroupsApplied(Lsn lsn) const;
  void ConfigureGroups();
  Status FindObsoleteDirectories();
  StatusOr<bool> RemoveObsoleteDirectory();
  StatusOr<size_t> ReleaseFreeSpace();

  BaseOptions options_;
  GroupMap map_;
  std::vector<std::unique_ptr<BaseGroup>> groups_;
  std::unique_ptr<GroupSplit> split_;
  std::optional<GroupMap> next_map_;  // Set by SplitStep() for InstallMap().

  mutable Mutex changes_mutex_;
  /// The pending splits and merges. The first one is in progress.
  std::vector<GroupChange> group_changes_ ABSL_GUARDED_BY(changes_mutex_);
  /// Directories that belong to no group of the map and are waiting to be removed.
  std::vector<std::string> obsolete_directories_ ABSL_GUARDED_BY(changes_mutex_);
};

/// A consistent view of all rows of a base store at one LSN. It holds a read transaction on every
/// group, so it should be destroyed as soon as it has been read. One thread at a time.
class BaseExport {
 public:
  Lsn lsn() const { return lsn_; }
  const GroupMap& map() const { return map_; }
  /// Returns the splits and merges that were pending when the export was taken.
  const std::vector<GroupChange>& group_changes() const { return group_changes_; }
  /// Returns the read transaction of the group at this index in the map.
  LmdbReadTxn& txn(size_t group) const { return *txns_[group]; }
  /// Returns an object that checks one group for corruption. It must not outlive the export.
  std::unique_ptr<GroupCheck> Check(size_t group) const;
  /// Visits the live rows in [begin, end) across all groups. See VisitRows().
  Status Visit(std::string_view begin, std::string_view end, const RowVisitor& visit,
               const CorruptionVisitor& on_corruption) const;
  /// Returns the live rows in [begin, end), encoded as one chunk (docs/internals/formats/base.md,
  /// "Rows").
  StatusOr<std::string> ChunkOf(std::string_view begin, std::string_view end) const;

 private:
  friend class BaseStore;
  std::vector<std::unique_ptr<LmdbReadTxn>> txns_;
  std::vector<GroupTables> tables_;
  GroupMap map_;
  Lsn lsn_;
  std::vector<GroupChange> group_changes_;
};

/// Decodes a chunk into rows that point into it. Returns DataLoss if the chunk is corrupt.
StatusOr<std::vector<BaseGroup::ImportedRow>> RowsOfChunk(std::string_view chunk);

}  // namespace sixfold::storage
