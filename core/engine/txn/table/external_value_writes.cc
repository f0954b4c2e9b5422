#include "core/engine/txn/table/external_value_writes.h"

#include <string>

#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/merged_cursor.h"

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
