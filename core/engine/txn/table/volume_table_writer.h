// VolumeTableWriter implements TableWriter for an unpartitioned table or for one partition.
//
// For each row, it takes the locks, checks all unique indexes for duplicates, checks the foreign
// keys, and only then writes. A rejected row therefore leaves no change behind.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/engine/txn/encoding/row_codec.h"
#include "core/engine/txn/table/table_store.h"
#include "core/engine/txn/table/table_writer.h"

namespace sixfold::txn {

class ChangeLog;
class DocumentIds;
class ForeignKeys;
struct TransactionParts;
struct CascadeStep;

class VolumeTableWriter final : public TableWriter {
 public:
  /// `cause` is the parent row change whose foreign key action this writer runs, or null.
  VolumeTableWriter(const TransactionParts& transaction, catalog::TablePtr table,
                    const CascadeStep* cause = nullptr);
  ~VolumeTableWriter() override;

  WriteResult Insert(std::span<const types::Value> row, Arena* arena) override;
  /// Inserts a row with the given implicit row id, which must be unused.
  WriteResult InsertAs(std::span<const types::Value> row, uint64_t row_id, Arena* arena);
  WriteResult Update(std::span<const types::Value> old_row, std::span<const types::Value> new_row,
                     types::Value row_id, Arena* arena) override;
  void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) override;
  bool Reread(std::span<types::Value> row, types::Value row_id, Arena* arena) override;
  void set_foreign_key_checks(bool on) override { foreign_key_checks_ = on; }
  /// Returns true if the table has a row with the key and all the values of `row`.
  bool Contains(std::span<const types::Value> row, types::Value row_id, Arena* arena);

 private:
  /// Calls `lock` to lock a new key exclusively, and `find` to check whether a row already has it.
  /// Returns true if one does. The key then stays locked in shared mode, so that other transactions
  /// can also detect the duplicate, unless the caller is going to change that row.
  template <typename Lock, typename Find>
  bool LockAndFind(std::string_view key, Lock lock, Find find);
  /// Locks a new clustered key and checks its gap. Returns true, and sets `*stored`, if a row
  /// already has the key.
  bool LockAndFindClustered(std::string_view key, std::string_view* stored);
  /// Locks a unique value. If a row other than `own_clustered_key` has it, also locks that row,
  /// sets `found_key_` and `*stored`, and returns true.
  bool FindRowWithUniqueValue(std::string_view unique_key, std::string_view own_clustered_key,
                              std::string_view* stored);
  /// Calls FindRowWithUniqueValue() for each value that `row` has in a unique index, until one is a
  /// duplicate.
  bool FindDuplicateInIndex(const catalog::IndexDef& index, std::span<const types::Value> row,
                            std::string_view own_clustered_key, std::string_view* stored);
  /// Implements the search of FindRowWithUniqueValue() and locks the row that it finds.
  bool LockRowWithUniqueValue(std::string_view unique_key, std::string_view own_clustered_key,
                              std::string_view* stored);
  /// Decodes all columns of a stored row. The values are allocated in `arena`.
  void DecodeRow(std::string_view stored, std::span<types::Value> row, Arena* arena);
  /// Returns the result for a duplicate in the index with ordinal `index`. `stored` is the
  /// conflicting row.
  WriteResult Duplicate(int index, std::string_view stored, Arena* arena);
  /// Returns true, and fills `*result`, if another row has one of the row's new unique values.
  bool HasDuplicate(std::span<const types::Value> row, std::span<const types::Value> old_row,
                    std::string_view clustered_key, WriteResult* result, Arena* arena);
  void LockInsert(std::string_view key);
  /// Locks the row's entries in `index` before they are written.
  void LockEntries(const catalog::IndexDef& index, std::span<const types::Value> row);
  /// Reports to the change log of online DDL, if one is open, that the row is about to be inserted,
  /// updated or deleted.
  void RecordInChangeLog(std::string_view clustered_key);
  void PutRow(std::span<const types::Value> row, std::string_view clustered_key,
              std::string_view old_stored, std::span<const types::Value> old_row);
  /// Returns the key of the row's entry in `index`, which is valid until the next call, and records
  /// that the index and the unique value change.
  std::string_view ChangedEntryKey(const catalog::IndexDef& index,
                                   std::span<const types::Value> row,
                                   std::string_view clustered_key);
  /// Returns true if the write set may defer the changes to the entries of `index`.
  bool DefersEntries(const catalog::IndexDef& index) const;
  void PutEntry(const catalog::IndexDef& index, std::span<const types::Value> row,
                std::string_view clustered_key);
  void DeleteEntry(const catalog::IndexDef& index, std::span<const types::Value> row,
                   std::string_view clustered_key);
  void UpdateMultiEntryIndexes(std::span<const types::Value> old_row,
                               std::span<const types::Value> new_row);
  /// Returns true if `index` has one entry per row, which PutEntry() writes.
  /// UpdateMultiEntryIndexes() maintains the other indexes.
  bool HasOneEntry(const catalog::IndexDef& index) const {
    return index.stored() && (!has_arrays_ || table_->ArrayPart(index) == nullptr);
  }
  /// Returns true if the rows have identical values in the columns of `index`.
  bool SameParts(const catalog::IndexDef& index, std::span<const types::Value> a,
                 std::span<const types::Value> b) const;
  std::string EntryKey(const catalog::IndexDef& index, std::span<const types::Value> row,
                       std::string_view clustered_key) const;
  /// Returns true if a foreign key action has changed or deleted the row since it was read as
  /// `row`.
  bool IsOutOfDate(std::string_view clustered_key, std::span<const types::Value> row, Arena* arena);
  /// Sets `*stored` to the latest encoded version of the row. Returns false if there is none.
  bool StoredRow(std::string_view clustered_key, std::string_view* stored);
  /// Writes and deletes out-of-row values to turn the stored row into `new_row`. Returns one cell
  /// per column, or no cells if the new row has no out-of-row values.
  std::vector<ExternalCell> ChangeExternal(std::string_view old_stored,
                                           std::span<const types::Value> old_row,
                                           std::span<const types::Value> new_row);

  const TransactionParts& transaction_;
  const catalog::TablePtr table_;
  const TableStore store_;
  const CascadeStep* const cause_;
  bool foreign_key_checks_ = true;
  /// True if a column can hold values that are stored out of row.
  bool may_be_external_ = false;
  bool has_arrays_ = false;  // The table has multi-valued indexes.
  const bool row_locks_;     // False if no other transaction can access the table.
  const std::shared_ptr<ChangeLog> change_log_;      // Null unless online DDL is running.
  const std::unique_ptr<DocumentIds> document_ids_;  // Null if there is no FTS_DOC_ID to check.
  std::unique_ptr<ForeignKeys> foreign_keys_;
  std::string key_, old_key_, unique_key_, found_key_, entry_key_, value_;
};

}  // namespace sixfold::txn
