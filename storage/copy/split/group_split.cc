#include "storage/copy/split/group_split.h"

#include <lmdb.h>

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/format/row_value.h"
#include "storage/copy/group/change_index.h"
#include "storage/copy/group/retained_tombstones.h"
#include "storage/copy/group/stored_key_cursor.h"
#include "storage/copy/runs/run_writer.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/scan_ahead.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {
namespace {

/// Copies one slice, in a read transaction of the source group and a write transaction of the
/// target group.
class CopySlice {
 public:
  static StatusOr<CopySlice> Begin(const BaseGroup& from, BaseGroup& to) {
    RETURN_IF_ERROR(to.ReserveSpace());
    ASSIGN_OR_RETURN(auto read, from.BeginRead());
    ASSIGN_OR_RETURN(LmdbWriteTxn write, to.BeginWrite());
    CopySlice slice(from, to, std::move(read), std::move(write));
    if (int code = GuardedCursorOpen(slice.read_->get(), from.tables().rows, &slice.rows_))
      return LmdbStatus(code, "split or merge: open rows");
    if (int code = GuardedCursorOpen(slice.read_->get(), from.tables().history, &slice.history_))
      return LmdbStatus(code, "split or merge: open history");
    ASSIGN_OR_RETURN(slice.dead_, ReadDeadPrefixes(slice.read_->get(), from.tables()));
    std::erase_if(slice.dead_, [&](const DroppedPrefix& dropped) {
      return RemovableFrom(dropped) > slice.floor_;
    });
    return slice;
  }
  CopySlice(CopySlice&& other) noexcept
      : from_(other.from_),
        to_(other.to_),
        read_(std::move(other.read_)),
        write_(std::move(other.write_)),
        rows_(std::exchange(other.rows_, nullptr)),
        history_(std::exchange(other.history_, nullptr)),
        floor_(other.floor_),
        dead_(std::move(other.dead_)) {}
  ~CopySlice() {
    if (rows_ != nullptr) mdb_cursor_close(rows_);
    if (history_ != nullptr) mdb_cursor_close(history_);
  }

  /// Copies about `bytes` of the rows in [*position, end) and returns the number of bytes copied.
  /// Sets `*complete` if no rows remain, and otherwise advances `*position`.
  StatusOr<size_t> CopyRows(std::string* position, std::string_view end, size_t bytes,
                            bool* complete) {
    MDB_val key = ValOf(*position), value;
    int code = GuardedCursorGet(rows_, &key, &value, MDB_SET_RANGE);
    size_t copied = 0;
    ScanAhead ahead;
    while (code == MDB_SUCCESS && (end.empty() || ViewOf(key) < end)) {
      if (copied >= bytes) {
        position->assign(ViewOf(key));
        return copied;
      }
      ahead.At(read_->get(), "rows", ViewOf(key));
      const std::string_view stored = ViewOf(key), row = ViewOf(value);
      const size_t before = put_bytes_;
      // Skip dropped rows, because the target group may already have forgotten their prefix.
      if (!IsDeadRow(dead_, stored, row)) RETURN_IF_ERROR(CopyRow(stored, row));
      copied += std::max(stored.size() + row.size(), put_bytes_ - before);
      code = GuardedCursorGet(rows_, &key, &value, MDB_NEXT);
    }
    if (code != MDB_SUCCESS && code != MDB_NOTFOUND)
      return LmdbStatus(code, "split or merge: read rows");
    *complete = true;
    return copied;
  }
  /// Copies about `bytes` of the retained tombstones in [begin, end), with their history. Returns
  /// the stored key at which to resume, or nullopt if none remain.
  StatusOr<std::optional<std::string>> CopyRetainedTombstones(std::string begin,
                                                              std::string_view end, size_t bytes) {
    const RetainedTombstones from(read_->get(), from_.tables());
    for (size_t copied = 0;;) {
      ASSIGN_OR_RETURN(auto stored, from.FirstIn(begin, end));
      if (!stored.has_value() || copied >= bytes) return stored;
      ASSIGN_OR_RETURN(const auto retained, from.At(*stored, floor_));
      RETURN_IF_ERROR(RetainedTombstones(write_.get(), to_.tables()).Replace(*stored, retained));
      const size_t before = put_bytes_;
      for (const RetainedTombstone& deleted_row : retained)
        RETURN_IF_ERROR(CopyHistory(*stored, deleted_row.user_key, deleted_row.tombstone.previous));
      copied += stored->size() + put_bytes_ - before;
      begin = *stored + '\0';
    }
  }
  /// Copies the versions that the sorted runs have in [begin, end) to one run of the target.
  Status CopyRuns(std::string_view begin, std::string_view end) {
    RunCursor keys({read_->get(), from_.tables().meta}, from_.runs().runs);
    RETURN_IF_ERROR(keys.SeekForward(begin));
    if (!keys.IsBefore(end)) return OkStatus();
    SIM_MARK("a split or move copies sorted runs");
    runs_ = to_.runs();
    RunWriter writer({write_.get(), to_.tables().meta}, from_.run_options(),
                     runs_->RunToExtend(keys.key()));
    for (std::vector<CheckpointVersion> versions; keys.IsBefore(end);) {
      keys.GetVersions(&versions);
      if (!IsDeadVersion(dead_, keys.key(), keys.Newest().lsn))
        RETURN_IF_ERROR(writer.Add(keys.key(), versions));
      put_bytes_ += keys.bytes();
      RETURN_IF_ERROR(keys.Advance());
    }
    return writer.Flush();
  }

  /// Adds the keys in [begin, end) that have changed within the window to the target's change
  /// index. They are filed under the applied LSN, which only delays their removal.
  Status IndexChanges(std::string_view begin, std::string_view end) {
    const Lsn since = from_.window_floor();
    const bool has_changes = since < from_.applied() && from_.untrimmed() != kMaxLsn;
    if (!has_changes || SIM_BROKEN(kChangesNotCopied)) return OkStatus();
    ChangeIndexWriter index(write_.get(), to_.tables(), to_.applied());
    StoredKeyCursor keys(read_->get(), from_.tables());
    RETURN_IF_ERROR(keys.SeekForward(std::max(begin, kLocalKeysEnd)));
    for (bool adjacent = false; keys.valid() && (end.empty() || keys.key() < end);) {
      Lsn newest;
      const auto note = [&](std::string_view, Lsn lsn) { newest = std::max(newest, lsn); };
      if (!HasDeadPrefix(dead_, keys.key())) RETURN_IF_ERROR(keys.VisitChanges(since, note));
      if (newest > since) RETURN_IF_ERROR(index.Add(keys.key(), newest, adjacent));
      adjacent = newest > since;
      RETURN_IF_ERROR(keys.Advance());
    }
    return index.Flush();
  }
  size_t put_bytes() const { return put_bytes_; }
  Status Commit() {
    RETURN_IF_ERROR(to_.RecordUntrimmed(write_.get()));
    RETURN_IF_ERROR(runs_.has_value() ? to_.CommitWithRuns(std::move(write_), *runs_)
                                      : write_.Commit());
    return to_.LimitMemory(entries_);
  }

 private:
  CopySlice(const BaseGroup& from, BaseGroup& to, std::unique_ptr<LmdbReadTxn> read,
            LmdbWriteTxn write)
      : from_(from),
        to_(to),
        read_(std::move(read)),
        write_(std::move(write)),
        floor_(std::max(from.history_floor(), to.history_floor())) {}

  Status CopyRow(std::string_view stored, std::string_view row) {
    RETURN_IF_ERROR(Put(to_.tables().rows, stored, row, MDB_APPEND));
    return IsBucketKey(stored) ? CopyBucketHistory(stored, row)
                               : CopyRowHistory(stored, stored, row);
  }

  Status Put(unsigned table, std::string_view key, std::string_view bytes, unsigned flags) {
    ++entries_;
    put_bytes_ += key.size() + bytes.size();
    MDB_val k = ValOf(key), v = ValOf(bytes);
    if (int code = GuardedPut(write_.get(), table, &k, &v, flags))
      return LmdbStatus(code, "split or merge: put");
    return OkStatus();
  }

  /// Copies the history of a row, and for a tombstone adds an entry to the table `tombstones`. The
  /// checkpoint that wrote the tombstone is no longer known, but a later LSN serves equally well.
  Status CopyRowHistory(std::string_view stored, std::string_view user_key, std::string_view row) {
    ASSIGN_OR_RETURN(const StoredVersion version, DecodeRowValue(user_key, row));
    if (version.tombstone) RETURN_IF_ERROR(PutTombstone(stored, {}));
    return CopyHistory(stored, user_key, version.previous);
  }
  Status CopyBucketHistory(std::string_view stored, std::string_view bucket) {
    std::vector<BucketEntry> entries;
    if (!ParseBucket(bucket, &entries)) return Corrupt("row bucket is corrupt");
    std::string tombstones, user_key;
    for (const BucketEntry& entry : entries) {
      user_key.assign(stored.substr(0, kMaxPlainKeyBytes)).append(entry.suffix);
      ASSIGN_OR_RETURN(const StoredVersion version, DecodeRowValue(user_key, entry.payload));
      if (version.tombstone) AppendBucketEntry(&tombstones, entry.suffix, "");
      RETURN_IF_ERROR(CopyHistory(stored, user_key, version.previous));
    }
    return tombstones.empty() ? OkStatus() : PutTombstone(stored, tombstones);
  }
  /// Copies the history chain of a key, starting at the newest checkpoint that replaced a version
  /// of it.
  Status CopyHistory(std::string_view stored, std::string_view user_key, Lsn checkpoint) {
    while (checkpoint > floor_) {  // History at or below the floor may have been trimmed.
      ASSIGN_OR_RETURN(const Lsn older, IsBucketKey(stored)
                                            ? CopyVersionBucket(stored, user_key, checkpoint)
                                            : CopyVersions(stored, checkpoint));
      if (older >= checkpoint)
        return Corrupt("history of row {} is corrupt: it does not lead to an older checkpoint",
                       ToHex(user_key));
      checkpoint = older;
    }
    return OkStatus();
  }
  Status PutTombstone(std::string_view stored, std::string_view suffixes) {
    KeyBuffer name;
    name.Append64(to_.applied().value());
    name.AppendStored(stored);
    return Put(to_.tables().tombstones, name.view(), suffixes, 0);
  }

  /// Copies the versions of a plain key that this checkpoint replaced. Returns the LSN of the next
  /// older checkpoint in the chain.
  StatusOr<Lsn> CopyVersions(std::string_view stored, Lsn checkpoint) {
    KeyBuffer first;
    first.Append64(checkpoint.value());
    first.AppendStored(stored);
    first.AppendVersion(kMaxLsn);
    MDB_val key = ValOf(first.view()), value;
    int code = GuardedCursorGet(history_, &key, &value, MDB_SET_RANGE);
    Lsn older = checkpoint;
    while (code == MDB_SUCCESS && key.mv_size == first.view().size() &&
           WithoutVersion(ViewOf(key)) == WithoutVersion(first.view())) {
      RETURN_IF_ERROR(Put(to_.tables().history, ViewOf(key), ViewOf(value), 0));
      ASSIGN_OR_RETURN(const StoredVersion version, DecodeRowValue(stored, ViewOf(value)));
      older = version.previous;
      code = GuardedCursorGet(history_, &key, &value, MDB_NEXT);
    }
    if (code != MDB_SUCCESS && code != MDB_NOTFOUND)
      return LmdbStatus(code, "split or merge: read history");
    if (older == checkpoint)
      return Corrupt("history of row {} from the checkpoint at LSN {} is missing", ToHex(stored),
                     checkpoint);
    return older;
  }
  StatusOr<Lsn> CopyVersionBucket(std::string_view stored, std::string_view user_key,
                                  Lsn checkpoint) {
    KeyBuffer name;
    name.Append64(checkpoint.value());
    name.AppendStored(user_key);
    name.AppendVersion(kMaxLsn);
    MDB_val key = ValOf(name.view()), value;
    int code = GuardedCursorGet(history_, &key, &value, MDB_SET_KEY);
    if (code == MDB_NOTFOUND)
      return Corrupt("history of row {} from the checkpoint at LSN {} is missing", ToHex(user_key),
                     checkpoint);
    if (code != MDB_SUCCESS) return LmdbStatus(code, "split or merge: read history");
    RETURN_IF_ERROR(Put(to_.tables().history, name.view(), ViewOf(value), 0));
    std::vector<BucketEntry> entries;
    if (!ParseBucket(ViewOf(value), &entries)) return Corrupt("history bucket is corrupt");
    Lsn older = checkpoint;
    for (const BucketEntry& entry : entries) {
      if (entry.suffix != SuffixOf(user_key)) continue;
      ASSIGN_OR_RETURN(const StoredVersion version, DecodeRowValue(user_key, entry.payload));
      older = version.previous;
    }
    return older;
  }

  const BaseGroup& from_;
  BaseGroup& to_;
  std::unique_ptr<LmdbReadTxn> read_;
  LmdbWriteTxn write_;
  MDB_cursor* rows_ = nullptr;
  MDB_cursor* history_ = nullptr;
  size_t entries_ = 0;  // The number of entries written.
  size_t put_bytes_ = 0;
  std::optional<RunList> runs_;  // The target's sorted runs, if the slice has changed them.
  Lsn floor_;
  std::vector<DroppedPrefix> dead_;  // The prefixes dropped at or below `floor_`.
};

}  // namespace

StatusOr<std::unique_ptr<GroupSplit>> GroupSplit::Split(BaseGroup& from, const GroupRange& range,
                                                        const GroupChange& change,
                                                        const std::string& directory,
                                                        const Uuid& volume, size_t map_bytes) {
  RETURN_IF_ERROR(RemoveDirectoryTree(directory));
  ASSIGN_OR_RETURN(
      auto made, BaseGroup::Open(directory, change.made(), volume, map_bytes, /*sync_later=*/true));
  made->set_run_options(from.run_options());
  RETURN_IF_ERROR(made->BeginAsSplitTarget(from));
  std::unique_ptr<GroupSplit> split(new GroupSplit(from, *made, change.key, range.end, change));
  split->new_group_ = std::move(made);
  return split;
}

std::unique_ptr<GroupSplit> GroupSplit::Merge(BaseGroup& from, const GroupRange& range,
                                              BaseGroup& into, const GroupChange& change) {
  CHECK(change.merges() && into.end() == range.begin);
  return std::unique_ptr<GroupSplit>(new GroupSplit(from, into, range.begin, range.end, change));
}

/// LMDB keeps as much memory for each environment as its largest transaction needed. A transaction
/// on a new group costs no sync, so a split uses many small transactions.
StatusOr<size_t> GroupSplit::Step(size_t bytes) {
  constexpr size_t kBytesPerTransaction = 1 << 20;
  if (new_group_ == nullptr) return CopySome(bytes);
  size_t copied = 0;
  while (!complete_ && copied < bytes) {
    ASSIGN_OR_RETURN(const size_t more, CopySome(std::min(bytes - copied, kBytesPerTransaction)));
    copied += more;
  }
  return copied;
}

StatusOr<size_t> GroupSplit::CopySome(size_t bytes) {
  CHECK(!out_of_sync());
  if (complete_) return 0;
  ASSIGN_OR_RETURN(CopySlice slice, CopySlice::Begin(from_, into_));
  std::string position = position_;
  bool complete = false;
  // Retained tombstones that are copied ahead of their rows are copied again with those rows.
  ASSIGN_OR_RETURN(const auto next_retained, slice.CopyRetainedTombstones(position, end_, bytes));
  ASSIGN_OR_RETURN(const size_t copied,
                   slice.CopyRows(&position, next_retained.value_or(end_), bytes, &complete));
  if (complete && next_retained.has_value()) position = *next_retained;
  complete = complete && !next_retained.has_value();
  RETURN_IF_ERROR(slice.CopyRuns(position_, complete ? end_ : position));
  RETURN_IF_ERROR(slice.IndexChanges(position_, complete ? end_ : position));
  RETURN_IF_ERROR(slice.Commit());
  position_ = position;
  complete_ = complete;
  return std::max(copied, slice.put_bytes());
}

/// Raises the floors of the target, because history that the source has discarded was not copied.
Status GroupSplit::Seal() {
  CHECK(complete_ && !out_of_sync());
  RETURN_IF_ERROR(into_.RaiseFloor(from_.floor()));
  RETURN_IF_ERROR(into_.RaiseWindowFloor(from_.window_floor()));
  return new_group_ == nullptr ? OkStatus() : new_group_->FinishAsSplitTarget();
}

}  // namespace sixfold::storage
