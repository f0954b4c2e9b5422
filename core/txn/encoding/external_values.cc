#include "core/txn/encoding/external_values.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/txn/encoding/keyspace.h"
#include "core/txn/merged_cursor.h"
#include "core/txn/table/table_store.h"
#include "core/types/data_type.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

uint32_t ChunksOf(const ExternalCell& cell) {
  return static_cast<uint32_t>((cell.length + kBlobChunkBytes - 1) / kBlobChunkBytes);
}

bool ChunkHolds(const TableStore& store, std::string_view key, std::string_view bytes) {
  std::string_view stored;
  return MergedGet(store.LatestView(), &store.changes(), kSeeAllStatements, key, &stored) &&
         stored == bytes;
}

void DeleteChunksFrom(const TableStore& store, TableId table, const ExternalCell& cell,
                      uint32_t first) {
  for (uint32_t chunk = first; chunk < ChunksOf(cell); ++chunk)
    store.Delete(BlobKey(table, cell.blob, chunk));
}

}  // namespace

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

ExternalCell WriteExternal(const TableStore& store, TableId table, const ExternalCell& old,
                           std::string_view bytes) {
  const ExternalCell cell{old.blob, bytes.size()};
  for (uint32_t chunk = 0; chunk < ChunksOf(cell); ++chunk) {
    const std::string key = BlobKey(table, cell.blob, chunk);
    const std::string_view piece = bytes.substr(chunk * kBlobChunkBytes, kBlobChunkBytes);
    if (chunk >= ChunksOf(old) || !ChunkHolds(store, key, piece)) store.Put(key, piece);
  }
  DeleteChunksFrom(store, table, old, ChunksOf(cell));
  return cell;
}

void DeleteExternal(const TableStore& store, TableId table, const ExternalCell& cell) {
  DeleteChunksFrom(store, table, cell, 0);
}

}  // namespace sixfold::txn
