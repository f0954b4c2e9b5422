// Fills a new table with the converted rows of an old one, while others may read and change those.
//
//   1. alone    the caller has the old table's metadata lock exclusively; a RebuildLog is opened
//   2. beside   the lock is weakened; the rows of a snapshot go to a ShadowTable
//   3. beside   rounds, while much changes: a newer snapshot is taken; rows in the log leave the
//               shadow as the older one has them, then come back as the newer one does
//   4. alone    the lock is exclusive again; one more round
//
// Invariants:
//  1. After step 2 and each round the shadow has just the converted rows of one snapshot. So every
//     duplicate or misfit that fails the rebuild was in the table, committed, at one time.
//  2. Others never touch the shadow, nor are they held to the new definition before it is public.
//  3. The old table is only read: after an error, KILL or a crash it is as others left it, and the
//     shadow is dropped (unfinished_keys.h).
#pragma once

#include <cstdint>

#include "core/catalog/definitions.h"

namespace sixfold::txn {

class RowConversion;
struct TransactionParts;
struct BuildOptions;

/// See CatalogWriter::Rebuild().
uint64_t RebuildRows(const TransactionParts& transaction, const catalog::TablePtr& from,
                     const catalog::TablePtr& to, RowConversion& conversion,
                     const BuildOptions& options);

}  // namespace sixfold::txn
