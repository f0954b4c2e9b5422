#include "storage/copy/group/group_checkpoint.h"

#include <absl/container/inlined_vector.h>
#include <lmdb.h>

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/runs/run_writer.h"
#include "storage/lmdb/lmdb_val.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {
namespace {

Status PutAll(MDB_txn* txn, unsigned table, std::string_view key, std::string_view bytes,
              unsigned flags) {
  MDB_val stored = ValOf(key), value = ValOf(bytes);
  if (int code = GuardedPut(txn, table, &stored, &value, flags))
    return LmdbStatus(code, "checkpoint: put");
  return OkStatus();
}

}  // namespace

GroupCheckpoint::GroupCheckpoint(BaseGroup& group, LmdbWriteTxn txn, Purpose purpose, Lsn to,
                                 const CheckpointFloors& floors)
    : group_(group),
      txn_(std::move(txn)),
      purpose_(purpose),
      to_(to),
      floors_(floors),
      run_(txn_.env(), txn_.get(), group.tables().rows),
      spiller_(txn_.get()),
      changes_(txn_.get(), group.tables(), to),
      runs_(group.runs()) {
  floor_ = std::max(group.floor(), floors.SnapshotFloor(to));
  window_floor_ = std::max(group.window_floor(), floors.WindowFloor(to));
}

GroupCheckpoint::~GroupCheckpoint() {
  if (rows_ != nullptr) mdb_cursor_close(rows_);
}

Status GroupCheckpoint::OpenCursors() {
  if (int code = GuardedCursorOpen(txn_.get(), group_.tables().rows, &rows_)) {
    return LmdbStatus(code, "open rows");
  }
  MDB_val key, value;
  int code = GuardedCursorGet(rows_, &key, &value, MDB_LAST);
  if (code == MDB_SUCCESS) last_row_key_ = ViewOf(key);
  if (code == MDB_NOTFOUND) rows_empty_ = true;
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "read rows");
  return OkStatus();
}

bool GroupCheckpoint::IsInWindow(std::string_view user_key, Lsn lsn) const {
  return lsn > window_floor_ && !IsLocalKey(user_key);
}

bool GroupCheckpoint::IsVisibleToReaders(std::string_view user_key, Lsn from, Lsn until) const {
  if (IsInWindow(user_key, until)) return true;
  auto snapshot = std::lower_bound(floors_.snapshots.begin(), floors_.snapshots.end(), from);
  return snapshot != floors_.snapshots.end() && *snapshot < until;
}

/// Imports and merges file their entries under the LSN of the last checkpoint, among those of other
/// keys.
unsigned GroupCheckpoint::AppendFlags() const {
  return purpose_ == Purpose::kCheckpoint && to_ > group_.applied() ? MDB_APPEND : 0;
}

void GroupCheckpoint::Prune(std::string_view user_key,
                            std::vector<CheckpointVersion>* versions) const {
  auto kept = versions->begin();
  for (auto each = kept; each != versions->end(); ++each) {
    const auto next = std::next(each);
    if (next == versions->end() || IsVisibleToReaders(user_key, each->lsn, next->lsn))
      *kept++ = *each;
  }
  versions->erase(kept, versions->end());
}

Status GroupCheckpoint::RecordInRun(std::string_view user_key, Lsn lsn, size_t bytes) {
  spiller_.CountBytes(bytes);
  RETURN_IF_ERROR(spiller_.SpillIfDue());
  return IndexChange(user_key, lsn, /*exists=*/true);
}

Status GroupCheckpoint::Apply(std::string_view user_key,
                              std::span<const CheckpointVersion> versions) {
  if (versions.empty()) return OkStatus();
  if (SIM_BROKEN(kRowLost) && Checksum64(user_key) % 8 == 0) return OkStatus();
  CHECK_LE(versions.back().lsn, to_);
  StoredVersion old;
  Status corruption;
  ASSIGN_OR_RETURN(const bool exists, AdvanceTo(user_key, &old, &corruption));
  if (!corruption.ok()) {
    if (versions[0].kind == MutationKind::kMax) return corruption;
    RETURN_IF_ERROR(DiscardHistory(user_key, corruption));
  }
  const bool has_old = exists && corruption.ok();
  // No reader needs history at or below the floor, and it may have been trimmed already.
  Lsn older = has_old && old.previous > history_floor() ? old.previous : Lsn(0);
  std::string old_value;  // A copy is needed because puts may move the pages of this transaction.
  absl::InlinedVector<StoredVersion, 8> chain;
  if (has_old) {
    bool needed = IsVisibleToReaders(user_key, old.lsn, versions.front().lsn) ||
                  versions[0].kind == MutationKind::kMax;
    if (needed) old_value = old.value;
    old.value = old_value;
    chain.push_back(old);
  }
  for (const CheckpointVersion& version : versions) {
    StoredVersion next{version.value, version.lsn, Lsn(0), version.kind == MutationKind::kDelete};
    bool keep_larger = version.kind == MutationKind::kMax && !chain.empty() &&
                       !chain.back().tombstone && chain.back().value > version.value;
    if (keep_larger) next.value = chain.back().value;
    chain.push_back(next);
  }

  std::vector<StoredVersion> retained_versions;  // Newest first.
  for (size_t i = chain.size() - 1; i-- > 0;) {
    if (!IsVisibleToReaders(user_key, chain[i].lsn, chain[i + 1].lsn)) continue;
    retained_versions.push_back(chain[i]);
    retained_versions.back().previous = older;
  }
  if (SIM_BROKEN(kHistoryLost)) retained_versions.clear();
  if (!retained_versions.empty()) RETURN_IF_ERROR(WriteHistory(user_key, retained_versions));

  StoredVersion& final = chain.back();
  final.previous = retained_versions.empty() ? older : to_;
  RETURN_IF_ERROR(IndexChange(user_key, final.lsn, exists));
  if (!final.tombstone) return WriteRow(user_key, final);
  final.value = {};
  return WriteDeletion(user_key, final, exists);
}

/// A tombstone is stored only if a reader may still need an older version. It stays in `rows` only
/// if that reader may be a snapshot, so that scans of current data need not skip it.
Status GroupCheckpoint::WriteDeletion(std::string_view user_key, const StoredVersion& tombstone,
                                      bool exists) {
  const bool has_history = tombstone.previous != Lsn(0);
  const bool for_window_only = IsInWindow(user_key, tombstone.lsn) && tombstone.lsn <= floor_;
  if (has_history && !for_window_only) {
    RETURN_IF_ERROR(RecordTombstone(user_key));
    return WriteRow(user_key, tombstone);
  }
  if (exists) RETURN_IF_ERROR(RemoveRow(user_key));
  return has_history ? RetainTombstone(user_key, tombstone) : OkStatus();
}

Status GroupCheckpoint::IndexChange(std::string_view user_key, Lsn lsn, bool exists) {
  const bool adjacent = gap_end_.has_value() && (gap_end_->empty() || user_key <= *gap_end_);
  // A version from a sorted run was indexed by the checkpoint that wrote the run.
  const bool from_run = purpose_ == Purpose::kCheckpoint && lsn <= group_.applied();
  const bool indexed = !from_run && IsInWindow(user_key, lsn);
  if (indexed && !exists && !IsLongKey(user_key)) {
    gap_end_ = next_row_key_;
  } else {
    gap_end_.reset();
  }
  if (!indexed) return OkStatus();
  KeyBuffer stored;
  stored.SetStored(user_key);
  return changes_.Add(stored.view(), lsn, adjacent);
}

Status GroupCheckpoint::EnterBucket(std::string_view user_key) {
  if (!bucket_.prefix.empty() && (!IsLongKey(user_key) || !user_key.starts_with(bucket_.prefix))) {
    RETURN_IF_ERROR(FlushBucket());
  }
  if (!IsLongKey(user_key) || !bucket_.prefix.empty()) return OkStatus();
  bucket_.prefix = user_key.substr(0, kMaxPlainKeyBytes);
  KeyBuffer stored;
  stored.SetStored(user_key);
  MDB_val key = ValOf(stored.view()), value;
  int code = GuardedGet(txn_.get(), group_.tables().rows, &key, &value);
  if (code == MDB_NOTFOUND) return OkStatus();
  if (code != MDB_SUCCESS) return LmdbStatus(code, "checkpoint: read bucket");
  std::vector<BucketEntry> entries;
  if (!ParseBucket(ViewOf(value), &entries)) return Corrupt("row bucket is corrupt");
  for (const BucketEntry& entry : entries) {
    bucket_.rows.emplace(entry.suffix, entry.payload);
  }
  return OkStatus();
}

Status GroupCheckpoint::FlushBucket() {
  RowBucket bucket = std::exchange(bucket_, RowBucket());
  if (bucket.prefix.empty() || !bucket.changed) return OkStatus();
  std::string first_key = bucket.prefix + '\0';  // Any key in the bucket yields the bucket's key.
  KeyBuffer key;
  key.SetStored(first_key);
  if (!bucket.history.empty()) {
    std::string value;
    for (const auto& [suffix, versions] : bucket.history) {
      for (const std::string& version : versions) AppendBucketEntry(&value, suffix, version);
    }
    KeyBuffer history;
    history.Append64(to_.value());
    history.AppendStored(first_key);
    history.AppendVersion(kMaxLsn);
    RETURN_IF_ERROR(PutAll(txn_.get(), group_.tables().history, history.view(), value, 0));
  }
  if (!bucket.tombstones.empty()) {
    std::string value;
    for (const std::string& suffix : bucket.tombstones) AppendBucketEntry(&value, suffix, "");
    KeyBuffer tombstones;
    tombstones.Append64(to_.value());
    tombstones.AppendStored(first_key);
    RETURN_IF_ERROR(PutAll(txn_.get(), group_.tables().tombstones, tombstones.view(), value, 0));
  }
  if (bucket.rows.empty()) {
    MDB_val stored = ValOf(key.view());
    int code = GuardedDel(txn_.get(), group_.tables().rows, &stored, nullptr);
    return code == MDB_SUCCESS || code == MDB_NOTFOUND
               ? OkStatus()
               : LmdbStatus(code, "checkpoint: delete bucket");
  }
  std::string value;
  for (const auto& [suffix, row] : bucket.rows) AppendBucketEntry(&value, suffix, row);
  RETURN_IF_ERROR(PutAll(txn_.get(), group_.tables().rows, key.view(), value, 0));
  if (rows_empty_ || key.view() > last_row_key_) {
    rows_empty_ = false;
    last_row_key_ = key.view();
  }
  return OkStatus();
}

Status GroupCheckpoint::DiscardHistory(std::string_view user_key, const Status& corruption) {
  // If the structure of the page is corrupt, and not only the row, the page must not be modified.
  if (!group_.CheckPages(user_key, std::string(user_key) + '\0').ok()) return corruption;
  SIM_MARK("a corrupt row is replaced by a checkpoint");
  ++result_.rows_lost;
  floor_ = window_floor_ = to_;
  return OkStatus();
}

StatusOr<bool> GroupCheckpoint::AdvanceTo(std::string_view user_key, StoredVersion* old,
                                          Status* corruption) {
  RETURN_IF_ERROR(spiller_.SpillIfDue());
  const bool plain = !IsLongKey(user_key);
  if (plain && run_.Covers(user_key)) return false;
  RETURN_IF_ERROR(run_.End());
  RETURN_IF_ERROR(EnterBucket(user_key));
  ASSIGN_OR_RETURN(const bool exists, ReadOld(user_key, old, corruption));
  if (plain && !exists) run_.Begin(next_row_key_);
  return exists;
}

StatusOr<bool> GroupCheckpoint::ReadOld(std::string_view user_key, StoredVersion* old,
                                        Status* corruption) {
  const auto decode = [&](std::string_view bytes) {
    auto version = DecodeRowValue(user_key, bytes);
    if (version.ok()) {
      *old = *version;
    } else {
      *corruption = version.status();
    }
  };
  row_found_ = false;
  if (IsLongKey(user_key)) {
    auto row = bucket_.rows.find(SuffixOf(user_key));
    if (row == bucket_.rows.end()) return false;
    decode(row->second);
    return true;
  }
  next_row_key_.clear();
  if (rows_empty_ || user_key > last_row_key_) return false;
  MDB_val key = ValOf(user_key), value;
  int code = GuardedCursorGet(rows_, &key, &value, MDB_SET_RANGE);
  if (code == MDB_NOTFOUND) return false;
  if (code != MDB_SUCCESS) return LmdbStatus(code, "checkpoint: read row");
  if (txn_.env()->Maps(key.mv_data)) {
    spiller_.CountPage();
    ahead_.At(txn_.get(), "rows", ViewOf(key));
  }
  if (ViewOf(key) != user_key) {
    next_row_key_ = ViewOf(key);
    return false;
  }
  decode(ViewOf(value));
  row_found_ = true;
  return true;
}

Status GroupCheckpoint::WriteRow(std::string_view user_key, const StoredVersion& version) {
  ++result_.rows_written;
  const size_t entry_bytes = user_key.size() + RowValueBytes(version);
  spiller_.CountBytes(entry_bytes);
  if (IsLongKey(user_key)) {
    bucket_.rows.insert_or_assign(std::string(SuffixOf(user_key)),
                                  EncodeRowValue(user_key, version));
    bucket_.changed = true;
    return OkStatus();
  }
  bool append = rows_empty_ || user_key > last_row_key_;
  MDB_val key = ValOf(user_key);
  MDB_val room{RowValueBytes(version), nullptr};
  // Appending leaves pages full, which halves the file size after a bulk load in key order.
  const unsigned flags = MDB_RESERVE | (append ? MDB_APPEND : 0);
  if (int code = GuardedCursorPut(rows_, &key, &room, flags)) {
    return LmdbStatus(code, "checkpoint: put row");
  }
  EncodeRowValue(user_key, version, static_cast<char*>(room.mv_data));
  if (append) {
    rows_empty_ = false;
    last_row_key_ = user_key;
  }
  return run_.CountInsert(entry_bytes);
}

Status GroupCheckpoint::RemoveRow(std::string_view user_key) {
  ++result_.rows_written;
  if (IsLongKey(user_key)) {
    bucket_.rows.erase(bucket_.rows.find(SuffixOf(user_key)));
    bucket_.changed = true;
    return OkStatus();
  }
  CHECK(row_found_);
  ahead_.Advance(txn_.get(), "rows", user_key);
  if (int code = GuardedCursorDel(rows_, 0)) return LmdbStatus(code, "checkpoint: delete row");
  row_found_ = false;
  return OkStatus();
}

Status GroupCheckpoint::WriteHistory(std::string_view user_key,
                                     const std::vector<StoredVersion>& newest_first) {
  result_.history_written += newest_first.size();
  const unsigned flags = MDB_RESERVE | AppendFlags();
  for (const StoredVersion& version : newest_first) {
    spiller_.CountBytes(user_key.size() + RowValueBytes(version));
    if (IsLongKey(user_key)) {
      bucket_.history[std::string(SuffixOf(user_key))].push_back(EncodeRowValue(user_key, version));
      bucket_.changed = true;
      continue;
    }
    KeyBuffer key;
    key.Append64(to_.value());
    key.AppendStored(user_key);
    key.AppendVersion(version.lsn);
    MDB_val name = ValOf(key.view()), room{RowValueBytes(version), nullptr};
    if (int code = GuardedPut(txn_.get(), group_.tables().history, &name, &room, flags))
      return LmdbStatus(code, "checkpoint: put history");
    EncodeRowValue(user_key, version, static_cast<char*>(room.mv_data));
  }
  return OkStatus();
}

Status GroupCheckpoint::RecordTombstone(std::string_view user_key) {
  if (IsLongKey(user_key)) {
    bucket_.tombstones.emplace_back(SuffixOf(user_key));
    return OkStatus();
  }
  KeyBuffer key;
  key.Append64(to_.value());
  key.AppendStored(user_key);
  return PutAll(txn_.get(), group_.tables().tombstones, key.view(), {}, AppendFlags());
}

Status GroupCheckpoint::AddDeadPrefix(const DroppedPrefix& dropped) {
  if (dropped.lsn <= group_.applied()) return OkStatus();
  if (dropped.prefix.empty() || dropped.prefix.size() > 256) {
    return Corrupt("dropped prefix has an invalid size ({} bytes) at LSN {}", dropped.prefix.size(),
                   dropped.lsn);
  }
  return PutAll(txn_.get(), group_.tables().meta, DeadPrefixKey(dropped), {}, 0);
}

Status GroupCheckpoint::TrimHistory() {
  ASSIGN_OR_RETURN(const auto any_retained,
                   RetainedTombstones(txn_.get(), group_.tables()).FirstIn("", ""));
  std::string updated;  // The last stored key whose retained tombstones were updated.
  ScanAhead ahead;
  Status failed;
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn_.get(), group_.tables().history, &cursor)) {
    return LmdbStatus(code, "open history");
  }
  MDB_val key, value;
  int code = GuardedCursorGet(cursor, &key, &value, MDB_FIRST);
  for (size_t i = 0; code == MDB_SUCCESS && i < trim_entries_max(); ++i) {
    if (LoadBigEndian64(key.mv_data) > history_floor().value()) break;
    ahead.Advance(txn_.get(), "history", ViewOf(key));
    if (any_retained.has_value() && key.mv_size > 2 * kVersionBytes) {
      const std::string_view stored = WithoutVersion(ViewOf(key)).substr(kVersionBytes);
      if (stored != updated) failed = UpdateRetainedTombstones(updated = stored, nullptr);
    }
    if (!failed.ok()) break;
    code = GuardedCursorDel(cursor, 0);
    ++result_.trimmed;
    if (code == MDB_SUCCESS) code = GuardedCursorGet(cursor, &key, &value, MDB_FIRST);
  }
  mdb_cursor_close(cursor);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "trim history");
  return failed;
}

Status GroupCheckpoint::TrimChangeIndex() {
  PrefixCursor blocks(txn_.get(), group_.tables().meta, kChangeIndexPrefix);
  RETURN_IF_ERROR(blocks.SeekForward(""));
  for (size_t i = 0; blocks.valid() && i < kTrimEntries; ++i) {
    const bool well_formed = blocks.key().size() >= sizeof(uint64_t);
    if (well_formed && LoadBigEndian64(blocks.key().data()) > window_floor_.value()) break;
    RETURN_IF_ERROR(blocks.DeleteAndRewind());
    ++result_.trimmed;
  }
  return OkStatus();
}

Status GroupCheckpoint::TrimTombstones() {
  ahead_.Reset();
  MDB_cursor* cursor = nullptr;
  if (int code = GuardedCursorOpen(txn_.get(), group_.tables().tombstones, &cursor)) {
    return LmdbStatus(code, "open tombstones");
  }
  MDB_val key, value;
  int code = GuardedCursorGet(cursor, &key, &value, MDB_FIRST);
  Status failed;
  for (size_t i = 0; code == MDB_SUCCESS && i < trim_entries_max(); ++i) {
    if (LoadBigEndian64(key.mv_data) > floor_.value()) break;
    failed = RemoveTombstone(ViewOf(key).substr(8), ViewOf(value));
    if (!failed.ok()) break;
    code = GuardedCursorDel(cursor, 0);
    ++result_.trimmed;
    if (code == MDB_SUCCESS) code = GuardedCursorGet(cursor, &key, &value, MDB_FIRST);
  }
  mdb_cursor_close(cursor);
  RETURN_IF_ERROR(failed);
  if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "trim tombstones");
  return FlushBucket();
}

Status GroupCheckpoint::RemoveTombstone(std::string_view stored, std::string_view payload) {
  std::vector<std::string> user_keys;
  if (IsBucketKey(stored)) {
    std::vector<BucketEntry> entries;
    if (!ParseBucket(payload, &entries)) return Corrupt("tombstone bucket is corrupt");
    for (const BucketEntry& entry : entries) {
      user_keys.push_back(std::string(stored.substr(0, kMaxPlainKeyBytes)).append(entry.suffix));
    }
  } else {
    user_keys.emplace_back(stored);
  }
  for (const std::string& user_key : user_keys) {
    RETURN_IF_ERROR(EnterBucket(user_key));
    StoredVersion row;
    Status corruption;  // A corrupt row is left for a later write or scrub.
    ASSIGN_OR_RETURN(bool found, ReadOld(user_key, &row, &corruption));
    if (!found || !corruption.ok() || !row.tombstone || row.lsn > floor_) continue;
    RETURN_IF_ERROR(RemoveRow(user_key));
    if (IsInWindow(user_key, row.lsn) && row.previous > history_floor())
      RETURN_IF_ERROR(RetainTombstone(user_key, row));
  }
  return OkStatus();
}

Status GroupCheckpoint::RetainTombstone(std::string_view user_key, const StoredVersion& tombstone) {
  SIM_MARK("a tombstone is retained for the backtrack window");
  if (SIM_BROKEN(kDeletedRowForgotten)) return OkStatus();
  const RetainedTombstone deleted_row{std::string(user_key), tombstone};
  return UpdateRetainedTombstones(StoredKeyOf(user_key), &deleted_row);
}

/// Removes the retained tombstones at a stored key whose history is gone, and adds `fresh` unless
/// it is null. If they are corrupt, the backtrack window is lost, but the copy stays usable.
Status GroupCheckpoint::UpdateRetainedTombstones(std::string_view stored,
                                                 const RetainedTombstone* fresh) {
  RetainedTombstones retained(txn_.get(), group_.tables());
  bool obsolete = false;
  auto retained_versions = retained.At(stored, history_floor(), &obsolete);
  if (absl::IsDataLoss(retained_versions.status())) {
    ++result_.rows_lost;
    window_floor_ = to_;
    obsolete = true;
    retained_versions = std::vector<RetainedTombstone>();
  }
  RETURN_IF_ERROR(retained_versions.status());
  if (fresh == nullptr && !obsolete) return OkStatus();
  if (fresh != nullptr)
    retained_versions->insert(std::ranges::upper_bound(*retained_versions, fresh->user_key, {},
                                                       &RetainedTombstone::user_key),
                              *fresh);
  return retained.Replace(stored, *retained_versions);
}

StatusOr<bool> GroupCheckpoint::TrimRuns(const DroppedPrefix& dropped) {
  const std::string end = dropped.prefix + std::string(kBucketKeyBytes, '\xff');
  const RunRemoval removal{dropped.prefix, end, dropped.lsn, group_.run_options().slice_bytes_max};
  ASSIGN_OR_RETURN(const size_t removed, RemoveFromRuns(run_table(), runs_.runs, removal));
  if (removed > 0) SIM_MARK("the rows of a dropped table are removed from sorted runs");
  return removed < removal.bytes_max;
}

Status GroupCheckpoint::TrimDeadPrefixes() {
  ASSIGN_OR_RETURN(auto dead, ReadDeadPrefixes(txn_.get(), group_.tables()));
  size_t removed = 0;
  std::string position;
  for (const DroppedPrefix& dropped : dead) {
    if (RemovableFrom(dropped) > history_floor()) continue;
    ASSIGN_OR_RETURN(const bool runs_are_trimmed, TrimRuns(dropped));
    if (!runs_are_trimmed) break;
    ahead_.Reset();
    MDB_val key = ValOf(dropped.prefix), value;
    int code = GuardedCursorGet(rows_, &key, &value, MDB_SET_RANGE);
    while (code == MDB_SUCCESS && ViewOf(key).starts_with(dropped.prefix)) {
      if (!IsDeadRow({&dropped, 1}, ViewOf(key), ViewOf(value))) {
        code = GuardedCursorGet(rows_, &key, &value, MDB_NEXT);
        continue;
      }
      if (removed == kDeadRows) return OkStatus();
      position.assign(ViewOf(key));
      ahead_.Advance(txn_.get(), "rows", position);
      code = GuardedCursorDel(rows_, 0);
      ++removed;
      ++result_.trimmed;
      key = ValOf(position);
      if (code == MDB_SUCCESS) code = GuardedCursorGet(rows_, &key, &value, MDB_SET_RANGE);
    }
    if (code != MDB_SUCCESS && code != MDB_NOTFOUND) return LmdbStatus(code, "drop rows");
    if (removed > 0) SIM_MARK("the rows of a dropped table are removed");

    const std::string mark = DeadPrefixKey(dropped);
    MDB_val name = ValOf(mark);
    if (int gone = GuardedDel(txn_.get(), group_.tables().meta, &name, nullptr)) {
      return LmdbStatus(gone, "forget dead prefix");
    }
  }
  return OkStatus();
}

StatusOr<CheckpointResult> GroupCheckpoint::Finish() {
  RETURN_IF_ERROR(run_.End());
  RETURN_IF_ERROR(FlushBucket());
  RETURN_IF_ERROR(changes_.Flush());
  const bool advances = to_ > group_.applied();
  GroupState state = group_.state_;
  state.map_changes = group_.map_changes_;
  if (purpose_ == Purpose::kCheckpoint) {
    RETURN_IF_ERROR(TrimHistory());
    RETURN_IF_ERROR(TrimChangeIndex());
    RETURN_IF_ERROR(TrimTombstones());
    RETURN_IF_ERROR(TrimDeadPrefixes());
    state.applied = to_.value();
    state.floor = floor_.value();
  } else if (purpose_ == Purpose::kRepair) {
    state.floor = state.applied;
    window_floor_ = Lsn(state.applied);
  }
  mdb_cursor_close(std::exchange(rows_, nullptr));
  RETURN_IF_ERROR(group_.Commit(std::move(txn_), state, window_floor_, std::move(runs_)));
  // The next checkpoint can then reuse the pages that a large one has freed.
  if (advances && spiller_.has_spilled()) RETURN_IF_ERROR(group_.CommitEmpty());
  RETURN_IF_ERROR(
      group_.LimitMemory(result_.rows_written + result_.history_written + result_.trimmed));
  return result_;
}

}  // namespace sixfold::storage
