// Reads and writes MERGE tables. A scan reads the underlying tables one after another, and a row is
// changed in the table that holds it. The underlying tables are looked up by name when the reader
// or writer is created, which throws ER_WRONG_MRG_TABLE (1168) if one is missing or incompatible.
//
// The top 8 bits of a row id identify the underlying table. The other bits hold the row's implicit
// row id in that table or, if the table has a primary key, a hash of that key.
#pragma once

#include <memory>
#include <vector>

#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/table/table_writer.h"

namespace sixfold::txn {

/// Returns the underlying tables of a MERGE table. Throws ER_WRONG_MRG_TABLE (1168).
std::vector<catalog::TablePtr> UnderlyingTables(Transaction& transaction,
                                                const catalog::TableDef& merge);

/// Returns the underlying table that receives the inserts into a MERGE table. Returns null if
/// `table` is not a MERGE table or does not accept inserts.
catalog::TablePtr MergeInsertTable(CatalogView& definitions, const catalog::TableDef& table);

/// Implements TableReader for a MERGE table. Get() is not supported.
class MergeReader final : public TableReader {
 public:
  MergeReader(Transaction& transaction, catalog::TablePtr table);

  /// Starts a full scan. The request must use the clustered index and have no bounds.
  void Open(const ScanRequest& request) override;
  bool Next(types::RowBatch* batch) override;
  bool Get(uint32_t index, std::span<const types::Value> key, std::span<const uint32_t> columns,
           LockMode lock, LockWait wait, types::Value* row, Arena* arena) override;
  void UnlockLast() override;

 private:
  bool OpenNext();
  uint64_t RowIdOf(const catalog::TableDef& underlying, const types::RowBatch& batch,
                   uint32_t row) const;

  Transaction& transaction_;
  const catalog::TablePtr table_;
  std::vector<catalog::TablePtr> underlying_;
  ScanRequest request_;
  std::vector<uint32_t> columns_;  // The requested columns.
  std::vector<uint32_t> read_;  // The columns read from the open table, which may have no row id.
  size_t next_ = 0;
  std::unique_ptr<TableReader> open_;
};

/// Implements TableWriter for a MERGE table.
class MergeWriter final : public TableWriter {
 public:
  MergeWriter(Transaction& transaction, catalog::TablePtr table);

  WriteResult Insert(std::span<const types::Value> row, Arena* arena) override;
  WriteResult Update(std::span<const types::Value> old_row, std::span<const types::Value> new_row,
                     types::Value row_id, Arena* arena) override;
  void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) override;
  void set_foreign_key_checks(bool on) override {}

 private:
  TableWriter& WriterOf(size_t underlying);

  Transaction& transaction_;
  const catalog::TablePtr table_;
  std::vector<catalog::TablePtr> underlying_;
  std::vector<std::unique_ptr<TableWriter>> writers_;
};

}  // namespace sixfold::txn
