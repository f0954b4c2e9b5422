// Copies the converted rows of an old table into a new one while other transactions may read and
// change the old table.
//
// 1. The caller holds the old table's metadata lock exclusively. A RebuildLog is opened.
// 2. The lock is downgraded, and the rows of a snapshot are copied to a ShadowTable.
// 3. Catch-up rounds run while many rows change. Each round takes a newer snapshot, deletes the
//    older snapshot's version of each logged row from the shadow table, and then inserts the newer
//    snapshot's version.
// 4. The lock is upgraded to exclusive again, and one last round runs.
//
// Invariants:
// 1. After step 2 and after each round, the shadow table holds exactly the converted rows of one
//    snapshot. A duplicate or an invalid value that fails the rebuild was therefore committed in
//    the table at some time.
// 2. Other transactions never access the shadow table, and the new definition does not apply to
//    them before it is published.
// 3. The rebuild only reads the old table. After an error, KILL or a crash, the old table is
//    unaffected and the shadow table is dropped (see unfinished_keys.h).
#pragma once

#include <cstdint>

#include "core/engine/catalog/definitions.h"

namespace sixfold::txn {

class RowConversion;
struct TransactionParts;
struct BuildOptions;

/// Copies the converted rows of `from` into `to` and returns their number. See
/// CatalogWriter::Rebuild().
uint64_t RebuildRows(const TransactionParts& transaction, const catalog::TablePtr& from,
                     const catalog::TablePtr& to, RowConversion& conversion,
                     const BuildOptions& options);

}  // namespace sixfold::txn
