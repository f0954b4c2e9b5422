// RowConversion: makes the rows of a table's next definition from those it has.
#pragma once

#include <span>

#include "core/types/value.h"

namespace sixfold::txn {

class RowConversion {
 public:
  virtual ~RowConversion() = default;
  /// Both are full rows. The result lives until the next call, and no longer than `old_row` and
  /// the arena. Throws where the row does not fit the definition.
  virtual std::span<const types::Value> Convert(std::span<const types::Value> old_row,
                                                Arena* arena) = 0;
  /// Throws 1062: another row has the values of the last one in this index (an ordinal).
  virtual void RefuseDuplicate(int index) = 0;
};

}  // namespace sixfold::txn
