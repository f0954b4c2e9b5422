// StoredRowCursor is the table scan of a read server. It reads a key range directly from a view,
// without a transaction, and can stop between two batches and tell where to resume.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/engine/exec/operators/filter/scan_filter.h"
#include "core/engine/exec/pushdown/stored_columns.h"
#include "core/engine/txn/table/chunk_decoder.h"
#include "core/engine/txn/table/row_chunk.h"

namespace sixfold::exec::pushdown {

/// The position of a scan in its key range. It outlives the cursor.
struct ScanPosition {
  txn::MergedCursor entries;  // Positioned at the next entry to read.
  uint64_t rows_examined = 0;
  /// Returns true if the scan must stop. It is asked before every batch except the first.
  std::function<bool()> has_used_budget;
};

class StoredRowCursor final : public Cursor {
 public:
  /// The arguments must outlive the cursor.
  StoredRowCursor(storage::ReadView& view, const StoredColumns& columns,
                  const std::vector<Expression*>& filters, ScanPosition& position,
                  Execution& execution);

  void Open(const EvalContext*) override {}
  RowBatch* Next() override;

 private:
  /// Reads about one batch of entries, and appends those that pass the leading typed filters.
  void ReadBatch();
  void AppendRows(std::span<const storage::RowView> rows);
  void AppendKeys(std::span<const storage::RowView> entries);
  void AppendRowsOfEntries(std::span<const storage::RowView> entries);

  storage::ReadView& view_;
  const StoredColumns& columns_;
  ScanPosition& position_;
  Execution& execution_;
  ScanFilter filter_;
  txn::RowChunk chunk_;
  txn::ChunkDecoder decoder_;
  RowBatch batch_;
  Arena scratch_;
};

}  // namespace sixfold::exec::pushdown
