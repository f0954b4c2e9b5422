// Defines SliceOutput, which carries the result of one slice from a worker to the session's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/parallel/fragment.h"
#include "core/engine/txn/stats/table_uses.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::exec {

/// Counts the work that was done for one or more slices.
struct SliceWork {
  void Add(const SliceWork& other) { other.AddTo(&counters, &uses); }
  /// Adds the work to the counters of a statement. `statement_uses` may be null.
  void AddTo(txn::StatementWork* statement, std::vector<txn::TableUse>* statement_uses) const;

  txn::StatementWork counters;
  std::vector<txn::TableUse> uses;
};

/// Holds deep copies of rows in batches, whose memory is reused for later slices.
class SliceOutput {
 public:
  /// Removes all rows.
  void Clear() { used_ = next_ = rows_ = bytes_ = 0; }
  /// Appends the given slots of all rows of `from`.
  void Append(const RowBatch& from, const SlotRange& slots);
  /// Returns the next batch that has not been returned yet, or null.
  RowBatch* Next() { return next_ < used_ ? batches_[next_++].get() : nullptr; }

  uint64_t rows() const { return rows_; }
  /// Returns the approximate memory that the rows use.
  uint64_t bytes() const { return bytes_; }

  SliceWork work;

 private:
  /// Returns the last batch if it has room for `rows` more rows, and otherwise adds an empty one.
  RowBatch& BatchWithRoom(uint32_t rows, uint32_t width);

  std::vector<std::unique_ptr<RowBatch>> batches_;
  size_t used_ = 0;  // The number of batches that hold rows.
  size_t next_ = 0;
  uint64_t rows_ = 0, bytes_ = 0;
};

}  // namespace sixfold::exec
