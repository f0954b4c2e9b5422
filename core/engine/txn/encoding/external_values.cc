#include "core/engine/txn/encoding/external_values.h"

#include <cstring>

#include "core/base/arena.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

types::Value ReadExternal(storage::ReadView& view, const WriteSet& changes,
                          uint32_t statement_limit, TableId table, const types::DataType& type,
                          const ExternalCell& cell, Arena* arena) {
  char* bytes = static_cast<char*>(arena->Allocate(cell.length, 1));
  size_t filled = 0;
  for (uint32_t chunk = 0; filled < cell.length; ++chunk) {
    std::string_view piece;
    if (!MergedGet(view, &changes, statement_limit, BlobKey(table, cell.blob, chunk), &piece) ||
        piece.empty() || piece.size() > cell.length - filled) {
      throw MakeError(ErrorCode::kNotKeyfile, std::string_view("out-of-row value"));
    }
    std::memcpy(bytes + filled, piece.data(), piece.size());
    filled += piece.size();
  }
  return DecodeCell({bytes, cell.length}, type, arena);
}

}  // namespace sixfold::txn
