// One checkpoint of one protection group: an LMDB write transaction that applies a CheckpointBatch
// key by key. If it is destroyed before Finish(), it has no effect.
//
// A corrupt row that is about to be replaced does not stop the checkpoint, because the new version
// removes the corruption. The floors (the lowest readable LSNs; see base_group.h) are raised, so
// that snapshots that needed the old version or its history are refused.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/copy/format/row_value.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/group/change_index.h"
#include "storage/copy/group/retained_tombstones.h"
#include "storage/lmdb/insert_run.h"
#include "storage/lmdb/page_spiller.h"
#include "storage/lmdb/scan_ahead.h"

namespace sixfold::storage {

/// A checkpoint in progress, as returned by BaseGroup::BeginCheckpoint().
class GroupCheckpoint {
 public:
  /// These limit how many entries and dropped rows one checkpoint removes. The rest waits for the
  /// next checkpoint. So that trimming keeps up, twice the number of versions that the checkpoint
  /// has added to the history is allowed on top of kTrimEntries.
  static constexpr size_t kTrimEntries = 50'000;
  static constexpr size_t kDeadRows = 50'000;

  ~GroupCheckpoint();
  GroupCheckpoint(const GroupCheckpoint&) = delete;
  GroupCheckpoint& operator=(const GroupCheckpoint&) = delete;

  /// Writes the versions of one key, which are ordered by ascending LSN, to the table `rows`. Keys
  /// must ascend from call to call. The versions must include those that the sorted runs have, and
  /// the caller must remove them there.
  Status Apply(std::string_view user_key, std::span<const CheckpointVersion> versions);

  /// Returns the sorted runs that the group will have after the checkpoint.
  RunList& runs() { return runs_; }
  RunTable run_table() const { return {txn_.get(), group_.tables().meta}; }
  /// Removes the versions that a later one hides from every reader.
  void Prune(std::string_view user_key, std::vector<CheckpointVersion>* versions) const;
  /// Takes the place of Apply() for a key that the caller has added to a sorted run. `lsn` is that
  /// of its newest version, and `bytes` is its size.
  Status RecordInRun(std::string_view user_key, Lsn lsn, size_t bytes);

  /// Records a dropped prefix. Its rows are removed once both floors have passed its LSN.
  Status AddDeadPrefix(const DroppedPrefix& dropped);
  /// Trims obsolete entries, stores the state and commits. The checkpoint is durable when this
  /// returns OK.
  StatusOr<CheckpointResult> Finish();

 private:
  friend class BaseGroup;
  enum class Purpose { kCheckpoint, kRepair, kImport };
  GroupCheckpoint(BaseGroup& group, LmdbWriteTxn txn, Purpose purpose, Lsn to,
                  const CheckpointFloors& floors);
  Status OpenCursors();

  // The bucket of long keys that is being rewritten. It is stored when the checkpoint moves on to a
  // key outside it.
  struct RowBucket {
    std::string prefix;  // Empty if no bucket is open.
    std::map<std::string, std::string, std::less<>> rows;
    /// Maps a suffix to its replaced versions, newest first.
    std::map<std::string, std::vector<std::string>, std::less<>> history;
    std::vector<std::string> tombstones;
    bool changed = false;
  };

  /// Reads the stored version of a key, and returns false if there is none. If the row is corrupt,
  /// it sets `*corruption` instead of `*old`.
  StatusOr<bool> ReadOld(std::string_view user_key, StoredVersion* old, Status* corruption);
  /// Moves on to the next key of Apply(), and then works as ReadOld() does.
  StatusOr<bool> AdvanceTo(std::string_view user_key, StoredVersion* old, Status* corruption);
  /// Gives up the older versions of a corrupt row, by raising both floors to the checkpoint's LSN.
  Status DiscardHistory(std::string_view user_key, const Status& corruption);
  Status WriteRow(std::string_view user_key, const StoredVersion& version);
  Status RemoveRow(std::string_view user_key);
  Status WriteHistory(std::string_view user_key, const std::vector<StoredVersion>& newest_first);
  Status RecordTombstone(std::string_view user_key);
  Status EnterBucket(std::string_view user_key);
  Status FlushBucket();
  /// Returns true if a change of the key at `lsn` can be undone by the backtrack window.
  bool IsInWindow(std::string_view user_key, Lsn lsn) const;
  /// Returns true if a snapshot or the window can read the key at an LSN in [from, until).
  bool IsVisibleToReaders(std::string_view user_key, Lsn from, Lsn until) const;
  /// Stores the result of a deletion. `exists` is true if the key is in the table `rows`.
  Status WriteDeletion(std::string_view user_key, const StoredVersion& tombstone, bool exists);
  /// Adds a key whose newest change is at `lsn` to the change index, if the window needs it.
  Status IndexChange(std::string_view user_key, Lsn lsn, bool exists);

  Status TrimHistory();
  Status TrimChangeIndex();
  Status TrimTombstones();
  Status TrimDeadPrefixes();
  /// Removes some of the keys under a dropped prefix from the runs. Returns true if none remain.
  StatusOr<bool> TrimRuns(const DroppedPrefix& dropped);
  /// Returns the flags for a put of an entry whose key starts with the LSN of the checkpoint.
  unsigned AppendFlags() const;
  Status RemoveTombstone(std::string_view stored, std::string_view payload);
  Status RetainTombstone(std::string_view user_key, const StoredVersion& tombstone);
  /// Removes the obsolete retained tombstones at a stored key, and adds `fresh` unless it is null.
  Status UpdateRetainedTombstones(std::string_view stored, const RetainedTombstone* fresh);
  Lsn history_floor() const { return std::min(floor_, window_floor_); }
  size_t trim_entries_max() const { return kTrimEntries + 2 * result_.history_written; }

  BaseGroup& group_;
  LmdbWriteTxn txn_;
  Purpose purpose_;
  Lsn to_;
  Lsn floor_;
  Lsn window_floor_;
  CheckpointFloors floors_;
  MDB_cursor* rows_ = nullptr;
  bool row_found_ = false;    // True if `rows_` is positioned on the current key.
  std::string last_row_key_;  // The greatest key in `rows`. Greater keys are appended.
  bool rows_empty_ = false;
  /// The key in `rows` after the last plain key that ReadOld() has not found; empty if none.
  std::string next_row_key_;
  /// The value of `next_row_key_` for the previous key, if that was inserted and indexed.
  std::optional<std::string> gap_end_;
  InsertRun run_;
  PageSpiller spiller_;
  ScanAhead ahead_;
  RowBucket bucket_;
  ChangeIndexWriter changes_;
  RunList runs_;
  CheckpointResult result_;
};

}  // namespace sixfold::storage
