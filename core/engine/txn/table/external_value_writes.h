// Writes and deletes the chunks of out-of-row values. encoding/external_values.h describes their
// format. The caller holds the lock on the row that refers to the value.
#pragma once

#include <string_view>

#include "core/base/ids.h"
#include "core/engine/txn/encoding/row_codec.h"
#include "core/engine/txn/table/table_store.h"

namespace sixfold::txn {

/// Replaces the value `old` with `bytes`, writing only the chunks that differ, and returns the cell
/// to store in the row. For a new value, `old` has a new id and length 0.
ExternalCell WriteExternal(const TableStore& store, TableId table, const ExternalCell& old,
                           std::string_view bytes);

/// Deletes all chunks of the value.
void DeleteExternal(const TableStore& store, TableId table, const ExternalCell& cell);

}  // namespace sixfold::txn
