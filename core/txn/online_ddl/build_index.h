// Fills new indexes of a table from its rows, while others may read and change them.
//
//   1. alone    the caller has the table's metadata lock exclusively; a BuildLog is opened
//   2. beside   the lock is weakened and the rows are walked; others use the old definition
//   3. alone    the lock is exclusive again; entries of the rows in the log are put right
//
// Entries are committed in chunks of their own, ahead of the definition that publishes the index:
// until then nobody looks under its id (unfinished_keys.h).
//
// A unique index is read in order at the end of step 2: equal values of two rows that nobody
// changed are duplicates (1062). The values of the other rows are looked up in step 3.
#pragma once

#include <cstdint>
#include <span>

#include "core/catalog/definitions.h"

namespace sixfold::txn {

struct TransactionParts;
struct BuildOptions;

void BuildIndexEntries(const TransactionParts& transaction, const catalog::TablePtr& table,
                       std::span<const uint32_t> indexes, const BuildOptions& options);

}  // namespace sixfold::txn
