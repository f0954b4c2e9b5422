// AUTO_INCREMENT for a column that is not the first part of its key, as in MyISAM. Rows with the
// same values in the preceding key parts form a group. The next value is looked up rather than
// counted: it follows the largest value in the group.
#pragma once

#include <cstdint>
#include <span>

#include "core/engine/catalog/definitions.h"
#include "core/engine/types/value.h"

namespace sixfold::txn {

struct TransactionParts;

/// Returns the AUTO_INCREMENT value for `row`, and blocks other transactions from getting one for
/// this table until the transaction ends. Uses the ordinary counter if the table has no groups.
/// Throws the errors of TransactionContext::RequireWritable() and RowLocks::RequireGranted().
uint64_t NextGroupedAutoIncrement(const TransactionParts& transaction,
                                  const catalog::TablePtr& table, std::span<const types::Value> row,
                                  uint64_t increment, uint64_t offset);

}  // namespace sixfold::txn
