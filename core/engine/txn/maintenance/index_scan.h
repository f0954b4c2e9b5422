// Scans all stored entries of one index at the statement's snapshot, without locks and without
// interpreting them.
#pragma once

#include <absl/functional/function_ref.h>

#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

struct TransactionParts;

/// Receives one entry. All arguments are valid only during the call.
using EntryVisitor =
    absl::FunctionRef<void(storage::ReadView& view, std::string_view key, std::string_view value)>;

/// Calls `visit` for each entry of `index`, in key order. `store` is an unpartitioned table or one
/// partition. The read view is renewed as needed, so the scan may take any amount of time. Throws
/// SqlError if the statement is interrupted or storage cannot be read.
void ScanIndex(const TransactionParts& transaction, const catalog::TableDef& store,
               const catalog::IndexDef& index, EntryVisitor visit);

}  // namespace sixfold::txn
