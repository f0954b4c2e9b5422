// VolumeTableWriter: changes of one table's rows with all their index entries. See table_writer.h.
//
// Order within one row: lock, look for duplicates in all unique indexes, check foreign keys, then
// write. So a row that is refused leaves no change behind.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/txn/encoding/row_codec.h"
#include "core/txn/table/table_store.h"
#include "core/txn/table/table_writer.h"

namespace sixfold::txn {

class ChangeLog;
class DocumentIds;
class ForeignKeys;
struct TransactionParts;
struct CascadeStep;

class VolumeTableWriter final : public TableWriter {
 public:
  /// `cause`: the parent row whose foreign-key action this writer carries out; null: none.
  VolumeTableWriter(const TransactionParts& transaction, catalog::TablePtr table,
                    const CascadeStep* cause = nullptr);
  ~VolumeTableWriter() override;

  WriteResult Insert(std::span<const types::Value> row, Arena* arena) override;
  /// With an implicit row id that the caller knows to be free.
  WriteResult InsertAs(std::span<const types::Value> row, uint64_t row_id, Arena* arena);
  WriteResult Update(std::span<const types::Value> old_row, std::span<const types::Value> new_row,
                     types::Value row_id, Arena* arena) override;
  void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) override;
  bool Reread(std::span<types::Value> row, types::Value row_id, Arena* arena) override;
  void set_foreign_key_checks(bool on) override { foreign_key_checks_ = on; }

 private:
  /// Locks a key that is to be new by `lock`, which takes it exclusively, and has `find` look
  /// whether a row has it already. That one's key stays locked: shared, so that others may find it,
  /// too, unless the row is going to be changed.
  template <typename Lock, typename Find>
  bool LockAndFind(std::string_view key, Lock lock, Find find);
  /// Locks the new entry and its gap; true when the key has a row already.
  bool LockAndFindClustered(std::string_view key, std::string_view* stored);
  /// Locks the unique value, and the row that has it, other than `own_clustered_key`; that one's
  /// clustered key goes to found_key_.
  bool FindUniqueOwner(std::string_view unique_key, std::string_view own_clustered_key,
                       std::string_view* stored);
  /// The same for any of the row's values in a unique index.
  bool FindOwner(const catalog::IndexDef& index, std::span<const types::Value> row,
                 std::string_view own_clustered_key, std::string_view* stored);
  bool LockUniqueOwner(std::string_view unique_key, std::string_view own_clustered_key,
                       std::string_view* stored);
  /// The values are in the arena.
  void DecodeRow(std::string_view stored, std::span<types::Value> row, Arena* arena);
  WriteResult Duplicate(int index, std::string_view stored, Arena* arena);
  bool HasDuplicate(std::span<const types::Value> row, std::span<const types::Value> old_row,
                    std::string_view clustered_key, WriteResult* result, Arena* arena);
  void LockInsert(std::string_view key);
  /// Its entries in the index, before they are written.
  void LockEntries(const catalog::IndexDef& index, std::span<const types::Value> row);
  /// The row is about to change, come or go.
  void NoteInLog(std::string_view clustered_key);
  void PutRow(std::span<const types::Value> row, std::string_view clustered_key,
              std::string_view old_stored, std::span<const types::Value> old_row);
  void PutEntry(const catalog::IndexDef& index, std::span<const types::Value> row,
                std::string_view clustered_key);
  void DeleteEntry(const catalog::IndexDef& index, std::span<const types::Value> row,
                   std::string_view clustered_key);
  void ChangeSeveral(std::span<const types::Value> old_row, std::span<const types::Value> new_row);
  /// Its one entry of a row is written by PutEntry(); else all are by ChangeSeveral().
  bool HasOneEntry(const catalog::IndexDef& index) const {
    return index.stored() && (!has_arrays_ || table_->ArrayPart(index) == nullptr);
  }
  bool SameParts(const catalog::IndexDef& index, std::span<const types::Value> a,
                 std::span<const types::Value> b) const;
  std::string EntryKey(const catalog::IndexDef& index, std::span<const types::Value> row,
                       std::string_view clustered_key) const;
  /// Whether a foreign-key action has changed or deleted the row since it was read so.
  bool IsOutOfDate(std::string_view clustered_key, std::span<const types::Value> row, Arena* arena);
  bool StoredRow(std::string_view clustered_key, std::string_view* stored);
  std::vector<ExternalCell> ChangeExternal(std::string_view old_stored,
                                           std::span<const types::Value> old_row,
                                           std::span<const types::Value> new_row);

  const TransactionParts& transaction_;
  const catalog::TablePtr table_;
  const TableStore store_;
  const CascadeStep* const cause_;
  bool foreign_key_checks_ = true;
  bool may_be_external_ = false;
  bool has_arrays_ = false;                      // it has multi-valued keys
  const bool row_locks_;                         // not where the whole table is this transaction's
  const std::shared_ptr<ChangeLog> change_log_;  // null: nobody changes the table's definition
  const std::unique_ptr<DocumentIds> document_ids_;  // null: it has none
  std::unique_ptr<ForeignKeys> foreign_keys_;
  std::string key_, old_key_, unique_key_, found_key_, value_;
};

}  // namespace sixfold::txn
