// ShadowTable: the rows of a table that no definition names yet, written with all their index
// entries in transactions of their own, a few megabytes each. Nobody else can reach them: no locks
// are taken, and no foreign keys are followed.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/txn/table/table_writer.h"

namespace sixfold::txn {

class VolumeTableWriter;
class VolumeTransaction;
struct TransactionParts;

class ShadowTable {
 public:
  /// `owner`: the transaction that is going to publish the table.
  ShadowTable(const TransactionParts& owner, catalog::TablePtr table);
  ~ShadowTable();
  ShadowTable(const ShadowTable&) = delete;
  ShadowTable& operator=(const ShadowTable&) = delete;

  /// As TableWriter's. `row_id` counts where the table has implicit ones.
  WriteResult Insert(std::span<const types::Value> row, uint64_t row_id, Arena* arena);
  void Delete(std::span<const types::Value> row, uint64_t row_id, Arena* arena);

  /// It is time for Commit().
  bool IsFull() const;
  /// Waits until all so far is durable; throws 1836.
  void Commit();
  /// As Transaction's.
  void EndOldReads();

 private:
  VolumeTableWriter& WriterFor(std::span<const types::Value> row);

  const TransactionParts& owner_;
  const catalog::TablePtr table_;
  std::unique_ptr<VolumeTransaction> part_;                  // null: nothing since Commit()
  std::vector<std::unique_ptr<VolumeTableWriter>> writers_;  // of `part_`, by store
  uint64_t row_id_max_ = 0;
};

}  // namespace sixfold::txn
