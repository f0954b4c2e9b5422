// Values out of row: chunks of kBlobChunkBytes under index id 0 of their table. Chunks are rows
// like any other, with versions of their own: a value that changes keeps its id, and only the
// chunks that differ are written. So they must be read as the row that names them was.
#pragma once

#include <string_view>

#include "core/base/ids.h"
#include "core/txn/encoding/row_codec.h"
#include "core/txn/write_set.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// The whole value, in the arena. Changes of statements before `statement_limit` are seen.
types::Value ReadExternal(storage::ReadView& view, const WriteSet& changes,
                          uint32_t statement_limit, TableId table, const types::DataType& type,
                          const ExternalCell& cell, Arena* arena);

}  // namespace sixfold::txn
