// RowConversion converts rows from a table's old definition to its new one during a rebuild.
#pragma once

#include <span>

#include "core/engine/types/value.h"

namespace sixfold::txn {

class RowConversion {
 public:
  virtual ~RowConversion() = default;
  /// Converts a full row. The result is valid until the next call, and no longer than `old_row` and
  /// `arena`. Throws SqlError if the row is not valid under the new definition.
  virtual std::span<const types::Value> Convert(std::span<const types::Value> old_row,
                                                Arena* arena) = 0;
  /// Throws ER_DUP_ENTRY (1062) for the last converted row, which is a duplicate in the index with
  /// ordinal `index`.
  virtual void ThrowDuplicate(int index) = 0;
};

}  // namespace sixfold::txn
