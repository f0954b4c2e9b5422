// Reading and changing a partitioned table: each of its stores by a reader or writer of its own
// (core/catalog/partitioning.h), made when first needed.
//
// A scan reads store after store; where its order matters the stores' rows are merged by key.
// Unique values need no look into other stores: every unique key holds all partitioning columns.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/txn/table/table_reader.h"
#include "core/txn/table/table_writer.h"

namespace sixfold::txn {

class VolumeTableReader;
class VolumeTableWriter;
struct TransactionParts;

class PartitionedReader final : public TableReader {
 public:
  PartitionedReader(const TransactionParts& transaction, catalog::TablePtr table);
  ~PartitionedReader() override;

  void SelectStores(std::span<const uint32_t> stores) override;
  void Open(const ScanRequest& request) override;
  bool Next(types::RowBatch* batch) override;
  bool Get(uint32_t index, std::span<const types::Value> key, std::span<const uint32_t> columns,
           LockMode lock, LockWait wait, types::Value* row, Arena* arena) override;
  void UnlockLast() override;

 private:
  /// Rows of one store that were read ahead for merging.
  struct Ahead;

  VolumeTableReader& ReaderOf(uint32_t store);
  /// The one store where rows with this unique key can be; -1: more than one.
  int StoreOfKey(uint32_t index, std::span<const types::Value> key) const;
  bool NextMerged(types::RowBatch* batch);
  void Refill(Ahead* ahead);

  const TransactionParts& transaction_;
  const catalog::TablePtr table_;
  std::vector<uint32_t> selected_;  // ascending
  std::vector<std::unique_ptr<VolumeTableReader>> readers_;
  VolumeTableReader* last_ = nullptr;  // gave the last row

  // The open scan.
  ScanRequest request_;
  std::vector<types::Value> lower_, upper_;
  std::vector<uint32_t> columns_;
  size_t next_store_ = 0;  // in selected_
  VolumeTableReader* open_ = nullptr;
  bool merging_ = false;
  std::vector<std::unique_ptr<Ahead>> ahead_;  // those that have rows left
};

/// The ordinal of the store where a new row belongs; 1526 where no partition takes it.
uint32_t RequireStoreOf(const catalog::TableDef& table, std::span<const types::Value> row);

class PartitionedWriter final : public TableWriter {
 public:
  PartitionedWriter(const TransactionParts& transaction, catalog::TablePtr table);
  ~PartitionedWriter() override;

  WriteResult Insert(std::span<const types::Value> row, Arena* arena) override;
  WriteResult Update(std::span<const types::Value> old_row, std::span<const types::Value> new_row,
                     types::Value row_id, Arena* arena) override;
  void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) override;
  void SelectStores(std::span<const uint32_t> stores) override;
  void set_foreign_key_checks(bool on) override {}  // partitioned tables have none

 private:
  VolumeTableWriter& WriterOf(uint32_t store);
  /// Where a new row belongs: 1526 where no partition takes it, 1748 outside of those selected.
  uint32_t StoreForNew(std::span<const types::Value> row) const;

  const TransactionParts& transaction_;
  const catalog::TablePtr table_;
  std::vector<bool> refused_;  // by store; empty: none
  std::vector<std::unique_ptr<VolumeTableWriter>> writers_;
};

}  // namespace sixfold::txn
