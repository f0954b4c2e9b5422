// Implements index merges, which combine the rows of the branches of a TableAccess.
#pragma once

#include <memory>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/txn/table/table_reader.h"

namespace sixfold::exec {

/// The functions work like those of AccessReader.
class IndexMergeReader {
 public:
  /// Returns the reader for a union or an intersection. `test` is passed on to the branches. The
  /// arguments must outlive the result.
  static std::unique_ptr<IndexMergeReader> Create(const TableAccess& access,
                                                  const txn::RowTest& test, Execution& execution);
  virtual ~IndexMergeReader() = default;

  virtual void Open(EvalContext& context) = 0;
  virtual bool Next(RowBatch* batch) = 0;
  virtual void UnlockLast() {}
};

}  // namespace sixfold::exec
