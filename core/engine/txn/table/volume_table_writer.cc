#include "core/engine/txn/table/volume_table_writer.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/row_values.h"
#include "core/engine/txn/encoding/secondary_entry.h"
#include "core/engine/txn/freshness.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/table/change_log.h"
#include "core/engine/txn/table/document_ids.h"
#include "core/engine/txn/table/external_value_writes.h"
#include "core/engine/txn/table/foreign_keys.h"
#include "core/engine/txn/table/multi_entry_index.h"
#include "core/engine/txn/table/snapshot_entries.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::txn {

VolumeTableWriter::VolumeTableWriter(const TransactionParts& transaction, catalog::TablePtr table,
                                     const CascadeStep* cause)
    : transaction_(transaction),
      table_(std::move(table)),
      store_(transaction, *table_),
      cause_(cause),
      row_locks_(!table_->temporary && !transaction.metadata_locks.HasExclusiveAccess(*table_)),
      change_log_(row_locks_ ? transaction.context.manager().change_logs().Find(table_->id)
                             : nullptr),
      document_ids_(DocumentIds::Create(transaction, *table_)) {
  for (const catalog::ColumnDef& column : table_->columns) {
    may_be_external_ |= CanBeExternal(column.type);
    has_arrays_ |= column.elements.has_value();
  }
  if (!table_->foreign_keys.empty() || !table_->referenced_by.empty()) {
    foreign_keys_ = std::make_unique<ForeignKeys>(transaction_, *table_);
  }
}

VolumeTableWriter::~VolumeTableWriter() = default;

// ---- locks and duplicates ----

void VolumeTableWriter::LockInsert(std::string_view key) {
  if (!row_locks_) return;
  RowLocks& locks = transaction_.row_locks;
  locks.UpdateDeadlockWeight();
  const LockOutcome outcome = locks.LockInsert(key, LockWait::kWait);
  transaction_.row_locks.RequireGranted(outcome, LockWait::kWait);
  transaction_.views.RefreshLatest(Freshness::SlotOf(key));
}

void VolumeTableWriter::LockEntries(const catalog::IndexDef& index,
                                    std::span<const types::Value> row) {
  if (!row_locks_) return;
  if (HasOneEntry(index)) {
    entry_key_.clear();
    AppendIndexColumns(&entry_key_, *table_, index, row);
    return LockInsert(entry_key_.append(ClusteredSuffix(key_)));
  }
  for (std::string& entry : EntriesOf(*table_, index, row))
    LockInsert(entry.append(ClusteredSuffix(key_)));
}

bool VolumeTableWriter::StoredRow(std::string_view clustered_key, std::string_view* stored) {
  return MergedGet(store_.LatestView(), &store_.changes(), kSeeAllStatements, clustered_key,
                   stored);
}

template <typename Lock, typename Find>
bool VolumeTableWriter::LockAndFind(std::string_view key, Lock lock, Find find) {
  if (!row_locks_) return find();
  RowLocks& locks = transaction_.row_locks;
  locks.UpdateDeadlockWeight();
  const auto check_and_refresh = [&](LockOutcome outcome) {
    transaction_.row_locks.RequireGranted(outcome, LockWait::kWait);
    transaction_.views.RefreshLatest(Freshness::SlotOf(key));
  };
  LockOutcome outcome = lock(changes_duplicates_ ? LockWait::kWait : LockWait::kNoWait);
  if (outcome == LockOutcome::kUnavailable) {
    const LockOutcome shared = locks.LockRecord(key, LockMode::kShared, LockWait::kWait);
    check_and_refresh(shared);
    if (find()) return true;
    // Release the shared lock first. Two transactions that both tried to upgrade it would deadlock.
    if (shared != LockOutcome::kAlreadyHeld) locks.Unlock(key);
    outcome = lock(LockWait::kWait);
  }
  check_and_refresh(outcome);
  if (!find()) return false;
  if (!changes_duplicates_ && outcome == LockOutcome::kGranted)
    locks.Downgrade(key, LockMode::kShared);
  return true;
}

bool VolumeTableWriter::LockAndFindClustered(std::string_view key, std::string_view* stored) {
  RowLocks& locks = transaction_.row_locks;
  return LockAndFind(
      key, [&](LockWait wait) { return locks.LockInsert(key, wait); },
      [&] { return StoredRow(key, stored); });
}

bool VolumeTableWriter::FindRowWithUniqueValue(std::string_view unique_key,
                                               std::string_view own_clustered_key,
                                               std::string_view* stored) {
  RowLocks& locks = transaction_.row_locks;
  return LockAndFind(
      unique_key,
      [&](LockWait wait) { return locks.LockRecord(unique_key, LockMode::kExclusive, wait); },
      [&] { return LockRowWithUniqueValue(unique_key, own_clustered_key, stored); });
}

bool VolumeTableWriter::FindDuplicateInIndex(const catalog::IndexDef& index,
                                             std::span<const types::Value> row,
                                             std::string_view own_clustered_key,
                                             std::string_view* stored) {
  if (HasOneEntry(index)) {
    unique_key_.clear();
    if (AppendIndexColumns(&unique_key_, *table_, index, row)) return false;  // NULLs never collide
    return FindRowWithUniqueValue(unique_key_, own_clustered_key, stored);
  }
  if (HasNullIn(*table_, index, row)) return false;
  for (const std::string& entry : EntriesOf(*table_, index, row)) {
    if (FindRowWithUniqueValue(entry, own_clustered_key, stored)) return true;
  }
  return false;
}

bool VolumeTableWriter::LockRowWithUniqueValue(std::string_view unique_key,
                                               std::string_view own_clustered_key,
                                               std::string_view* stored) {
  const std::string end = PrefixEnd(unique_key);
  const LockMode mode = changes_duplicates_ ? LockMode::kExclusive : LockMode::kShared;
  for (;;) {
    MergedCursor cursor(store_.LatestView(), &store_.changes(), kSeeAllStatements, unique_key, end);
    cursor.SeekForward(unique_key);
    if (!cursor.Valid()) return false;
    found_key_ = ClusteredKeyOf(*table_, cursor.key(), cursor.value());
    if (found_key_ == own_clustered_key) return false;
    if (!row_locks_) return StoredRow(found_key_, stored);
    const LockOutcome row = transaction_.row_locks.LockRecord(found_key_, mode, LockWait::kWait);
    transaction_.row_locks.RequireGranted(row, LockWait::kWait);
    if (transaction_.views.RefreshLatest(Freshness::SlotOf(found_key_))) continue;
    if (row == LockOutcome::kWaited) continue;
    return StoredRow(found_key_, stored);
  }
}

void VolumeTableWriter::DecodeRow(std::string_view stored, std::span<types::Value> row,
                                  Arena* arena) {
  const RowDecoder decoder(stored);
  for (size_t i = 0; i < row.size(); ++i) {
    const types::Value value = DecodeColumn(store_.LatestView(), store_.changes(), *table_,
                                            table_->columns[i], decoder, arena);
    row[i] = types::CopyValue(value, arena);
  }
}

WriteResult VolumeTableWriter::Duplicate(int index, std::string_view stored, Arena* arena) {
  const size_t columns = table_->columns.size();
  auto* existing = static_cast<types::Value*>(
      arena->Allocate(columns * sizeof(types::Value), alignof(types::Value)));
  std::uninitialized_default_construct_n(existing, columns);
  DecodeRow(stored, {existing, columns}, arena);
  types::Value row_id;
  if (table_->implicit_row_id) row_id = types::Value::Uint(RowIdOf(found_key_));
  return {false, index, {existing, columns}, row_id};
}

bool VolumeTableWriter::SameParts(const catalog::IndexDef& index, std::span<const types::Value> a,
                                  std::span<const types::Value> b) const {
  for (const catalog::KeyPart& part : index.parts) {
    if (!IdenticalValues(a[part.column], b[part.column])) return false;
  }
  return true;
}

/// Locks each new unique value of the row before it looks for a duplicate. `old_row` is empty for
/// an insert. The caller has already checked the clustered key.
bool VolumeTableWriter::HasDuplicate(std::span<const types::Value> row,
                                     std::span<const types::Value> old_row,
                                     std::string_view clustered_key, WriteResult* result,
                                     Arena* arena) {
  for (size_t i = 1; i < table_->indexes.size(); ++i) {
    const catalog::IndexDef& index = table_->indexes[i];
    if (!index.unique()) continue;
    if (!old_row.empty() && SameParts(index, row, old_row)) continue;
    std::string_view stored;
    if (FindDuplicateInIndex(index, row, clustered_key, &stored)) {
      *result = Duplicate(static_cast<int>(i), stored, arena);
      return true;
    }
  }
  return false;
}

// ---- rows changed by foreign key actions ----

bool VolumeTableWriter::IsOutOfDate(std::string_view clustered_key,
                                    std::span<const types::Value> row, Arena* arena) {
  if (table_->foreign_keys.empty()) return false;
  const WriteSet::Entry* own = store_.changes().Find(clustered_key);
  if (own == nullptr || own->newest == nullptr) return false;
  if (own->newest->kind == storage::MutationKind::kDelete) return true;
  const RowDecoder now(own->newest->value);
  const auto differs = [&](uint32_t column) {
    return !IdenticalValues(row[column],
                            DecodeColumn(store_.LatestView(), store_.changes(), *table_,
                                         table_->columns[column], now, arena));
  };
  return std::ranges::any_of(table_->foreign_keys, [&](const catalog::ForeignKeyDef& key) {
    return std::ranges::any_of(key.columns, differs);
  });
}

bool VolumeTableWriter::Reread(std::span<types::Value> row, types::Value row_id, Arena* arena) {
  if (table_->foreign_keys.empty()) return true;
  found_key_.clear();
  AppendClusteredKey(&found_key_, *table_, row, table_->implicit_row_id ? row_id.uint_value() : 0);
  if (!IsOutOfDate(found_key_, row, arena)) return true;
  std::string_view stored;
  if (!StoredRow(found_key_, &stored)) return false;
  DecodeRow(stored, row, arena);
  return true;
}

bool VolumeTableWriter::Contains(std::span<const types::Value> row, types::Value row_id,
                                 Arena* arena) {
  found_key_.clear();
  AppendClusteredKey(&found_key_, *table_, row, table_->implicit_row_id ? row_id.uint_value() : 0);
  std::string_view stored;
  if (!StoredRow(found_key_, &stored)) return false;
  value_.clear();
  EncodeRow(&value_, *table_, row, {});
  if (value_ == stored) return true;
  // The stored form also differs if it has out-of-row values or predates a change of columns.
  std::vector<types::Value> decoded(row.size());
  DecodeRow(stored, decoded, arena);
  std::string encoded;
  EncodeRow(&encoded, *table_, decoded, {});
  return value_ == encoded;
}

// ---- writing ----

void VolumeTableWriter::RecordInChangeLog(std::string_view clustered_key) {
  if (change_log_ != nullptr) change_log_->BeforeChange(transaction_, clustered_key);
}

std::string VolumeTableWriter::EntryKey(const catalog::IndexDef& index,
                                        std::span<const types::Value> row,
                                        std::string_view clustered_key) const {
  std::string key;
  AppendIndexColumns(&key, *table_, index, row);
  return key.append(ClusteredSuffix(clustered_key));
}

std::string_view VolumeTableWriter::ChangedEntryKey(const catalog::IndexDef& index,
                                                    std::span<const types::Value> row,
                                                    std::string_view clustered_key) {
  entry_key_.clear();
  const bool has_null = AppendIndexColumns(&entry_key_, *table_, index, row);
  if (index.unique() && !has_null) store_.RecordChangedKey(entry_key_);
  store_.RecordChangedKey(IndexPrefixOf(entry_key_));
  return entry_key_.append(ClusteredSuffix(clustered_key));
}

/// A unique index is searched for every row, and a foreign key action has a cursor open on an index
/// of the rows that it changes.
bool VolumeTableWriter::DefersEntries(const catalog::IndexDef& index) const {
  return !index.unique() && cause_ == nullptr;
}

void VolumeTableWriter::PutEntry(const catalog::IndexDef& index, std::span<const types::Value> row,
                                 std::string_view clustered_key) {
  const std::string_view key = ChangedEntryKey(index, row, clustered_key);
  const std::string value = SecondaryValue(ClusteredSuffix(clustered_key).size());
  if (!DefersEntries(index)) return store_.Put(key, value);
  store_.ChangeDeferred({storage::MutationKind::kPut, key, value});
}

void VolumeTableWriter::DeleteEntry(const catalog::IndexDef& index,
                                    std::span<const types::Value> row,
                                    std::string_view clustered_key) {
  const std::string_view key = ChangedEntryKey(index, row, clustered_key);
  if (!DefersEntries(index)) return store_.Delete(key);
  store_.ChangeDeferred({storage::MutationKind::kDelete, key, {}});
}

/// Updates the FULLTEXT and multi-valued indexes. `old_row` is empty for an insert, and `new_row`
/// is empty for a delete.
void VolumeTableWriter::UpdateMultiEntryIndexes(std::span<const types::Value> old_row,
                                                std::span<const types::Value> new_row) {
  const bool stays = !old_row.empty() && !new_row.empty() && old_key_ == key_;
  for (const catalog::IndexDef& index : table_->indexes) {
    if (!index.has_entries() || HasOneEntry(index)) continue;
    if (stays && SameParts(index, old_row, new_row)) continue;
    std::vector<std::string> gone, added;
    if (!old_row.empty()) gone = EntriesOf(*table_, index, old_row);
    if (!new_row.empty()) added = EntriesOf(*table_, index, new_row);
    const auto is_in = [stays](const std::vector<std::string>& others, const std::string& entry) {
      return stays && std::binary_search(others.begin(), others.end(), entry);
    };
    for (const std::string& entry : gone) {
      if (is_in(added, entry)) continue;
      if (index.unique()) store_.RecordChangedKey(entry);
      store_.Delete(entry + std::string(ClusteredSuffix(old_key_)));
    }
    for (const std::string& entry : added) {
      if (is_in(gone, entry)) continue;
      const std::string_view suffix = ClusteredSuffix(key_);
      if (index.unique()) store_.RecordChangedKey(entry);
      store_.Put(entry + std::string(suffix), SecondaryValue(suffix.size()));
    }
    store_.RecordChangedKey(IndexPrefix(table_->id, index.id));
  }
}

/// Writes and deletes out-of-row values to turn the stored row into `new_row`. `old_stored` is
/// empty for an insert, and `new_row` is empty for a delete. Returns one cell per column, or no
/// cells if the new row has no out-of-row values.
std::vector<ExternalCell> VolumeTableWriter::ChangeExternal(std::string_view old_stored,
                                                            std::span<const types::Value> old_row,
                                                            std::span<const types::Value> new_row) {
  std::vector<ExternalCell> cells(NeedsExternal(*table_, new_row) ? new_row.size() : 0);
  const bool had_any = !old_stored.empty() && RowDecoder(old_stored).has_external();
  if (!had_any && cells.empty()) return cells;
  for (size_t i = 0; i < table_->columns.size(); ++i) {
    const catalog::ColumnDef& column = table_->columns[i];
    const RowDecoder::Cell stored =
        had_any ? RowDecoder(old_stored).Find(column.storage_id) : RowDecoder::Cell();
    const ExternalCell old = stored.external ? ParseExternalCell(stored.bytes) : ExternalCell();
    if (cells.empty() || !IsExternalValue(column.type, new_row[i])) {
      DeleteExternal(store_, table_->id, old);
    } else if (!stored.external) {
      cells[i] = WriteExternal(store_, table_->id, {.blob = transaction_.sequences.NewBlobId()},
                               new_row[i].bytes());
    } else if (IdenticalValues(old_row[i], new_row[i])) {
      cells[i] = old;
    } else {
      cells[i] = WriteExternal(store_, table_->id, old, new_row[i].bytes());
    }
  }
  return cells;
}

void VolumeTableWriter::PutRow(std::span<const types::Value> row, std::string_view clustered_key,
                               std::string_view old_stored, std::span<const types::Value> old_row) {
  std::vector<ExternalCell> external;
  if (may_be_external_) external = ChangeExternal(old_stored, old_row, row);
  value_.clear();
  EncodeRow(&value_, *table_, row, external);
  store_.Put(clustered_key, value_);
  store_.RecordChangedKey(IndexPrefixOf(clustered_key));
}

WriteResult VolumeTableWriter::Insert(std::span<const types::Value> row, Arena* arena) {
  return InsertAs(row, table_->implicit_row_id ? transaction_.sequences.NewRowId(*table_) : 0,
                  arena);
}

WriteResult VolumeTableWriter::InsertAs(std::span<const types::Value> row, uint64_t row_id,
                                        Arena* arena) {
  CHECK_EQ(row.size(), table_->columns.size());
  transaction_.context.RecordProgress();
  key_.clear();
  AppendClusteredKey(&key_, *table_, row, row_id);
  std::string_view stored;
  if (LockAndFindClustered(key_, &stored)) return Duplicate(0, stored, arena);
  WriteResult duplicate;
  if (HasDuplicate(row, {}, key_, &duplicate, arena)) return duplicate;
  for (size_t i = 1; i < table_->indexes.size(); ++i) {
    const catalog::IndexDef& index = table_->indexes[i];
    if (index.stored()) LockEntries(index, row);
  }
  if (foreign_keys_ != nullptr && foreign_key_checks_) foreign_keys_->CheckParents(row, {}, cause_);
  if (document_ids_ != nullptr) document_ids_->CheckAndRecord(row, {});

  AlignSnapshotEntries(transaction_, table_, key_);
  RecordInChangeLog(key_);
  PutRow(row, key_, {}, {});
  for (size_t i = 1; i < table_->indexes.size(); ++i) {
    if (HasOneEntry(table_->indexes[i])) PutEntry(table_->indexes[i], row, key_);
  }
  UpdateMultiEntryIndexes({}, row);
  if (!table_->temporary) transaction_.statements.AddRowDelta(table_->id, 1);
  transaction_.counters.RecordRowWritten(*table_, &StatementWork::rows_inserted,
                                         &TableUse::inserted);
  return {};
}

WriteResult VolumeTableWriter::Update(std::span<const types::Value> old_row,
                                      std::span<const types::Value> new_row, types::Value row_id,
                                      Arena* arena) {
  CHECK_EQ(new_row.size(), table_->columns.size());
  const uint64_t implicit_id = table_->implicit_row_id ? row_id.uint_value() : 0;
  old_key_.clear();
  AppendClusteredKey(&old_key_, *table_, old_row, implicit_id);
  if (IsOutOfDate(old_key_, old_row, arena)) throw MakeError(ErrorCode::kCheckread, table_->name);
  key_.clear();
  AppendClusteredKey(&key_, *table_, new_row, implicit_id);
  const bool moved = key_ != old_key_;
  std::string_view stored;
  if (moved && LockAndFindClustered(key_, &stored)) return Duplicate(0, stored, arena);
  WriteResult duplicate;
  // A row whose clustered key changes keeps its unique values, and must not conflict with itself.
  if (HasDuplicate(new_row, old_row, old_key_, &duplicate, arena)) return duplicate;
  for (size_t i = 1; i < table_->indexes.size(); ++i) {
    const catalog::IndexDef& index = table_->indexes[i];
    if (!index.stored() || (!moved && SameParts(index, old_row, new_row))) continue;
    LockEntries(index, new_row);
  }
  if (document_ids_ != nullptr) document_ids_->CheckAndRecord(new_row, old_row);
  if (foreign_keys_ != nullptr && foreign_key_checks_) {
    foreign_keys_->CheckParents(new_row, old_row, cause_);
    foreign_keys_->ActOnChildren({cause_, table_->id, old_key_, old_row, new_row, cascade_runner_},
                                 arena);
  }

  AlignSnapshotEntries(transaction_, table_, old_key_);
  if (moved) AlignSnapshotEntries(transaction_, table_, key_);
  if (change_log_ != nullptr &&
      (moved || change_log_->ShouldLogUpdate(*table_, old_row, new_row))) {
    RecordInChangeLog(old_key_);
    if (moved) RecordInChangeLog(key_);
  }
  std::string_view old_stored;
  std::string old_copy;
  if (may_be_external_ && StoredRow(old_key_, &old_stored)) {
    old_copy = old_stored;  // Use a private copy while the row is rewritten.
    old_stored = old_copy;
  }
  if (moved) {
    store_.Delete(old_key_);
    store_.RecordChangedKey(IndexPrefixOf(old_key_));
  }
  PutRow(new_row, key_, old_stored, old_row);
  for (size_t i = 1; i < table_->indexes.size(); ++i) {
    const catalog::IndexDef& index = table_->indexes[i];
    if (!HasOneEntry(index) || (!moved && SameParts(index, old_row, new_row))) continue;
    if (!moved && EntryKey(index, old_row, old_key_) == EntryKey(index, new_row, key_)) continue;
    DeleteEntry(index, old_row, old_key_);
    PutEntry(index, new_row, key_);
  }
  transaction_.counters.RecordRowWritten(*table_, &StatementWork::rows_updated, &TableUse::updated);
  UpdateMultiEntryIndexes(old_row, new_row);
  return {};
}

void VolumeTableWriter::Delete(std::span<const types::Value> row, types::Value row_id,
                               Arena* arena) {
  CHECK_EQ(row.size(), table_->columns.size());
  transaction_.context.RecordProgress();
  old_key_.clear();
  AppendClusteredKey(&old_key_, *table_, row, table_->implicit_row_id ? row_id.uint_value() : 0);
  std::vector<types::Value> current;
  if (IsOutOfDate(old_key_, row, arena)) {  // A BEFORE trigger may have changed the row.
    current.assign(row.begin(), row.end());
    if (!Reread(current, row_id, arena)) return;
    row = current;
  }
  if (foreign_keys_ != nullptr && foreign_key_checks_)
    foreign_keys_->ActOnChildren({cause_, table_->id, old_key_, row, {}, cascade_runner_}, arena);
  AlignSnapshotEntries(transaction_, table_, old_key_);
  RecordInChangeLog(old_key_);
  if (may_be_external_) {
    std::string_view stored;
    if (StoredRow(old_key_, &stored)) ChangeExternal(std::string(stored), row, {});
  }
  store_.Delete(old_key_);
  store_.RecordChangedKey(IndexPrefixOf(old_key_));
  for (size_t i = 1; i < table_->indexes.size(); ++i) {
    if (HasOneEntry(table_->indexes[i])) DeleteEntry(table_->indexes[i], row, old_key_);
  }
  UpdateMultiEntryIndexes(row, {});
  if (!table_->temporary) transaction_.statements.AddRowDelta(table_->id, -1);
  transaction_.counters.RecordRowWritten(*table_, &StatementWork::rows_deleted, &TableUse::deleted);
}

}  // namespace sixfold::txn
