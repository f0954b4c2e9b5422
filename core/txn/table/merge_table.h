// MERGE tables: the rows of the tables under them, read one table after the other, changed where
// they are. The tables are looked up by name when the reader or writer is made.
//
// Row ids say which table a row is of (top 8 bits) and which row it is there: its own row id, or a
// hash of its key for tables that have one.
#pragma once

#include <memory>
#include <vector>

#include "core/txn/table/table_reader.h"
#include "core/txn/table/table_writer.h"

namespace sixfold::txn {

/// Where new rows of a MERGE table go; null for other tables, and where it takes none.
catalog::TablePtr MergeInsertTable(CatalogView& definitions, const catalog::TableDef& table);

class MergeReader final : public TableReader {
 public:
  MergeReader(Transaction& transaction, catalog::TablePtr table);

  /// Of the clustered index only, which has no key: bounds are empty.
  void Open(const ScanRequest& request) override;
  bool Next(types::RowBatch* batch) override;
  bool Get(uint32_t index, std::span<const types::Value> key, std::span<const uint32_t> columns,
           LockMode lock, LockWait wait, types::Value* row, Arena* arena) override;
  void UnlockLast() override;

 private:
  bool OpenNext();
  uint64_t RowIdOf(const catalog::TableDef& under, const types::RowBatch& batch,
                   uint32_t row) const;

  Transaction& transaction_;
  const catalog::TablePtr table_;
  std::vector<catalog::TablePtr> under_;
  ScanRequest request_;
  std::vector<uint32_t> columns_;  // wanted
  std::vector<uint32_t> read_;     // of the open table: without a row id it does not have
  size_t next_ = 0;
  std::unique_ptr<TableReader> open_;
};

class MergeWriter final : public TableWriter {
 public:
  MergeWriter(Transaction& transaction, catalog::TablePtr table);

  WriteResult Insert(std::span<const types::Value> row, Arena* arena) override;
  WriteResult Update(std::span<const types::Value> old_row, std::span<const types::Value> new_row,
                     types::Value row_id, Arena* arena) override;
  void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) override;
  void set_foreign_key_checks(bool on) override {}

 private:
  TableWriter& WriterOf(size_t under);

  Transaction& transaction_;
  const catalog::TablePtr table_;
  std::vector<catalog::TablePtr> under_;
  std::vector<std::unique_ptr<TableWriter>> writers_;
};

}  // namespace sixfold::txn
