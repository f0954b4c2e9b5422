// Index entries of a row that a transaction changes after others have.
//
// A change starts from the latest row, and writes only the entries that it alters. Consistent reads
// lay the transaction's changes over its snapshot, where the row may be an older one, or none: they
// would find it under values that it had then, and miss it under those it has. So before its first
// change of such a row, the transaction also writes the difference between the two rows' entries.
// To the volume that is nothing new: the entries it puts are there, those it deletes are not, and
// the row's lock keeps it so until the commit.
#pragma once

#include <string_view>

#include "core/catalog/definitions.h"

namespace sixfold::txn {

struct TransactionParts;

/// Before the row, which is locked, changes, comes or goes. Costs one hash where nobody has changed
/// it since the snapshot.
void AlignSnapshotEntries(const TransactionParts& transaction, const catalog::TablePtr& table,
                          std::string_view clustered_key);

}  // namespace sixfold::txn
