// One protection group (a key range of the volume) of one copy, stored in a fully durable LMDB
// environment.
//
// Tables (docs/internals/formats/base.md). Keys are stored keys (storage/lmdb/version_key.h), and
// row values are encoded as in row_value.h.
//
//   `rows`        key -> the newest version of the row. It is a tombstone if the row was deleted
//                 but a live snapshot still sees an older version.
//   `history`     checkpoint LSN, key, ~LSN -> a version that this checkpoint replaced and that a
//                 registered snapshot still sees, or that was replaced above the window floor.
//   `tombstones`  checkpoint LSN, key -> a reminder to remove the tombstone from `rows` when the
//                 floor passes that checkpoint.
//   `meta`        `state` -> GroupState.
//                 `dead`, LSN, prefix -> empty: a dropped prefix whose rows are to be removed.
//                 `window` -> the window floor, if it is below the applied LSN.
//                 `grave`, key -> retained tombstones (retained_tombstones.h).
//                 `keys`, checkpoint LSN, ... -> the changed keys (change_index.h).
//                 `runs`, `rb`, `rf` -> the sorted runs (storage/copy/runs/README.md).
//
// A version in a sorted run is newer than all versions of its key in the other tables.
//
// In each table, the entry of a long key is in the bucket of the key's first 490 bytes.
//
// The history of a row is a chain. The row names the checkpoint whose history entries hold its next
// older versions, and each of those names the next older checkpoint. A reader follows the chain to
// the first version at or below its snapshot. If the chain ends first, the row did not exist.
//
// The floor is the lowest LSN at which an MVCC snapshot can be read. The window floor is the lowest
// LSN at which the backtrack window can be read. It follows the floor that the writer has logged
// (logged_window_floor.h), and equals the applied LSN if there is no window.
//
// Invariants:
// 1. A checkpoint, with its rows, history, trimming and state, is one LMDB transaction. After a
//    crash the group is as of its last checkpoint, which state.applied identifies.
// 2. A version at or below the applied LSN is never applied again.
// 3. A snapshot at or above the floor is read correctly if it is at or above the applied LSN, or
//    was registered before the checkpoints that passed it. Readers refuse all other snapshots.
// 4. Every LSN at or above both the window floor and the logged floor is read correctly, provided
//    that the retained tombstones are taken into account. Local keys (system_keys.h) are exempt.
// 5. No reader needs history whose checkpoint LSN is at or below both floors.
//
// Threads: the owning BaseStore calls from one thread at a time. Readers use their own read
// transactions.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/base/uuid.h"
#include "storage/copy/checkpoint/checkpoint_batch.h"
#include "storage/copy/format/row_value.h"
#include "storage/copy/group/group_env.h"
#include "storage/copy/group/history_check.h"
#include "storage/copy/group/key_set.h"
#include "storage/copy/group/space_level.h"
#include "storage/copy/runs/run_cursor.h"
#include "storage/copy/runs/run_options.h"

namespace sixfold::storage {

/// The snapshots and the backtrack window that must remain readable after a checkpoint.
struct CheckpointFloors {
  std::vector<Lsn> snapshots;  // The registered snapshots, ascending.
  Lsn window = kMaxLsn;        // The logged window floor. BaseStore sets it.

  // These return the lowest LSN that must remain readable after a checkpoint up to `to`: for
  // snapshots, for the window, and for both.
  Lsn SnapshotFloor(Lsn to) const {
    return snapshots.empty() ? to : std::min(snapshots.front(), to);
  }
  Lsn WindowFloor(Lsn to) const { return std::min(window, to); }
  Lsn Lowest(Lsn to) const { return std::min(SnapshotFloor(to), WindowFloor(to)); }
};

/// A flag in GroupState: the group is the target of a split that is still copying rows.
inline constexpr uint32_t kGroupIncomplete = 2;

/// The persistent state of a group, stored byte for byte under the key `state`.
struct GroupState {
  static constexpr uint32_t kWithoutRuns = 1, kWithRuns = 2;

  uint32_t version = kWithoutRuns;
  uint32_t flags = 0;
  uint8_t volume[16] = {};
  uint64_t group = 0;
  uint64_t applied = 0;
  uint64_t floor = 0;
  uint64_t map_changes = 0;  // GroupMap::changes() of the map that the last checkpoint used.
  uint64_t checksum = 0;     // XXH3 of the fields above, or 0 if an older release wrote the state.
};
static_assert(sizeof(GroupState) == 64);

/// Reads the state of a group. Returns NotFound in a new environment, DataLoss if the state is
/// corrupt, and FailedPrecondition if its format is unknown.
StatusOr<GroupState> ReadGroupState(MDB_txn* txn, const GroupTables& tables);
/// Returns the sorted runs of a group that has this state.
StatusOr<RunList> ReadRuns(MDB_txn* txn, const GroupTables& tables, const GroupState& state);
/// Returns an unpositioned cursor on all sorted runs of a group, in a read transaction.
StatusOr<RunCursor> OpenRunCursor(MDB_txn* txn, const GroupTables& tables);
/// Returns the window floor, below which the backtrack window cannot be read.
StatusOr<Lsn> ReadWindowFloor(MDB_txn* txn, const GroupTables& tables, const GroupState& state);

/// The statistics of one checkpoint.
struct CheckpointResult {
  size_t rows_written = 0;
  size_t rows_lost = 0;  // Corrupt entries that were overwritten or discarded.
  size_t history_written = 0;
  size_t trimmed = 0;
};

class GroupCheckpoint;

/// A protection group that is open for writing.
class BaseGroup {
 public:
  /// Opens the group, or creates it empty at LSN 0. Creation syncs several times. With
  /// `sync_later`, which is for a new group that a crash may destroy, nothing is synced before
  /// FinishAsSplitTarget(). Returns DataLoss if a table or the state is missing, and
  /// FailedPrecondition if the directory belongs to another group. `volume` is recorded in a new
  /// group. An existing one may name an ancestor of the volume (see manifest.h).
  static StatusOr<std::unique_ptr<BaseGroup>> Open(const std::string& directory, GroupId id,
                                                   const Uuid& volume, size_t map_bytes,
                                                   bool sync_later = false);

  GroupId id() const { return GroupId(state_.group); }
  /// Returns the 16 bytes of the id of the volume for which the group was created.
  std::string_view volume_bytes() const {
    return {reinterpret_cast<const char*>(state_.volume), sizeof(state_.volume)};
  }
  /// Records that the group is current up to `to`, because nothing in its range has changed since
  /// applied(). The floors stay as they are. Must not run concurrently with a checkpoint.
  Status AdvanceTo(Lsn to);
  /// Records the dropped prefixes of `from`, whose rows a merge will copy into this group.
  Status AddDeadPrefixesOf(const BaseGroup& from);
  /// Sets the change count of the group map and the end of the group's key range. Must be called
  /// before the first checkpoint and whenever the map changes.
  void SetMapPosition(uint64_t map_changes, std::string_view end) {
    map_changes_ = map_changes;
    end_ = end;
  }
  /// Returns the change count of the group map as of the last checkpoint or DeleteRowsBeyondEnd().
  uint64_t stored_map_changes() const { return state_.map_changes; }
  /// Tells the group how full its disk is. Any thread.
  void set_space_level(SpaceLevel level) { space_level_.store(level, std::memory_order_relaxed); }
  SpaceLevel space_level() const { return space_level_.load(std::memory_order_relaxed); }
  /// Sets how much memory LMDB may keep from past write transactions (see group_env.h).
  void set_memory_bytes_max(size_t bytes) { memory_bytes_max_ = bytes; }
  /// Enforces that limit after a transaction that put or deleted `changed_entries` entries, by
  /// reopening the environment if necessary.
  Status LimitMemory(size_t changed_entries);
  /// Returns the exclusive end of the group's key range. It is empty for the last group.
  const std::string& end() const { return end_; }
  /// Refuses snapshots below `to` from now on. `to` must not be above applied(). Must not run
  /// concurrently with a checkpoint.
  Status RaiseFloor(Lsn to);
  /// Refuses reads of the backtrack window below `to` from now on. Must not run concurrently with a
  /// checkpoint.
  Status RaiseWindowFloor(Lsn to);
  /// Returns the window floor. Must not run concurrently with a checkpoint.
  Lsn window_floor() const { return window_floor_; }
  /// Returns the result of ReadLoggedWindowFloor() as of applied(). Must not run concurrently with
  /// a checkpoint.
  Lsn logged_window_floor() const { return logged_window_floor_; }
  /// Returns the LSN at or below which history may have been trimmed. Must not run concurrently
  /// with a checkpoint.
  Lsn history_floor() const { return std::min(floor(), window_floor_); }
  /// Returns true if the group contains rows beyond end(). They have moved to another group in a
  /// split, or were copied for a merge that was aborted. Any thread.
  bool has_rows_beyond_end() const { return has_rows_beyond_end_.load(std::memory_order_relaxed); }
  /// Reads the table `rows` to update has_rows_beyond_end().
  Status CheckForRowsBeyondEnd();
  void MarkRowsBeyondEnd() { has_rows_beyond_end_.store(true); }
  /// Returns true if the file is much larger than its tables. Any thread.
  bool has_reclaimable_space() const {
    return reclaimable_since_txn_.load(std::memory_order_relaxed) != 0;
  }
  /// Updates has_reclaimable_space(), as every commit does.
  Status CheckReclaimableSpace();
  /// Returns free pages to the file system (see free_pages.h), unless a reader may still need them.
  /// Must not run concurrently with a checkpoint.
  Status ReleaseFreeSpace();
  /// Deletes about `bytes` of the rows beyond end(), and returns the number of bytes deleted. From
  /// then on the group's state tells readers that the map has changed. Must not run concurrently
  /// with a checkpoint.
  StatusOr<size_t> DeleteRowsBeyondEnd(size_t bytes);
  /// Deletes about `bytes` of the rows in [begin, end) in the same way.
  StatusOr<size_t> DeleteRows(std::string_view begin, std::string_view end, size_t bytes);
  /// Returns true if the table `rows` or a sorted run has an entry in [begin, end).
  StatusOr<bool> HasRows(std::string_view begin, std::string_view end) const;

  /// Returns the LSN that both floors must reach before anything more can be trimmed, such as the
  /// rows of a dropped table or history. Returns kMaxLsn if there is nothing to trim. Any thread.
  Lsn untrimmed() const { return Lsn(untrimmed_.load(std::memory_order_relaxed)); }

  /// Updates untrimmed() from the state that `txn` sees.
  Status RecordUntrimmed(MDB_txn* txn);

  // These two may be called from any thread.
  Lsn applied() const { return Lsn(applied_.load(std::memory_order_acquire)); }
  Lsn floor() const { return Lsn(floor_.load(std::memory_order_acquire)); }
  /// Initializes a new group as the target of a split, with the applied LSN, floors and dropped
  /// prefixes of `from`. The group must not be opened elsewhere before FinishAsSplitTarget().
  Status BeginAsSplitTarget(const BaseGroup& from);
  /// Marks the target of a split as complete and makes it durable.
  Status FinishAsSplitTarget();
  /// Preallocates disk space before a write transaction, in proportion to the size of the group.
  Status ReserveSpace();
  /// Returns the LMDB environment, which callers should release promptly. This and the next two
  /// functions fail as GroupEnv::Use() does.
  StatusOr<std::shared_ptr<LmdbEnv>> Env() const { return env_.Use(); }
  StatusOr<std::unique_ptr<LmdbReadTxn>> BeginRead() const;
  StatusOr<LmdbWriteTxn> BeginWrite();
  const GroupTables& tables() const { return tables_; }

  /// Returns the sorted runs. Must not run concurrently with a checkpoint.
  const RunList& runs() const { return runs_; }
  const RunOptions& run_options() const { return run_options_; }
  void set_run_options(const RunOptions& options) { run_options_ = options; }
  /// Commits a transaction that leaves the group with these sorted runs.
  Status CommitWithRuns(LmdbWriteTxn txn, RunList runs) {
    return Commit(std::move(txn), state_, window_floor_, std::move(runs));
  }
  /// Commits a transaction that changes nothing. LMDB reuses freed pages only after a further
  /// commit.
  Status CommitEmpty();

  /// Begins a checkpoint up to `to`. The caller applies keys in ascending order and then calls
  /// Finish().
  StatusOr<std::unique_ptr<GroupCheckpoint>> BeginCheckpoint(Lsn to,
                                                             const CheckpointFloors& floors);

  /// Stores the value of a key at `lsn`, or at the start of the backtrack window if that is later,
  /// in `*value`. Without a window, this is the newest value. Returns false if the row did not
  /// exist then, and may return false if it has been deleted since. Any thread.
  StatusOr<bool> GetInWindow(std::string_view user_key, Lsn lsn, std::string* value);
  /// Returns the XXH3 hash of the key, LSN and value of each live row of `keys` in order, seeded
  /// with `before`. Rows under dropped prefixes are skipped.
  StatusOr<uint64_t> Hash(const KeySpan& keys, uint64_t before);
  /// Reads the whole group. Returns an error if a row fails its checksum, or if a table cannot be
  /// read to its end or has the wrong number of entries.
  Status Verify();
  /// Returns the bytes that the pages of the group's tables occupy.
  StatusOr<size_t> Bytes();
  /// Estimates the disk space that rewriting the group would free, from free pages and from leaves
  /// that are not full. Reads a sample of the pages.
  StatusOr<uint64_t> EstimateWastedBytes();

  /// A row version from another copy.
  struct ImportedRow {
    std::string_view key;
    std::string_view value;
    Lsn lsn;
    bool tombstone = false;
  };
  /// The part of the backtrack window that imported row versions cover.
  struct ImportedWindow {
    Lsn floor = kMaxLsn;              // They include every version that is visible from here on.
    std::vector<DroppedPrefix> dead;  // The prefixes that were dropped above `floor`.
  };
  /// Returns an error if changing the rows in [begin, end) would touch a page whose structure is
  /// corrupt (see lmdb_tree.h).
  Status CheckPages(std::string_view begin, std::string_view end) const;
  /// Replaces all rows in [begin, end) with `rows`, which are ordered by key and then by LSN.
  /// Without `window`, this is a repair, and both floors rise to applied(). With it, only the
  /// window floor rises, to that of `window`, and the caller must refuse older snapshots of these
  /// keys. Returns DataLoss and changes nothing if the page structure is corrupt. Must not run
  /// concurrently with a checkpoint.
  Status ReplaceRows(std::string_view begin, std::string_view end,
                     const std::vector<ImportedRow>& rows, const ImportedWindow* window = nullptr);
  /// Raises both floors to applied(), so that a corrupt entry of the history is never read. Returns
  /// DataLoss and changes nothing if the pages of the table `meta` are corrupt. Must not run
  /// concurrently with a checkpoint.
  Status DiscardHistory(const HistoryPosition& corrupt);

 private:
  friend class GroupCheckpoint;
  BaseGroup(std::shared_ptr<LmdbEnv> env, const LmdbOptions& options)
      : env_(std::move(env), options) {}

  Status RemoveRows(MDB_txn* txn, std::string_view begin, std::string_view end) const;
  /// Replaces `*version`, which is from the table `rows`, by the version at `lsn`.
  StatusOr<bool> Rewind(MDB_txn* txn, std::string_view user_key, Lsn lsn,
                        StoredVersion* version) const;
  /// Works like GetInWindow() for a key of which the sorted runs have no version at `lsn`.
  StatusOr<bool> GetFromRows(MDB_txn* txn, std::string_view user_key, Lsn lsn,
                             StoredVersion* version) const;
  Status StoreState(MDB_txn* txn, const GroupState& state);
  StatusOr<size_t> UnusedBytes();
  Status Commit(LmdbWriteTxn txn, const GroupState& state);
  Status Commit(LmdbWriteTxn txn, GroupState state, Lsn window_floor, RunList runs);

  mutable GroupEnv env_;
  size_t memory_bytes_ = 0;  // An upper bound of the memory that LMDB holds.
  size_t memory_bytes_max_ = SIZE_MAX;
  GroupTables tables_;
  GroupState state_;
  RunList runs_;
  RunOptions run_options_;
  Lsn window_floor_;
  Lsn logged_window_floor_ = kMaxLsn;
  uint64_t map_changes_ = 0;
  std::string end_;
  std::atomic<bool> has_rows_beyond_end_ = false;
  std::atomic<SpaceLevel> space_level_ = SpaceLevel::kAmple;
  /// The transaction after which the file had space worth releasing, or 0.
  std::atomic<size_t> reclaimable_since_txn_ = 0;
  size_t unreclaimed_bytes_ = 0;  // Unused bytes that the last ReleaseFreeSpace() left in place.
  std::atomic<uint64_t> untrimmed_ = kMaxLsn.value();
  std::atomic<uint64_t> applied_ = 0;
  std::atomic<uint64_t> floor_ = 0;
};

/// Receives one live row, and returns false to stop. The views are valid only during the call.
using RowVisitor =
    std::function<StatusOr<bool>(std::string_view key, std::string_view value, Lsn lsn)>;
/// Receives the error for a row that is corrupt.
using CorruptionVisitor = std::function<void(const Status& corruption)>;
/// Receives the key and the size of each stored entry before it is read, whether or not it has a
/// live row. Returns false to end the scan there.
using EntryVisitor = std::function<bool(std::string_view stored, size_t bytes)>;
/// Visits the live rows in [begin, end) in key order, and skips rows under dropped prefixes. An
/// empty `end` means no upper bound. A corrupt row is reported to `on_corruption`; if that is null,
/// the scan ends with the error.
Status VisitRows(MDB_txn* txn, const GroupTables& tables, std::string_view begin,
                 std::string_view end, const RowVisitor& visit,
                 const CorruptionVisitor& on_corruption = nullptr,
                 const EntryVisitor& on_entry = nullptr);
/// Visits the live rows in one entry of the table `rows`, which is a single row or a bucket of long
/// keys. Skips keys before `begin`. Returns false if `visit` has asked to stop.
StatusOr<bool> VisitStored(std::string_view stored, std::string_view bytes,
                           const std::vector<DroppedPrefix>& dead, std::string_view begin,
                           const RowVisitor& visit, const CorruptionVisitor& on_corruption);
/// Returns the bytes that the pages of a group's tables occupy.
StatusOr<size_t> GroupBytes(MDB_txn* txn, const GroupTables& tables);
/// Returns the part of those bytes that holds history, tombstones and the change index.
StatusOr<size_t> GroupHistoryBytes(MDB_txn* txn, const GroupTables& tables);
/// Returns the key under which the table `meta` records a dropped prefix.
std::string DeadPrefixKey(const DroppedPrefix& dropped);
/// Returns the LSN that both floors must reach before the rows under a prefix may be removed. The
/// commit time index is read only at its newest state, so its rows may be removed at once.
Lsn RemovableFrom(const DroppedPrefix& dropped);
/// Returns true if `key` starts with one of the dropped prefixes.
bool HasDeadPrefix(const std::vector<DroppedPrefix>& dead, std::string_view key);
/// Returns true if the entry `stored` of the table `rows`, whose value is `bytes`, is under one of
/// the dropped prefixes and has not been written since the drop. A cluster that rejoins a global
/// database writes rows under prefixes that it had dropped.
bool IsDeadRow(std::span<const DroppedPrefix> dead, std::string_view stored,
               std::string_view bytes);
/// Returns true if the version of `key` from `lsn` is under a prefix that has been dropped since.
bool IsDeadVersion(std::span<const DroppedPrefix> dead, std::string_view key, Lsn lsn);

/// Returns the dropped prefixes whose rows have not all been removed yet, by ascending LSN.
StatusOr<std::vector<DroppedPrefix>> ReadDeadPrefixes(MDB_txn* txn, const GroupTables& tables);

}  // namespace sixfold::storage
