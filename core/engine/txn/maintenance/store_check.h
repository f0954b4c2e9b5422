// Checks that the rows and the indexes of a table or partition agree, for CHECK TABLE.
//
// The check reads one snapshot and takes no row locks. It scans the rows, and looks up each entry
// that a row must have in a secondary index. It then counts the entries of each index: if there are
// more than the rows accounted for, a second scan finds those that belong to no row.
#pragma once

#include <cstdint>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/maintenance/table_problems.h"

namespace sixfold::txn {

struct TransactionParts;

/// Checks the store with this ordinal in catalog::PhysicalTables(table), and adds what it finds to
/// `*problems`:
/// - a row that cannot be decoded, is stored under the wrong key, or is in the wrong partition;
/// - NULL in a NOT NULL column, and a duplicate in a unique index;
/// - a missing or surplus entry in a secondary index;
/// - whatever `inspect` reports for a row.
///
/// Throws SqlError if the statement is interrupted or storage cannot be read.
void CheckStore(const TransactionParts& transaction, const catalog::TablePtr& table,
                uint32_t ordinal, const RowInspector& inspect, TableProblems* problems);

}  // namespace sixfold::txn
