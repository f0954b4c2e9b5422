// The base of one copy: the group map and the groups' environments. Written by the AZ's daemon from
// one thread at a time (a background one: a drain syncs to disk); numbers and GetNewest from any.
//
// A drain returns only when it is durable. The copy's applied LSN is the lowest of its groups'; a
// drain that died amid its groups is repeated, and groups that have it skip it.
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
#include "storage/copy/checkpoint/stretch.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/group/group_map.h"
#include "storage/copy/split/regrouping.h"

namespace sixfold::storage {

/// What a drain to `to` of a copy behind this recent layer must keep. Publishes `to` first, so that
/// a snapshot registered too late to be seen here is refused to its reader (snapshot_table.h).
/// Snapshots held longer than `oldest_ns` (0: no limit) are not kept.
DrainFloors PrepareDrain(RecentLayer& recent, Lsn to, uint64_t now_ns = 0, uint64_t oldest_ns = 0);

struct BaseOptions {
  std::string directory;  // made where missing
  Uuid volume;
  // Of each group: address space, of which a process has 128 TiB for all of them. Far beyond the
  // largest limit that a group may have, so that one that waits for its split goes on growing.
  size_t map_bytes = size_t{64} << 30;
  size_t memory_bytes = size_t{512} << 20;  // that all groups together keep between drains
  std::vector<std::string> split_keys;      // of a new base: where its groups are cut
};

class BaseExport;
class GroupCheck;

class BaseStore {
 public:
  /// Opens the base, or creates it empty at LSN 0 if it has no files at all. Returns DataLoss if
  /// some of its files are missing or corrupt.
  static StatusOr<std::unique_ptr<BaseStore>> Open(const BaseOptions& options);
  /// Removes a base from its disk. Nobody may have it open for writing.
  static Status Wipe(const std::string& directory);
  /// Where a copy of another base lies until it takes the place of this one (base_image.h).
  static std::string ImportDirectory(const std::string& directory) { return directory + ".import"; }

  const std::string& directory() const { return options_.directory; }
  Lsn applied_lsn() const;
  /// Returns the applied LSN of the group that holds `key`. It is above applied_lsn() if a
  /// checkpoint was interrupted after it had committed that group.
  Lsn AppliedLsnOf(std::string_view key) const;
  Lsn floor() const;
  const GroupMap& map() const { return map_; }

  /// Takes a stretch of (applied_lsn(), to] into the base. Versions at or below applied are
  /// skipped; its changes of groups are remembered. Each group is a part for `worker`, whose job
  /// this is; null: one after the other.
  StatusOr<DrainResult> Drain(Stretch& stretch, Lsn to, const DrainFloors& floors,
                              BackgroundWorker* worker = nullptr);

  /// Given these floors there is much left that nobody sees any more. Each drain trims some …
  bool HasUntrimmed(const DrainFloors& floors) const;
  /// … and this some more. As a job of `worker`, in turn with drains.
  Status TrimMore(const DrainFloors& floors, BackgroundWorker& worker);

  /// Its history was kept for snapshots that somebody else registered: none below applied_lsn() is
  /// served any more. In turn with drains.
  Status RaiseFloor();

  // Splits and merges of groups, after the drains that met their records (regrouping.h). The map of
  // a base that was drained and has none left to do follows from the log alone.
  /// Those to be done; any thread.
  std::vector<GroupChange> group_changes() const;
  /// There are some, or something of the last ones is still to be removed. Home thread.
  bool regrouping() const;
  /// … and RegroupStep can get on with it: no drain is to come first. In turn with drains.
  bool may_regroup() const;
  /// Files take much more than their tables need: RegroupStep gives it back when it has nothing
  /// else to do. Home thread.
  bool has_spare() const;
  /// Makes the groups return even small amounts of free pages to the file system. Home thread.
  void SetLowOnSpace(bool low);
  /// Gets on with it by about `bytes` of rows that are copied or removed. How many it were. On a
  /// background thread, in turn with drains.
  StatusOr<size_t> RegroupStep(size_t bytes);
  /// The last step changed the map on disk: InstallMap() is to be called before anything else is
  /// done with the base.
  bool has_new_map() const { return next_map_.has_value(); }
  /// Takes over what RegroupStep prepared. On the home thread: a group may go. Readers open the
  /// base anew then.
  Status InstallMap();
  /// As in the map; home thread.
  BaseGroup& group(size_t index) const { return *groups_[index]; }
  StatusOr<std::vector<uint64_t>> BytesOfGroups() const;

  /// The newest value of a key; false: no row.
  StatusOr<bool> GetNewest(std::string_view key, std::string* value) const;
  /// XXH3 over all live rows at `at`, however they are cut into groups. FailedPrecondition unless
  /// applied_lsn() == at.
  StatusOr<uint64_t> RangeHash(Lsn at) const;
  /// Reads all of it; not OK where anything is damaged (BaseGroup::Verify).
  Status Verify() const;
  StatusOr<uint64_t> Bytes() const;
  /// The groups' environments, but for those that cannot be opened.
  std::vector<std::shared_ptr<LmdbEnv>> Envs() const;

  /// All rows as of the LSN it says, while drains go on.
  StatusOr<std::unique_ptr<BaseExport>> Export() const;
  /// Makes the rows of `chunk`, of an export at applied_lsn(), those of [begin, end): ends are
  /// RangeEnd()s, or "". DataLoss where more than rows is damaged. In turn with drains.
  Status ReplaceRows(std::string_view begin, std::string_view end, std::string_view chunk);

 private:
  explicit BaseStore(BaseOptions options) : options_(std::move(options)) {}

  struct Share;
  std::vector<Share> SharesOfDrain(Lsn to);
  DrainFloors WithWindow(DrainFloors floors) const;
  StatusOr<DrainFloors> StoreWindow(const DrainFloors& floors);
  Status Remember(const std::vector<GroupChange>& logged, Lsn to);
  Status ReplaceGroupChanges(std::vector<GroupChange> changes);
  Status BeginRegrouping(const GroupChange& change);
  Status FinishRegrouping();
  void GiveUpRegrouping();
  bool AllHave(Lsn lsn) const;
  void PlaceGroups();
  Status FindGone();
  StatusOr<bool> RemoveGone();
  StatusOr<size_t> GiveSpareBack();

  BaseOptions options_;
  GroupMap map_;
  std::vector<std::unique_ptr<BaseGroup>> groups_;
  std::vector<Moment> moments_;  // as their file has them
  std::unique_ptr<Regrouping> regrouping_;
  std::optional<GroupMap> next_map_;  // by RegroupStep, for InstallMap

  mutable Mutex changes_mutex_;
  std::vector<GroupChange> group_changes_
      ABSL_GUARDED_BY(changes_mutex_);  // the first one is under way
  std::vector<std::string> gone_
      ABSL_GUARDED_BY(changes_mutex_);  // directories of groups that are in no map any more
};

/// All rows of a base as of one LSN. Holds read transactions: keep it no longer than it is read.
/// One thread at a time.
class BaseExport {
 public:
  Lsn lsn() const { return lsn_; }
  const GroupMap& map() const { return map_; }
  /// Those that were still to be done.
  const std::vector<GroupChange>& group_changes() const { return group_changes_; }
  /// Of a group, as in the map.
  LmdbReadTxn& txn(size_t group) const { return *txns_[group]; }
  /// For who wants to read all of a group: is anything damaged? Not to outlive this.
  std::unique_ptr<GroupCheck> Check(size_t group) const;
  /// Rows of [begin, end), as VisitRows().
  Status Visit(std::string_view begin, std::string_view end, const RowVisitor& visit,
               const DamageVisitor& damaged) const;
  /// … as one chunk of bytes (docs/formats/base.md, "Rows").
  StatusOr<std::string> ChunkOf(std::string_view begin, std::string_view end) const;

 private:
  friend class BaseStore;
  std::vector<std::unique_ptr<LmdbReadTxn>> txns_;
  std::vector<GroupTables> tables_;
  GroupMap map_;
  Lsn lsn_;
  std::vector<GroupChange> group_changes_;
};

/// The rows of a chunk, as views into it. DataLoss where it is not as it was made.
StatusOr<std::vector<BaseGroup::ImportedRow>> RowsOfChunk(std::string_view chunk);

}  // namespace sixfold::storage
