// Refreshes the statistics of a table or partition, for ANALYZE TABLE.
#pragma once

#include "core/engine/catalog/definitions.h"

namespace sixfold::txn {

struct TransactionParts;

/// Counts the rows of `store` to correct its estimated size, and discards the samples of its
/// indexes on this instance, so that the next plan takes new ones. If `persist` is true, the
/// transaction also stores the count, from which the other instances and later restarts read it.
void RefreshStatistics(const TransactionParts& transaction, const catalog::TableDef& store,
                       bool persist);

}  // namespace sixfold::txn
