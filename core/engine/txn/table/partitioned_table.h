// Reads and writes partitioned tables. Each partition or subpartition is called a store (see
// core/engine/catalog/partitioning.h), and has its own TableReader or TableWriter, which is created
// on first use.
//
// A scan reads the stores one after another or, if order matters, merges their rows by key. A
// unique check needs only one store, because every unique key contains all partitioning columns.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/table/table_writer.h"

namespace sixfold::txn {

class VolumeTableReader;
class VolumeTableWriter;
struct TransactionParts;

/// Implements TableReader for a partitioned table.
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
  /// Holds the rows of one store that were read ahead for merging.
  struct ReadAhead;

  VolumeTableReader& ReaderOf(uint32_t store);
  /// Returns the only store that can hold a row with this unique key, or -1 if the key does not
  /// determine one.
  int StoreOfKey(uint32_t index, std::span<const types::Value> key) const;
  bool NextMerged(types::RowBatch* batch);
  void Refill(ReadAhead* ahead);

  const TransactionParts& transaction_;
  const catalog::TablePtr table_;
  std::vector<uint32_t> selected_;  // Store ordinals, in ascending order.
  std::vector<std::unique_ptr<VolumeTableReader>> readers_;
  VolumeTableReader* last_ = nullptr;  // The reader that returned the last row.

  // The open scan.
  ScanRequest request_;
  std::vector<types::Value> lower_, upper_;
  std::vector<uint32_t> columns_;
  size_t next_store_ = 0;  // An index into `selected_`.
  VolumeTableReader* open_ = nullptr;
  bool merging_ = false;
  std::vector<std::unique_ptr<ReadAhead>> ahead_;  // The stores that have rows left.
};

/// Returns the ordinal of the store that `row` belongs in. Throws ER_NO_PARTITION_FOR_GIVEN_VALUE
/// (1526) if there is none.
uint32_t RequireStoreOf(const catalog::TableDef& table, std::span<const types::Value> row);

/// Implements TableWriter for a partitioned table. An update may move a row to another store.
class PartitionedWriter final : public TableWriter {
 public:
  PartitionedWriter(const TransactionParts& transaction, catalog::TablePtr table);
  ~PartitionedWriter() override;

  WriteResult Insert(std::span<const types::Value> row, Arena* arena) override;
  WriteResult Update(std::span<const types::Value> old_row, std::span<const types::Value> new_row,
                     types::Value row_id, Arena* arena) override;
  void Delete(std::span<const types::Value> row, types::Value row_id, Arena* arena) override;
  void SelectStores(std::span<const uint32_t> stores) override;
  /// Does nothing, because partitioned tables have no foreign keys.
  void set_foreign_key_checks(bool on) override {}

 private:
  VolumeTableWriter& WriterOf(uint32_t store);
  /// Returns RequireStoreOf() for the row. Throws ER_ROW_DOES_NOT_MATCH_GIVEN_PARTITION_SET
  /// (1748) if that store is not selected.
  uint32_t SelectedStoreOf(std::span<const types::Value> row) const;
  /// Returns SelectedStoreOf() for a row that has been read. Throws ER_ROW_IN_WRONG_PARTITION
  /// (1863) if the row was read from another store, where EXCHANGE PARTITION ... WITHOUT VALIDATION
  /// can put it. A change would otherwise hit the row that has the same key in the correct store.
  uint32_t StoreOfExisting(std::span<const types::Value> row, types::Value row_id, Arena* arena);

  const TransactionParts& transaction_;
  const catalog::TablePtr table_;
  /// By store ordinal, true if the store is not selected. Empty if all stores are selected.
  std::vector<bool> refused_;
  std::vector<std::unique_ptr<VolumeTableWriter>> writers_;
};

}  // namespace sixfold::txn
