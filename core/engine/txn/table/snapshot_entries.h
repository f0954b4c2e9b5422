// Keeps secondary indexes consistent for a transaction that changes a row which other transactions
// have changed since its snapshot.
//
// A change starts from the latest version of the row and writes only the index entries that it
// alters. Consistent reads apply the transaction's changes on top of its snapshot, in which the row
// may be older or absent. Such reads would find the row under its old values and miss it under its
// current ones. Before its first change to such a row, the transaction therefore also writes the
// difference between the index entries of the snapshot's version and those of the latest version.
//
// These extra writes do not alter the volume. The entries that they put already exist, those that
// they delete do not, and the row's lock keeps this true until the commit.
#pragma once

#include <string_view>

#include "core/engine/catalog/definitions.h"

namespace sixfold::txn {

struct TransactionParts;

/// Writes the difference for one row. Call this with the row locked, before it is inserted, updated
/// or deleted. Usually costs only one hash lookup if the row has not changed since the snapshot.
void AlignSnapshotEntries(const TransactionParts& transaction, const catalog::TablePtr& table,
                          std::string_view clustered_key);

}  // namespace sixfold::txn
