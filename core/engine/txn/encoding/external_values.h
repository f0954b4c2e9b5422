// Reads out-of-row values, which are values too long to be stored inside their row (see
// row_codec.h). Such a value is stored as chunks of kBlobChunkBytes under index id 0 of its table.
//
// Chunks are ordinary rows with their own versions. A value keeps its id when it changes, and only
// the chunks that differ are rewritten. The chunks must therefore be read with the same `view` and
// `statement_limit` as the row that refers to them.
#pragma once

#include <string_view>

#include "core/base/ids.h"
#include "core/engine/txn/encoding/row_codec.h"
#include "core/engine/txn/write_set.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// Returns the complete value, allocated in `arena`. Sees the changes of statements numbered below
/// `statement_limit`. Throws ER_NOT_KEYFILE (1034) if a chunk is missing or has an invalid size.
types::Value ReadExternal(storage::ReadView& view, const WriteSet& changes,
                          uint32_t statement_limit, TableId table, const types::DataType& type,
                          const ExternalCell& cell, Arena* arena);

}  // namespace sixfold::txn
