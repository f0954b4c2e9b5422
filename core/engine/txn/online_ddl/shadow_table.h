// ShadowTable writes the rows and index entries of a new table whose definition is not committed
// yet, such as the target of a rebuild. It commits them in separate transactions of a few megabytes
// each. No other session can access the table, so it takes no row locks. It does not check foreign
// keys.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/engine/txn/table/table_writer.h"

namespace sixfold::txn {

class VolumeTableWriter;
class VolumeTransaction;
struct TransactionParts;

class ShadowTable {
 public:
  /// `owner` is the DDL transaction that will commit the table's definition.
  ShadowTable(const TransactionParts& owner, catalog::TablePtr table);
  ~ShadowTable();
  ShadowTable(const ShadowTable&) = delete;
  ShadowTable& operator=(const ShadowTable&) = delete;

  /// Inserts a row, as TableWriter::Insert() does. `row_id` is used only if the table has implicit
  /// row ids.
  WriteResult Insert(std::span<const types::Value> row, uint64_t row_id, Arena* arena);
  /// Deletes a row, as TableWriter::Delete() does.
  void Delete(std::span<const types::Value> row, uint64_t row_id, Arena* arena);

  /// Returns true if the uncommitted rows are large enough that the caller should call Commit().
  bool IsFull() const;
  /// Commits the rows written so far and waits until they are durable. Throws the error of
  /// CommitRefusedError() if that fails.
  void Commit();
  /// Calls Transaction::ReleaseExpiredViews() on the current transaction, if there is one.
  void ReleaseExpiredViews();

 private:
  VolumeTableWriter& WriterFor(std::span<const types::Value> row);

  const TransactionParts& owner_;
  const catalog::TablePtr table_;
  /// The transaction of the uncommitted rows. Null if nothing was written since Commit().
  std::unique_ptr<VolumeTransaction> transaction_;
  /// The writers of that transaction, one for each partition or subpartition.
  std::vector<std::unique_ptr<VolumeTableWriter>> writers_;
  uint64_t row_id_max_ = 0;
};

}  // namespace sixfold::txn
