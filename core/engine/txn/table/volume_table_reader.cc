#include "core/engine/txn/table/volume_table_reader.h"

#include <algorithm>
#include <functional>

#include "core/base/check.h"
#include "core/engine/txn/encoding/external_values.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/row_codec.h"
#include "core/engine/txn/encoding/secondary_entry.h"
#include "core/engine/txn/freshness.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/chunk_decoder.h"
#include "core/engine/txn/table/index_range.h"
#include "core/engine/txn/table/key_slice.h"
#include "core/engine/txn/table/row_chunk.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/key_codec.h"

namespace sixfold::txn {
namespace {

/// A value of `generation_` that no view has, so that the next read seeks.
constexpr uint64_t kUnpositioned = UINT64_MAX;

LockMode IntentionOf(LockMode rows) {
  return rows == LockMode::kExclusive ? LockMode::kIntendExclusive : LockMode::kIntendShared;
}

/// Returns true for 0 and -0. They have the same key, so only the row holds the sign.
bool IsFloatingPointZero(const types::Value& value) {
  return value.kind() == types::ValueKind::kDouble && value.double_value() == 0;
}

}  // namespace

VolumeTableReader::VolumeTableReader(const TransactionParts& transaction, catalog::TablePtr table)
    : transaction_(transaction), table_(std::move(table)), store_(transaction, *table_) {}

VolumeTableReader::~VolumeTableReader() = default;

LockMode VolumeTableReader::EffectiveLock(LockMode requested) const {
  if (store_.temporary() || table_->as_of) return LockMode::kNone;
  if (requested == LockMode::kNone && !latest_ && transaction_.row_locks.LocksPlainReads() &&
      transaction_.context.manager().is_writer()) {
    return LockMode::kShared;
  }
  // A reader instance does not share the writer's lock table, so shared locks would have no effect.
  if (requested == LockMode::kShared && !transaction_.context.manager().is_writer())
    return LockMode::kNone;
  return requested;
}

/// Throws SqlError if the transaction may not take the requested row locks. All locks require the
/// writer instance, and exclusive locks also require permission to write.
void VolumeTableReader::RequireMayLock() const {
  if (lock_ == LockMode::kExclusive) return transaction_.context.RequireWritable();
  transaction_.context.RequireWriter();
}

ViewSlot& VolumeTableReader::Slot() {
  return lock_ != LockMode::kNone || latest_ ? store_.Latest() : store_.Snapshot();
}

uint32_t VolumeTableReader::StatementLimit() const {
  return see_all_ ? kSeeAllStatements : transaction_.statements.number();
}

// ---- ranges ----

bool VolumeTableReader::InRange(std::string_view key) const {
  return key >= begin_ && (end_.empty() || key < end_);
}

bool VolumeTableReader::IsRepeatedScan(const ScanRequest& request) const {
  return cursor_ != nullptr && !latest_ && lock_ == LockMode::kNone &&
         EffectiveLock(request.lock) == LockMode::kNone && request.index == index_ &&
         request.rows == nullptr && request.returned_keys == returned_keys_ &&
         StatementLimit() == statement_limit_ && std::ranges::equal(request.columns, columns_);
}

void VolumeTableReader::Open(const ScanRequest& request) {
  CHECK_LT(request.index, table_->indexes.size());
  // An index join opens a scan for each of its left rows, and keeps the cursor for all of them.
  const bool is_repeated = IsRepeatedScan(request);
  index_ = request.index;
  columns_.assign(request.columns.begin(), request.columns.end());
  backward_ = request.backward;
  lock_ = EffectiveLock(request.lock);
  wait_ = request.wait;
  semi_consistent_filter_ =
      index_ == 0 && !transaction_.context.LocksGaps() ? request.semi_consistent_filter : nullptr;
  done_ = false;
  started_ = false;
  if (!is_repeated) cursor_.reset();
  last_key_.clear();
  locked_clustered_.clear();
  statement_limit_ = StatementLimit();
  if (lock_ != LockMode::kNone) {
    RequireMayLock();
    transaction_.metadata_locks.LockForRowAccess(table_, IntentionOf(lock_));
  }
  filter_ = nullptr;
  rows_ = request.rows;
  whole_table_ = false;
  rows_found_ = request.rows_found;
  returned_keys_ = request.returned_keys;
  next_row_ = 0;
  rows_until_skip_ = 0;
  row_.resize(columns_.size());
  if (rows_ != nullptr) {
    row_counter_ = &StatementWork::reads_by_position;
    return;
  }
  const RangeShape shape =
      EncodeRange(*table_, index(), request.lower, request.upper, &begin_, &end_);
  done_ = shape == RangeShape::kEmpty;
  unique_point_ = shape == RangeShape::kUniquePoint;
  // A single key is locked before it is read, which refreshes the view as far as necessary.
  if (lock_ != LockMode::kNone && !unique_point_ && !done_)
    transaction_.views.RefreshForLockingScan(IndexPrefixOf(begin_));
  bounds_rows_ =
      std::max(request.lower.values.size(), request.upper.values.size()) > index().parts.size();
  if (request.lower.values.empty() && request.upper.values.empty()) {
    transaction_.counters.RecordFullScan();
    whole_table_ = index_ == 0;
  }
  const KeySlice::Overlap overlap = request.slice == nullptr
                                        ? KeySlice::Overlap::kWithStart
                                        : request.slice->Clip(table_->id, &begin_, &end_);
  done_ |= overlap == KeySlice::Overlap::kNone;
  if (!done_) CountSeek(request, overlap == KeySlice::Overlap::kWithStart ? 1 : 0);
  if (!is_repeated) return PlanCovering();
  if (!cursor_->SetRange(begin_, end_)) cursor_.reset();
  generation_ = kUnpositioned;
}

void VolumeTableReader::CountSeek(const ScanRequest& request, uint64_t seeks) {
  transaction_.counters.Add(&StatementWork::index_seeks, seeks);
  if (request.lower.values.empty() && request.upper.values.empty())
    transaction_.counters.Add(
        backward_ ? &StatementWork::seeks_to_last : &StatementWork::seeks_to_first, seeks);
  if (unique_point_) {
    row_counter_ = nullptr;
  } else if (backward_) {
    row_counter_ = &StatementWork::reads_backward;
  } else if (whole_table_ && !request.ordered) {
    row_counter_ = &StatementWork::reads_in_scan;
    transaction_.counters.Add(row_counter_, seeks);  // MySQL counts the read that finds the end.
  } else {
    row_counter_ = &StatementWork::reads_forward;
  }
}

// ---- covering indexes ----

void VolumeTableReader::PlanCovering() {
  covering_.clear();
  row_id_targets_.clear();
  is_covering_ = false;
  if (index_ == 0 || lock_ != LockMode::kNone || returned_keys_ != nullptr) return;
  for (const catalog::KeyPart& part : index().parts) {
    covering_.push_back({part.column, part.prefix_length, part.descending, {}});
  }
  for (const catalog::KeyPart& part : table_->indexes[0].parts) {
    covering_.push_back({part.column, part.prefix_length, part.descending, {}});
  }
  size_t used = 0;
  for (size_t i = 0; i < columns_.size(); ++i) {
    if (columns_[i] >= table_->columns.size()) {
      row_id_targets_.push_back(static_cast<uint32_t>(i));
      continue;
    }
    const types::DataType& type = table_->columns[columns_[i]].type;
    bool found = false;
    for (size_t p = 0; p < covering_.size() && !found; ++p) {
      CoveringPart& part = covering_[p];
      if (part.column != columns_[i] || table_->columns[part.column].elements ||
          !types::KeyPartIsInvertible(type, {part.prefix_length, part.descending})) {
        continue;
      }
      part.targets.push_back(static_cast<uint32_t>(i));
      used = std::max(used, p + 1);
      found = true;
    }
    if (!found) return;
  }
  covering_.resize(used);
  is_covering_ = true;
}

void VolumeTableReader::DecodeCovering(std::string_view key, types::Value* row, Arena* arena) {
  for (const uint32_t target : row_id_targets_) row[target] = types::Value::Uint(RowIdAtEnd(key));
  std::string_view rest = key.substr(IndexPrefixOf(key).size());
  for (const CoveringPart& part : covering_) {
    const types::DataType& type = table_->columns[part.column].key_type();
    const types::KeyPartFormat format{part.prefix_length, part.descending};
    types::Value value;
    const bool ok = part.targets.empty() ? types::SkipKeyPart(&rest, type, format)
                                         : types::DecodeKeyPart(&rest, type, format, arena, &value);
    if (!ok) throw MakeError(ErrorCode::kNotKeyfile, std::string_view(table_->name));
    for (const uint32_t target : part.targets) row[target] = value;
  }
}

bool VolumeTableReader::Next(types::RowBatch* batch) {
  if (done_ || batch->full()) return false;
  transaction_.context.CheckInterrupted();
  transaction_.views.PauseExpired();
  const uint32_t before = batch->rows();
  uint32_t found = 0;
  if (rows_ == nullptr && lock_ == LockMode::kNone) {
    found = NextConsistent(batch);
  } else if (rows_ != nullptr ? NextByPosition(batch) : NextLocking(batch)) {
    found = batch->rows() - before;
  }
  transaction_.counters.RecordRowsExamined(*table_, whole_table_ ? IndexId(0) : index().id, found);
  if (row_counter_ != nullptr) transaction_.counters.Add(row_counter_, found);
  return found > 0;
}

bool VolumeTableReader::PushDown(const ChunkFilter& filter) {
  if (index_ != 0 || lock_ != LockMode::kNone || rows_ != nullptr || row_keys_ != nullptr)
    return false;
  filter_ = &filter;
  return true;
}

// ---- consistent scans ----

void VolumeTableReader::SeekStart() {
  if (backward_)
    cursor_->SeekBackward({});
  else
    cursor_->SeekForward(begin_);
}

void VolumeTableReader::SeekAfter(std::string_view key) {
  if (backward_) {
    cursor_->SeekBackward(key);
    return;
  }
  cursor_->SeekForward(key);
  if (cursor_->Valid() && cursor_->key() == key) cursor_->Next();
}

void VolumeTableReader::Advance() {
  if (backward_)
    cursor_->Prev();
  else
    cursor_->Next();
}

uint32_t VolumeTableReader::NextConsistent(types::RowBatch* batch) {
  if (chunk_ == nullptr) chunk_ = std::make_unique<RowChunk>();
  ViewSlot& slot = Slot();
  storage::ReadView& view = latest_ ? store_.LatestView() : slot.Use();
  if (cursor_ == nullptr) {
    cursor_ =
        std::make_unique<MergedCursor>(view, &store_.changes(), statement_limit_, begin_, end_);
    generation_ = slot.generation();
    SeekStart();
  } else if (generation_ != slot.generation()) {
    generation_ = slot.generation();
    if (started_)
      SeekAfter(last_key_);
    else
      SeekStart();
  }
  // The rows that the filter rejects count too, so that a LIMIT does not read further than needed.
  const uint32_t wanted = batch->capacity() - batch->rows();
  uint32_t found = 0;
  while (found < wanted && cursor_->Valid()) {
    const auto rows = chunk_->Fill(*cursor_, backward_, wanted - found);
    found += index_ == 0 ? AppendClusteredRows(view, batch) : AppendIndexEntries(view, batch);
    if (found == wanted) last_key_ = rows.back().key;
  }
  started_ = true;
  if (found < wanted) done_ = true;
  return found;
}

uint32_t VolumeTableReader::AppendClusteredRows(storage::ReadView& view, types::RowBatch* batch) {
  const auto read_external = [&](std::string_view cell, const types::DataType& type,
                                 std::string_view key, Arena* arena) {
    return DecodeExternal(cell, type, key, arena, view);
  };
  const std::span<const storage::RowView> rows = chunk_->rows();
  if (decoder_ == nullptr) decoder_ = std::make_unique<ChunkDecoder>(*table_);
  decoder_->Append(rows, columns_, filter_, read_external, batch);
  if (row_keys_ != nullptr) {
    for (const storage::RowView& row : rows) row_keys_->emplace_back(ClusteredSuffix(row.key));
  }
  return static_cast<uint32_t>(rows.size());
}

namespace {

/// Lets a remote view fetch the rows of several index entries with one request.
void PrefetchIndexedRows(storage::ReadView& view, const catalog::TableDef& table,
                         std::span<const storage::RowView> entries) {
  if (entries.size() < 2) return;
  std::vector<std::string> keys;
  for (const storage::RowView& entry : entries)
    keys.push_back(ClusteredKeyOf(table, entry.key, entry.value));
  view.Prefetch(keys);
}

}  // namespace

uint32_t VolumeTableReader::AppendIndexEntries(storage::ReadView& view, types::RowBatch* batch) {
  const uint32_t before = batch->rows();
  if (is_covering_ && columns_.empty() && row_keys_ == nullptr) {
    batch->set_rows(before + static_cast<uint32_t>(chunk_->rows().size()));
    return batch->rows() - before;
  }
  bool prefetched = is_covering_;
  for (const storage::RowView& entry : chunk_->rows()) {
    if (!prefetched && view.WantsPrefetch()) {
      PrefetchIndexedRows(view, *table_, chunk_->rows());
      prefetched = true;
    }
    if (is_covering_) DecodeCovering(entry.key, row_.data(), batch->arena());
    if (!is_covering_ || std::ranges::any_of(row_, IsFloatingPointZero)) {
      std::string_view stored;
      if (!FollowSecondary(view, entry.key, entry.value, &stored) || !IsNew()) continue;
      Decode(stored, clustered_key_, columns_, row_.data(), batch->arena(), view);
    }
    const uint32_t at = batch->AddRow();
    for (size_t i = 0; i < row_.size(); ++i) batch->at(static_cast<uint32_t>(i), at) = row_[i];
    if (row_keys_ != nullptr) row_keys_->emplace_back(ClusteredSuffix(entry.key));
  }
  return batch->rows() - before;
}

// ---- locking scans ----

void VolumeTableReader::SeekLocking() {
  storage::ReadView& view = store_.LatestView();
  if (cursor_ == nullptr) {
    cursor_ =
        std::make_unique<MergedCursor>(view, &store_.changes(), statement_limit_, begin_, end_);
  }
  generation_ = store_.Latest().generation();
  if (started_)
    SeekAfter(last_key_);
  else if (backward_)
    cursor_->SeekBackward(end_);
  else
    cursor_->SeekForward(begin_);
}

// A key that the transaction has deleted still bounds a gap, like a delete-marked record in InnoDB.
// Looking beyond it would take time in proportion to the number of deleted rows.
std::string VolumeTableReader::NeighbourBelow(std::string_view key) {
  const std::string_view prefix = IndexPrefixOf(key);
  MergedCursor committed(store_.LatestView(), nullptr, kSeeAllStatements, prefix,
                         PrefixEnd(prefix));
  committed.SeekBackward(key);
  std::string_view below = committed.Valid() ? committed.key() : std::string_view();
  const WriteSet::Entry* changed = store_.changes().Before(key);
  if (changed != nullptr && changed->key.starts_with(prefix)) below = std::max(below, changed->key);
  return std::string(below);
}

std::string VolumeTableReader::NeighbourAbove(std::string_view key) {
  const std::string_view prefix = IndexPrefixOf(key);
  const std::string after = PrefixEnd(key);
  if (!after.starts_with(prefix)) return "";
  MergedCursor committed(store_.LatestView(), nullptr, kSeeAllStatements, prefix,
                         PrefixEnd(prefix));
  committed.SeekForward(after);
  const std::string_view above = committed.Valid() ? committed.key() : std::string_view();
  const WriteSet::Entry* changed = store_.changes().LowerBound(after);
  const bool is_nearer = changed != nullptr && changed->key.starts_with(prefix) &&
                         (above.empty() || changed->key < above);
  return std::string(is_nearer ? changed->key : above);
}

/// Returns the lower end of the gap before the range's first record, or an empty string for the
/// start of the index. Where possible this is the range's own bound, so that the lock does not
/// block changes outside the range. The interval is open at that end, so this requires that no
/// entry can equal the bound: the entries must continue with a clustered key suffix that the bound
/// does not have. Otherwise the gap starts at the preceding entry.
std::string VolumeTableReader::GapBegin() {
  const bool above_bound = index_ != 0 && !index().unique() && !bounds_rows_;
  if (begin_ == IndexPrefixOf(begin_)) return "";
  return above_bound ? begin_ : NeighbourBelow(begin_);
}

/// Returns the upper end of the gap after the range's last record, or an empty string for the end
/// of the index.
std::string VolumeTableReader::GapEnd() const {
  return end_ == PrefixEnd(IndexPrefixOf(begin_)) ? std::string() : end_;
}

/// Locks the gap next to the candidate `key` and, if possible in the same request, its record.
/// Returns false if the caller must lock the record separately.
bool VolumeTableReader::LockAdjacentGap(std::string_view key, LockOutcome* outcome) {
  RowLocks& locks = transaction_.row_locks;
  const std::string_view prefix = IndexPrefixOf(begin_);
  if (!backward_) {
    // A range that starts exactly at this record needs no gap lock below it.
    if (!started_ && index().unique() && key == begin_) return false;
    const std::string low = started_ ? last_key_ : GapBegin();
    *outcome = locks.LockNextKey(prefix, low, key, lock_, wait_);
    return true;
  }
  const std::string high = started_ ? last_key_ : GapEnd();
  *outcome = started_ ? locks.LockNextKey(prefix, key, high, lock_, wait_)
                      : locks.LockGap(prefix, key, high, lock_, wait_);
  return !Holds(*outcome);
}

bool VolumeTableReader::CommittedVersionMatches() {
  // The row is not locked, so only a view without undecided commits shows one version of it.
  transaction_.views.AwaitDependencies();
  transaction_.views.RefreshLatestWithoutLock(Freshness::SlotOf(clustered_key_));
  storage::ReadView& view = store_.LatestView();
  std::string_view stored;
  if (!MergedGet(view, &store_.changes(), statement_limit_, clustered_key_, &stored)) return false;
  Arena arena;
  Decode(stored, clustered_key_, columns_, row_.data(), &arena, view);
  return (*semi_consistent_filter_)(row_);
}

VolumeTableReader::Locked VolumeTableReader::LockCandidate(std::string_view key) {
  RowLocks& locks = transaction_.row_locks;
  locks.UpdateDeadlockWeight();
  locked_clustered_.clear();
  bool fresh = true;  // False once a wait or a refresh has made the cursor's row stale.
  const auto check_and_refresh = [&](LockOutcome outcome, std::string_view freshness_key) {
    transaction_.row_locks.RequireGranted(outcome, wait_);
    if (outcome == LockOutcome::kWaited) fresh = false;
    if (outcome == LockOutcome::kAlreadyHeld) return;
    fresh &= !transaction_.views.RefreshLatest(Freshness::SlotOf(freshness_key));
  };

  LockOutcome outcome = LockOutcome::kGranted;
  const bool clustered = index_ == 0;
  bool record_done = false;
  if (transaction_.context.LocksGaps()) {
    record_done = LockAdjacentGap(key, &outcome);
    if (outcome == LockOutcome::kUnavailable && wait_ == LockWait::kSkipLocked)
      return Locked::kSkip;
    check_and_refresh(outcome, IndexPrefixOf(key));
  }
  if (clustered) {
    clustered_key_ = key;
  } else {
    // Lock the clustered row, because that is what other statements lock and change.
    if (generation_ != store_.Latest().generation()) return Locked::kGapOnly;
    clustered_key_ = ClusteredKeyOf(*table_, key, cursor_->value());
    record_done = false;
  }
  if (!record_done) {
    const LockWait wait = semi_consistent_filter_ != nullptr ? LockWait::kSkipLocked : wait_;
    outcome = locks.LockRecord(clustered_key_, lock_, wait);
    if (outcome == LockOutcome::kUnavailable && wait == LockWait::kSkipLocked) {
      if (semi_consistent_filter_ == nullptr || !CommittedVersionMatches()) return Locked::kSkip;
      outcome = locks.LockRecord(clustered_key_, lock_, wait_);
    }
    check_and_refresh(outcome, clustered_key_);
    if (outcome != LockOutcome::kAlreadyHeld) locked_clustered_ = clustered_key_;
  }
  return fresh && generation_ == store_.Latest().generation() ? Locked::kReady : Locked::kStale;
}

/// Locks the gap between the last row and the end of the range, so that no row can be inserted
/// there.
void VolumeTableReader::LockEnd() {
  if (!transaction_.context.LocksGaps()) return;
  const std::string_view prefix = IndexPrefixOf(begin_);
  std::string low, high;
  if (!backward_) {
    low = started_ ? last_key_ : GapBegin();
    high = GapEnd();
  } else {
    low = GapBegin();
    high = started_ ? last_key_ : GapEnd();
  }
  const LockOutcome outcome = transaction_.row_locks.LockGap(prefix, low, high, lock_, wait_);
  transaction_.row_locks.RequireGranted(outcome, wait_);
  if (outcome != LockOutcome::kAlreadyHeld) {
    transaction_.views.RefreshLatest(Freshness::SlotOf(prefix));
  }
}

/// Reads a range that consists of one complete unique key. The key is locked before it is looked
/// up, so that a row that is uncommitted or newer than the view is not missed.
bool VolumeTableReader::NextPoint(types::RowBatch* batch) {
  done_ = true;
  if (!GetLocking(begin_, index_ == 0, columns_, row_.data(), batch->arena())) return false;
  const uint32_t at = batch->AddRow();
  for (size_t i = 0; i < row_.size(); ++i) batch->at(static_cast<uint32_t>(i), at) = row_[i];
  if (row_keys_ != nullptr)
    row_keys_->emplace_back(ClusteredSuffix(index_ == 0 ? clustered_key_ : candidate_));
  return true;
}

bool VolumeTableReader::NextByPosition(types::RowBatch* batch) {
  const uint32_t before = batch->rows();
  while (!batch->full() && next_row_ < rows_->size()) {
    begin_ = IndexPrefix(table_->id, table_->indexes[0].id) + (*rows_)[next_row_++];
    const bool found = lock_ == LockMode::kNone
                           ? GetConsistent(begin_, true, columns_, row_.data(), batch->arena())
                           : GetLocking(begin_, true, columns_, row_.data(), batch->arena());
    if (!found) continue;
    const uint32_t at = batch->AddRow();
    for (size_t i = 0; i < row_.size(); ++i) batch->at(static_cast<uint32_t>(i), at) = row_[i];
    if (rows_found_ != nullptr) rows_found_->push_back(static_cast<uint32_t>(next_row_ - 1));
    if (row_keys_ != nullptr) row_keys_->push_back((*rows_)[next_row_ - 1]);
    if (lock_ != LockMode::kNone) return true;
  }
  return batch->rows() > before;
}

bool VolumeTableReader::NextLocking(types::RowBatch* batch) {
  if (unique_point_) return NextPoint(batch);
  std::string granted;  // The candidate whose locks are already held.
  for (;;) {
    if (cursor_ == nullptr || generation_ != store_.Latest().generation()) SeekLocking();
    if (!cursor_->Valid() || !InRange(cursor_->key())) {
      LockEnd();
      // Rows may have been committed into the gap just before it was locked.
      if (generation_ != store_.Latest().generation()) continue;
      done_ = true;
      return false;
    }
    candidate_ = cursor_->key();
    if (candidate_ != granted) {
      const Locked locked = LockCandidate(candidate_);
      if (locked == Locked::kSkip) {
        last_key_ = candidate_;
        started_ = true;
        if (generation_ == store_.Latest().generation()) Advance();
        continue;
      }
      if (locked == Locked::kGapOnly) continue;
      granted = candidate_;
      if (locked == Locked::kStale) continue;
    }
    storage::ReadView& view = store_.LatestView();
    std::string_view stored = cursor_->value();
    bool present = true;
    if (index_ != 0) present = FollowSecondary(view, candidate_, stored, &stored) && IsNew();
    last_key_ = candidate_;
    started_ = true;
    if (present) {
      Decode(stored, index_ == 0 ? candidate_ : clustered_key_, columns_, row_.data(),
             batch->arena(), view);
      const uint32_t at = batch->AddRow();
      for (size_t i = 0; i < row_.size(); ++i) batch->at(static_cast<uint32_t>(i), at) = row_[i];
      if (row_keys_ != nullptr) row_keys_->emplace_back(ClusteredSuffix(candidate_));
    }
    Advance();
    if (present) return true;
  }
}

/// The locks must be exclusive, because a shared one could overtake a request that waits for a row
/// inside the run.
bool VolumeTableReader::CanSkipRows() {
  if (lock_ != LockMode::kExclusive || !transaction_.context.LocksGaps()) return false;
  if (done_ || !started_ || index_ != 0 || backward_ || rows_ != nullptr) return false;
  return cursor_ != nullptr && generation_ == store_.Latest().generation();
}

uint32_t VolumeTableReader::PassRejectedRows(const ChunkFilter& filter) {
  constexpr uint32_t kMaxRunRows = 256;
  storage::ReadView& view = store_.LatestView();
  if (generation_ != store_.Latest().generation()) return 0;
  const auto read_external = [&](std::string_view cell, const types::DataType& type,
                                 std::string_view key, Arena* arena) {
    return DecodeExternal(cell, type, key, arena, view);
  };
  if (decoder_ == nullptr) decoder_ = std::make_unique<ChunkDecoder>(*table_);
  uint32_t rows = 0;
  for (; rows < kMaxRunRows && cursor_->Valid(); ++rows, cursor_->Next()) {
    const storage::RowView row{cursor_->key(), cursor_->value()};
    if (decoder_->Passes(row, columns_, filter, read_external)) break;
    candidate_ = row.key;
  }
  return rows;
}

uint32_t VolumeTableReader::SkipRejectedRows(const ChunkFilter& filter) {
  if (rows_until_skip_ > 0) --rows_until_skip_;
  if (rows_until_skip_ > 0 || !CanSkipRows()) return 0;
  const uint32_t rows = PassRejectedRows(filter);
  if (rows == 0) return 0;
  const std::string_view prefix = IndexPrefixOf(begin_);
  transaction_.row_locks.UpdateDeadlockWeight();
  const LockOutcome outcome =
      transaction_.row_locks.LockNextKey(prefix, last_key_, candidate_, lock_, LockWait::kNoWait);
  if (!Holds(outcome) || (outcome != LockOutcome::kAlreadyHeld &&
                          transaction_.views.RefreshLatest(Freshness::SlotOf(prefix)))) {
    generation_ = kUnpositioned;
    rows_until_skip_ = rows;
    return 0;
  }
  last_key_.swap(candidate_);
  locked_clustered_.clear();
  transaction_.counters.RecordRowsExamined(*table_, whole_table_ ? IndexId(0) : index().id, rows);
  if (row_counter_ != nullptr) transaction_.counters.Add(row_counter_, rows);
  return rows;
}

void VolumeTableReader::UnlockLast() {
  if (locked_clustered_.empty() || transaction_.context.LocksGaps()) return;
  transaction_.row_locks.UndoLastGrant(locked_clustered_);
  locked_clustered_.clear();
}

// ---- rows ----

bool VolumeTableReader::FollowSecondary(storage::ReadView& view, std::string_view key,
                                        std::string_view entry, std::string_view* stored) {
  clustered_key_ = ClusteredKeyOf(*table_, key, entry);
  return MergedGet(view, &store_.changes(), statement_limit_, clustered_key_, stored);
}

namespace {

/// Copies `*value` into `arena` if it points into `stored`, so that the view can be released.
void MoveOutOf(std::string_view stored, types::Value* value, Arena* arena) {
  using types::ValueKind;
  if (value->kind() != ValueKind::kString && value->kind() != ValueKind::kJson) return;
  const char* const at = value->bytes().data();
  if (std::less<>()(at, stored.data()) || !std::less<>()(at, stored.data() + stored.size())) return;
  *value = types::CopyValue(*value, arena);
}

}  // namespace

/// Reads an out-of-row value. A row that the transaction has changed is based on the latest
/// version, so its unchanged chunks may be newer than the snapshot and are read from the latest
/// view. Any other row is read from `view` alone, without the transaction's changes, because its
/// value may since have moved to a row that the transaction changed.
types::Value VolumeTableReader::DecodeExternal(std::string_view cell, const types::DataType& type,
                                               std::string_view clustered_key, Arena* arena,
                                               storage::ReadView& view) {
  constexpr uint32_t kSeeNoStatement = 0;
  const WriteSet::Entry* entry = store_.changes().Find(clustered_key);
  const bool own = entry != nullptr && entry->Visible(statement_limit_) != nullptr;
  return ReadExternal(own ? store_.LatestView() : view, store_.changes(),
                      own ? statement_limit_ : kSeeNoStatement, table_->id, type,
                      ParseExternalCell(cell), arena);
}

void VolumeTableReader::Decode(std::string_view stored, std::string_view clustered_key,
                               std::span<const uint32_t> columns, types::Value* row, Arena* arena,
                               storage::ReadView& view) {
  const RowDecoder decoder(stored);
  for (size_t i = 0; i < columns.size(); ++i) {
    if (columns[i] >= table_->columns.size()) {
      row[i] = types::Value::Uint(RowIdOf(clustered_key));
      continue;
    }
    const catalog::ColumnDef& column = table_->columns[columns[i]];
    const RowDecoder::Cell cell = decoder.Find(column.storage_id);
    if (!cell.present) {
      row[i] = DecodeInstantDefault(column, arena);
    } else if (cell.null) {
      row[i] = types::Value::Null();
    } else if (cell.external) {
      row[i] = DecodeExternal(cell.bytes, column.type, clustered_key, arena, view);
    } else {
      row[i] = DecodeCell(cell.bytes, column.type, arena);
      MoveOutOf(stored, &row[i], arena);
    }
  }
}

// ---- point reads ----

bool VolumeTableReader::Get(uint32_t index, std::span<const types::Value> key,
                            std::span<const uint32_t> columns, LockMode lock, LockWait wait,
                            types::Value* row, Arena* arena) {
  CHECK_LT(index, table_->indexes.size());
  index_ = index;
  CHECK(this->index().unique() && key.size() == this->index().parts.size());
  lock_ = EffectiveLock(lock);
  wait_ = wait;
  statement_limit_ = StatementLimit();
  cursor_.reset();
  done_ = true;
  locked_clustered_.clear();
  begin_.clear();
  AppendIndexPrefix(&begin_, table_->id, this->index().id);
  for (size_t i = 0; i < key.size(); ++i) {
    const catalog::KeyPart& part = this->index().parts[i];
    if (key[i].is_null()) {
      if (!table_->columns[part.column].type.nullable) return false;
    }
    AppendKeyPart(&begin_, *table_, part, key[i]);
  }
  bool found = false;
  if (lock_ == LockMode::kNone) {
    found = GetConsistent(begin_, index == 0, columns, row, arena);
  } else {
    RequireMayLock();
    transaction_.metadata_locks.LockForRowAccess(table_, IntentionOf(lock_));
    found = GetLocking(begin_, index == 0, columns, row, arena);
  }
  transaction_.counters.RecordRowsExamined(*table_, this->index().id, found ? 1 : 0);
  transaction_.counters.Add(&StatementWork::index_seeks);
  return found;
}

bool VolumeTableReader::FindUnique(storage::ReadView& view, std::string_view prefix,
                                   std::string* key, std::string_view* entry) {
  MergedCursor cursor(view, &store_.changes(), statement_limit_, prefix, PrefixEnd(prefix));
  cursor.SeekForward(prefix);
  if (!cursor.Valid()) return false;
  *key = cursor.key();
  *entry = cursor.value();
  return true;
}

bool VolumeTableReader::GetConsistent(std::string_view key, bool clustered,
                                      std::span<const uint32_t> columns, types::Value* row,
                                      Arena* arena) {
  storage::ReadView& view = latest_ ? store_.LatestView() : store_.Snapshot().Use();
  std::string_view stored;
  if (clustered) {
    if (!MergedGet(view, &store_.changes(), statement_limit_, key, &stored)) return false;
    Decode(stored, key, columns, row, arena, view);
    return true;
  }
  std::string_view entry;
  if (!FindUnique(view, key, &candidate_, &entry)) return false;
  if (!FollowSecondary(view, candidate_, entry, &stored)) return false;
  Decode(stored, clustered_key_, columns, row, arena, view);
  return true;
}

void VolumeTableReader::LockMissingGap(std::string_view key) {
  transaction_.views.RefreshForLockingScan(IndexPrefixOf(key));
  const std::string low = NeighbourBelow(key);
  const std::string high = NeighbourAbove(key);
  transaction_.row_locks.LockGap(IndexPrefixOf(key), low, high, LockMode::kNone, wait_);
}

bool VolumeTableReader::GetLocking(std::string_view key, bool clustered,
                                   std::span<const uint32_t> columns, types::Value* row,
                                   Arena* arena) {
  locked_clustered_.clear();
  RowLocks& locks = transaction_.row_locks;
  locks.UpdateDeadlockWeight();
  const LockOutcome outcome = locks.LockRecord(key, lock_, wait_);
  transaction_.row_locks.RequireGranted(outcome, wait_);
  if (outcome == LockOutcome::kUnavailable) return false;
  if (outcome != LockOutcome::kAlreadyHeld)
    transaction_.views.RefreshLatest(Freshness::SlotOf(key));

  storage::ReadView* view = &store_.LatestView();
  std::string_view stored;
  bool found = false;
  if (clustered) {
    clustered_key_ = key;
    found = MergedGet(*view, &store_.changes(), statement_limit_, key, &stored);
    if (outcome != LockOutcome::kAlreadyHeld) locked_clustered_ = clustered_key_;
  } else {
    // The lock on the unique value fixes which row has it. The row's other columns can still change
    // until the row is also locked.
    std::string_view entry;
    if (FindUnique(*view, key, &candidate_, &entry)) {
      clustered_key_ = ClusteredKeyOf(*table_, candidate_, entry);
      const LockOutcome row_outcome = locks.LockRecord(clustered_key_, lock_, wait_);
      transaction_.row_locks.RequireGranted(row_outcome, wait_);
      if (row_outcome == LockOutcome::kUnavailable) return false;
      if (row_outcome != LockOutcome::kAlreadyHeld) {
        locked_clustered_ = clustered_key_;
        transaction_.views.RefreshLatest(Freshness::SlotOf(clustered_key_));
      }
      view = &store_.LatestView();
      found = FindUnique(*view, key, &candidate_, &entry) &&
              FollowSecondary(*view, candidate_, entry, &stored);
    }
  }
  if (found) {
    Decode(stored, clustered_key_, columns, row, arena, *view);
    return true;
  }
  if (transaction_.context.LocksGaps()) LockMissingGap(key);
  if (outcome != LockOutcome::kAlreadyHeld) locks.Unlock(key);
  locked_clustered_.clear();
  return false;
}

}  // namespace sixfold::txn
