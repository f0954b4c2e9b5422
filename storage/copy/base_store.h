// The base store is the durable, ordered row store of one copy. It consists of a manifest and one
// LMDB environment for each protection group. A protection group is a key range. The manifest lists
// these ranges and the mount that holds each (manifest.h). Checkpoints write committed changes into
// the base store in bulk. Groups are opened on demand (group_table.h).
//
// Threads: the storage daemon of the AZ writes it from one thread at a time, which is a background
// thread because a checkpoint syncs to disk. The LSN accessors and the Get functions may be called
// from any thread. "Home thread" means the thread of the daemon's event loop.
//
// Durability: a checkpoint is durable when it returns. It writes only the groups that have changed,
// and then advances the applied LSN in the manifest. A checkpoint that was interrupted before that
// is repeated, and the groups that already have it skip it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/runtime/background_worker.h"
#include "core/base/status.h"
#include "storage/copy/checkpoint/checkpoint_batch.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/manifest/checkpoint_plan.h"
#include "storage/copy/manifest/group_mover.h"
#include "storage/copy/manifest/group_table.h"
#include "storage/copy/split/group_split.h"

namespace sixfold::storage {

/// Returns the MVCC read snapshots that a checkpoint up to `to` must preserve. It publishes `to`
/// before it reads the snapshot table, so that a reader that registers too late is refused (see
/// snapshot_table.h). Snapshots older than `oldest_ns` nanoseconds are not preserved; 0 means no
/// limit.
CheckpointFloors PrepareCheckpoint(RecentLayer& recent, Lsn to, uint64_t now_ns = 0,
                                   uint64_t oldest_ns = 0);

class BaseExport;
class GroupCheck;

/// Complements the live rows of a key range with all else that the backtrack window can read there
/// (range_history.h). The default value stands for a range that comes without history.
struct RangeHistory {
  BaseGroup::ImportedWindow window;
  bool shortened = false;                        // Its floor is above the logged window floor.
  std::vector<BaseGroup::ImportedRow> versions;  // In no particular order.
};

/// The writable base store of one copy.
class BaseStore {
 public:
  /// Opens the base store, or creates it empty at LSN 0 if it has no files at all. Returns DataLoss
  /// if some of its files are missing or corrupt, Unavailable if a mount that holds groups is not
  /// among the options, and FailedPrecondition if it belongs to another volume. The files of an
  /// older release are upgraded.
  static StatusOr<std::unique_ptr<BaseStore>> Open(const BaseOptions& options);
  /// Deletes the directory of a base store, which must not be open for writing. Its groups on other
  /// mounts are deleted when the next base store is created in its place.
  static Status Wipe(const std::string& directory);
  /// Returns the directory in which an imported base store is built before it replaces the one in
  /// `directory` (see base_image.h).
  static std::string ImportDirectory(const std::string& directory);

  const std::string& directory() const { return options_.directory; }
  /// Returns the LSN up to which all groups are current.
  Lsn applied_lsn() const { return groups_->applied(); }
  /// Returns the applied LSN of the group that holds `key`. It is above applied_lsn() if a
  /// checkpoint was interrupted after it had committed that group.
  Lsn AppliedLsnOf(std::string_view key) const;
  /// Returns the highest floor of all groups. A floor is the lowest LSN at which a snapshot can
  /// still be read.
  Lsn floor() const { return groups_->totals().floor; }
  const GroupMap& map() const { return map_; }
  /// Returns a copy of the manifest. Any thread.
  Manifest manifest() const { return groups_->manifest(); }
  /// Returns statistics about all groups, without opening any. Any thread.
  GroupTotals totals() const { return groups_->totals(); }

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

  /// Returns the next merge of sorted runs, as PlanMerge() describes. Any thread.
  std::optional<PlannedMerge> NextMerge(double progress,
                                        const std::set<size_t>& skipped = {}) const {
    return groups_->NextMerge(progress, skipped);
  }
  /// Merges one slice. Unless the merge is overdue, it does nothing while a long reader keeps the
  /// group from reusing pages. Must not run concurrently with a checkpoint.
  StatusOr<MergeSlice> MergeRuns(const PlannedMerge& merge, const CheckpointFloors& floors);

  /// Raises the floor to the applied LSN, so that older snapshots are refused. This is needed when
  /// the history was retained for a different set of snapshots. Must not run concurrently with a
  /// checkpoint.
  Status RaiseFloor();

  /// Returns the lowest LSN at which this copy can read the backtrack window, or kMaxLsn if there
  /// is none. Must not run concurrently with a checkpoint.
  Lsn window_floor() const;
  /// Tells readers that this copy lacks history before `lsn`, or before its applied LSN if that is
  /// lower. Must not run concurrently with a checkpoint.
  Status MarkWindowLost(Lsn lsn = kMaxLsn);
  /// Gives up the history of the group at `index`, in which CheckHistory() has found a corrupt
  /// entry. Must not run concurrently with a checkpoint.
  Status DiscardHistory(size_t index, const HistoryPosition& corrupt);

  // A split or merge is carried out after the checkpoint that contains its log record (see
  // group_split.h). Once none is pending, the group map is determined by the log alone.

  /// Returns the pending splits and merges, in log order. Any thread.
  std::vector<GroupChange> group_changes() const { return groups_->changes(); }
  /// Returns true if a split or merge is pending, or an earlier one has left rows or directories to
  /// remove. Home thread.
  bool has_pending_splits() const;
  /// Returns true if such work is pending and SplitStep() can do it without waiting for another
  /// checkpoint or for free space. Must not run concurrently with a checkpoint.
  bool can_advance_split() const;
  /// Returns true if the files are much larger than their tables. SplitStep() releases the space
  /// when it has nothing else to do. Home thread.
  bool has_reclaimable_space() const;
  /// Tells the groups how full their disk is. Home thread.
  void SetSpaceLevel(SpaceLevel level) { groups_->SetSpaceLevel(level); }
  /// Advances the pending split or merge by copying or removing about `bytes` of rows. Returns the
  /// number of bytes processed. Runs on a background thread, and not concurrently with a
  /// checkpoint.
  StatusOr<size_t> SplitStep(size_t bytes);
  /// Returns true if the last SplitStep() has changed the group map on disk. InstallMap() must then
  /// be called before any other operation.
  bool has_new_map() const { return next_manifest_.has_value(); }
  /// Switches to the group map that SplitStep() has stored. Readers must then reopen the base
  /// store. Home thread only, because map() changes.
  Status InstallMap();
  /// Returns the group at `index` in the map, for reading. It stays open while the pointer is held.
  StatusOr<std::shared_ptr<BaseGroup>> OpenGroup(size_t index) const {
    return groups_->Read(index);
  }
  /// Returns the bytes in use in each group, in the order of the map.
  StatusOr<std::vector<uint64_t>> BytesOfGroups() const;

  // Moves and switches give groups new directories with the same contents (group_mover.h). They run
  // on a background thread, and not concurrently with a checkpoint. Readers follow by themselves,
  // but hold on to the old files until they reopen the base store. SplitStep() removes those files.

  /// Replaces the list of mounts. A mount for which UsesMount() is true must stay. Any thread.
  void SetMounts(std::vector<DataMount> mounts) { mover_.SetMounts(std::move(mounts)); }
  /// Returns true if the base store has files of groups on the mount. Home thread, while no split
  /// step or move step is running.
  bool UsesMount(const DataMount& mount) const;
  /// Starts to move a group to `to`, which may be its present mount. Returns Unavailable while a
  /// split or merge is in progress.
  Status BeginMove(GroupId id, MountLabel to);
  /// Starts to move the group at `index` to a new file on its present mount. Returns false if it
  /// must wait for another move, for a split or merge, or until the free space is `space_factor`
  /// times its size.
  StatusOr<bool> BeginRewrite(size_t index, uint64_t space_factor);
  /// Abandons the move in progress, if there is one.
  void AbortMove() { mover_.Abort(); }
  /// Advances the move in progress by about `bytes`, or starts the next move that the mounts call
  /// for. It does nothing while a split or merge is in progress. An error abandons the move.
  StatusOr<MoveStep> AdvanceMove(size_t bytes);
  /// Returns true while a move is in progress. Any thread.
  bool moving() const { return mover_.destination().has_value(); }
  /// Durably switches all of these groups, or none, to the directories that `build` fills. A split,
  /// merge or move in progress starts over.
  Status SwitchGroups(const std::vector<GroupId>& ids, const GroupBuilder& build);

  // A base store holds only some ranges if the volume is spread over nodes (held_ranges.h). These
  // functions must not run concurrently with a checkpoint. If one of them has changed the held
  // ranges, has_new_map() is true.

  /// Durably replaces the held ranges. They must not include keys for which rows are missing.
  Status StoreHeldRanges(const HeldRanges& held);
  /// Adds `span`, of which no key may be held yet, to the held ranges. `chunk` and `history` are
  /// from an export at applied_lsn(). The window floor of the copy rises to that of `history`.
  Status ImportRange(const KeySpan& span, std::string_view chunk, const RangeHistory& history = {});
  /// Durably sets a local row (system_keys.h), as if a commit at applied_lsn() had. All copies of
  /// the volume must do the same before anything reads them.
  Status SetLocalRow(std::string_view key, std::string_view value);
  /// Deletes about `bytes` of the rows from `from` on that are not held. Returns the key at which
  /// to continue, or nullopt if none are left.
  StatusOr<std::optional<std::string>> DeleteLeftovers(std::string_view from, size_t bytes);
  /// Schedules splits and merges without a log record, unless others are pending. Their LSNs are
  /// ignored. Requires map().placed().
  Status AddLocalGroupChanges(std::vector<GroupChange> changes);

  /// Stores the newest value of `key` in `*value`. Returns false if there is no such row.
  StatusOr<bool> GetNewest(std::string_view key, std::string* value) const {
    return GetInWindow(key, kMaxLsn, value);
  }
  /// Reads an older value of `key`, as BaseGroup::GetInWindow() describes.
  StatusOr<bool> GetInWindow(std::string_view key, Lsn lsn, std::string* value) const;
  /// Returns an XXH3 hash of the live rows of `keys`, which does not depend on the group
  /// boundaries. Returns FailedPrecondition unless every group is current up to exactly `at`.
  StatusOr<uint64_t> RangeHash(Lsn at, const KeySpan& keys = {}) const;
  /// Reads the whole base store and returns an error if anything is corrupt (see
  /// BaseGroup::Verify).
  Status Verify() const;
  /// Returns the bytes in use in all groups.
  StatusOr<uint64_t> Bytes() const;
  /// Returns the LMDB environments of the groups that are open.
  std::vector<std::shared_ptr<LmdbEnv>> Envs() const;

  /// Returns a consistent view of all rows, which later checkpoints do not change. Returns
  /// Unavailable if a checkpoint has committed only some of its groups. `with_metas` is for images.
  StatusOr<std::unique_ptr<BaseExport>> Export(bool with_metas = false) const;
  /// Replaces the rows in [begin, end) with those of `chunk`, which must come from an export at
  /// applied_lsn(). Each bound is empty or a result of RangeEnd(). Returns DataLoss if the page
  /// structure is corrupt as well as the rows. Must not run concurrently with a checkpoint.
  Status ReplaceRows(std::string_view begin, std::string_view end, std::string_view chunk);

 private:
  BaseStore(BaseOptions options, std::shared_ptr<GroupTable> groups);

  /// A split or merge in progress, and the existing groups that it keeps open.
  struct Split {
    std::shared_ptr<BaseGroup> from;
    std::shared_ptr<BaseGroup> merged_into;  // Null in a split.
    GroupEntry made;                         // The place of the group that a split creates.
    std::string made_directory;
    std::unique_ptr<GroupSplit> copy;
  };
  using GroupTasks = std::map<size_t, GroupTask>;

  /// The splits and merges that have no log record are numbered from here, above all LSNs.
  static constexpr Lsn kFirstLocalGroupChange{uint64_t{1} << 62};

  StatusOr<CheckpointResult> WriteCheckpoint(CheckpointBatch& batch, Lsn to,
                                             const CheckpointFloors& floors,
                                             BackgroundWorker* worker);
  Status InterruptGroupCopies();
  Status WriteRows(const KeySpan& span, const std::vector<BaseGroup::ImportedRow>& rows,
                   const BaseGroup::ImportedWindow* window);
  StatusOr<bool> DeleteLeftoversOfGroup(size_t index, const KeySpan& span, size_t bytes);
  /// Makes sure that the layout in memory is the one on disk, before groups are written.
  Status PrepareChange();
  /// Calls `change` with a group, and updates the group's entry in memory.
  Status ChangeGroup(size_t index, const std::function<Status(BaseGroup&)>& change);
  StatusOr<GroupTasks> PlanGroupTasks(CheckpointBatch& batch, Lsn to,
                                      const CheckpointFloors& floors);
  Status RecordIntent(const GroupTasks& tasks, const std::vector<GroupChange>& logged, Lsn to);
  StatusOr<CheckpointResult> RunGroupTasks(const GroupTasks& tasks, CheckpointBatch& batch, Lsn to,
                                           const CheckpointFloors& floors,
                                           BackgroundWorker* worker);
  void CheckpointMove(CheckpointBatch& batch, Lsn to, const CheckpointFloors& floors);
  Status RecordCheckpoint(Lsn to);
  /// Returns the group that holds the logged window floor. Its own window floor is that of the
  /// copy.
  GroupTable::Group WindowGroup() const;
  /// Returns the logged window floor. It is LSN 0, which retains all history, until a new storage
  /// node has copied that row.
  StatusOr<Lsn> LoggedWindowFloor() const;
  /// Returns `floors` with the window floor that trimming between checkpoints may use.
  CheckpointFloors WithWindow(CheckpointFloors floors) const;
  Status BeginSplit(const GroupChange& change);
  Status PrepareMerge(size_t index, const GroupChange& change, Split* split);
  Status PrepareSplit(size_t index, const GroupChange& change, Split* split);
  Status FinishSplit();
  void AbortSplit();
  bool AllGroupsApplied(Lsn lsn) const;
  bool HasRoomFor(const GroupChange& change) const;
  /// Returns the mount for the group that a split of the group at `index` creates.
  MountLabel MountOfNewGroup(size_t index) const;
  StatusOr<size_t> DeleteRowsBeyondEnd(size_t index, size_t bytes);
  StatusOr<size_t> ReleaseFreeSpace();

  const BaseOptions options_;
  const std::shared_ptr<GroupTable> groups_;  // Exports hold weak pointers to it.
  GroupMap map_;
  ObsoleteDirectories obsolete_;
  GroupMover mover_;
  std::optional<Split> split_;
  std::optional<Manifest> next_manifest_;  // Set by SplitStep() for InstallMap().
};

/// A consistent view of all rows of a base store at one LSN. It holds read transactions (see
/// group_pins.h), so it should be destroyed as soon as it has been read. In a base store of more
/// than `open_groups_max` groups, reads return Unavailable once that many groups have changed or
/// the base store has been closed. One thread at a time.
class BaseExport {
 public:
  Lsn lsn() const { return pins_->lsn(); }
  const GroupMap& map() const { return map_; }
  /// Returns the splits and merges that were pending when the export was taken.
  const std::vector<GroupChange>& group_changes() const { return group_changes_; }
  /// Returns a read transaction on the group at this index in the map.
  GroupPins::Snapshot Group(size_t index) const;
  /// Declares that a group will not be read again, so that it need not stay open.
  void Release(size_t index) { pins_->Release(map_.group(index).id); }
  /// Returns an object that checks one group for corruption. It must not outlive the export or be
  /// used after the next call.
  StatusOr<std::unique_ptr<GroupCheck>> Check(size_t index);
  /// Visits the live rows in [begin, end) across all groups. See VisitRows(). Returns NotHeld()
  /// unless the base store holds all of these keys.
  Status Visit(std::string_view begin, std::string_view end, const RowVisitor& visit,
               const CorruptionVisitor& on_corruption,
               const EntryVisitor& on_entry = nullptr) const;
  /// Returns the live rows in [begin, end), encoded as one chunk (docs/internals/formats/base.md,
  /// "Rows").
  StatusOr<std::string> ChunkOf(std::string_view begin, std::string_view end) const;

 private:
  friend class BaseStore;
  std::weak_ptr<GroupTable> groups_;
  std::shared_ptr<GroupPins> pins_;
  std::shared_ptr<GroupSnapshot> checked_;  // The group of the last Check().
  GroupMap map_;
  std::vector<GroupChange> group_changes_;
};

/// Decodes a chunk into rows that point into it. Returns DataLoss if the chunk is corrupt.
StatusOr<std::vector<BaseGroup::ImportedRow>> RowsOfChunk(std::string_view chunk);

}  // namespace sixfold::storage
