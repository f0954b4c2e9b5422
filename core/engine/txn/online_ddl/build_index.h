// Builds new indexes from the rows of a table while other transactions may read and change them.
//
// 1. The caller holds the table's metadata lock exclusively. A BuildLog is opened.
// 2. The lock is downgraded and the rows are scanned. Other transactions use the old definition.
// 3. The lock is upgraded to exclusive again, and the entries of the logged rows are corrected.
//
// Entries are committed in separate chunks (see entry_loader.h), before the definition that
// publishes the index. Until then, no statement reads under the index's id (see unfinished_keys.h).
//
// A unique index is scanned in order at the end of step 2. Equal values in two rows that are not in
// the log are duplicates, and raise ER_DUP_ENTRY (1062). The values of logged rows are checked in
// step 3.
#pragma once

#include <cstdint>
#include <span>

#include "core/engine/catalog/definitions.h"

namespace sixfold::txn {

struct TransactionParts;
struct BuildOptions;

/// Builds the indexes of `table` with the given ordinals. See CatalogWriter::BuildIndexes().
void BuildIndexEntries(const TransactionParts& transaction, const catalog::TablePtr& table,
                       std::span<const uint32_t> indexes, const BuildOptions& options);

}  // namespace sixfold::txn
