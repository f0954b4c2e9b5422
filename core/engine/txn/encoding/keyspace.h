// Encodes the keys of the volume, which form one ordered space of byte strings (see
// docs/internals/formats/keyspace.md).
//
//   key = ordered varint(table id), ordered varint(index id), memcomparable column values
//
// The ordered varint is SQLite4's. It takes 1 to 9 bytes, and its first byte determines its length.
// Bytewise order equals numeric order, and no encoding is a prefix of another, so the prefix of a
// table or an index covers exactly its own keys. The rest of a key is:
//
//   clustered index   the key columns, or the implicit row id (8 bytes, big-endian)
//   secondary index   the index columns, then the values of the clustered key (the "suffix")
//   index id 0        for out-of-row values: ordered varint(blob id), then the chunk number
//                     (4 bytes, big-endian)
//
// Table ids below 1000 belong to the catalog (see core/engine/txn/catalog/catalog_store.h). Table
// id 0 never holds rows; the lock table uses it for metadata locks.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/base/ids.h"

namespace sixfold::catalog {
struct IndexDef;
struct KeyPart;
struct TableDef;
}  // namespace sixfold::catalog
namespace sixfold::types {
class Value;
}

namespace sixfold::txn {

inline constexpr TableId kFirstUserTable{1000};
inline constexpr IndexId kBlobIndex{0};
/// The maximum size of an encoded key. MySQL allows 3072 bytes of column data per index, but
/// collation weights and escaping make the encoded form larger.
inline constexpr size_t kMaxKeyBytes = 16 * 1024;
/// Throws ER_TOO_LONG_KEY (1071) if `key` is longer than kMaxKeyBytes.
void RequireStorableKey(std::string_view key);

void AppendOrderedVarint(std::string* out, uint64_t value);
/// Returns the length in bytes of the ordered varint that starts with the byte `first`.
size_t OrderedVarintBytes(uint8_t first);
/// Decodes an ordered varint and removes it from the front of `*in`. Returns false if `*in` is too
/// short.
bool TakeOrderedVarint(std::string_view* in, uint64_t* value);

/// Returns the prefix of all keys of a table.
std::string TablePrefix(TableId table);
void AppendIndexPrefix(std::string* out, TableId table, IndexId index);
/// Returns the prefix of all keys of an index.
std::string IndexPrefix(TableId table, IndexId index);
/// Returns the part of `key` that encodes its table id and index id.
std::string_view IndexPrefixOf(std::string_view key);

/// Returns the smallest key that is greater than every key starting with `prefix`, or an empty
/// string if there is none.
std::string PrefixEnd(std::string_view prefix);
/// Replaces `*prefix` with PrefixEnd(*prefix).
void MakePrefixEnd(std::string* prefix);

/// Appends the memcomparable encoding of one key column. NULL sorts first, or last in a descending
/// key part.
void AppendKeyPart(std::string* out, const catalog::TableDef& table, const catalog::KeyPart& part,
                   const types::Value& value);

/// Appends the clustered key of `row`, including the index prefix. `row_id` is used only if the
/// table has an implicit row id.
void AppendClusteredKey(std::string* out, const catalog::TableDef& table,
                        std::span<const types::Value> row, uint64_t row_id);
/// Appends the index prefix and the values of the index's own columns, taken from the full row
/// `row`. Returns true if any of these values is NULL.
bool AppendIndexColumns(std::string* out, const catalog::TableDef& table,
                        const catalog::IndexDef& index, std::span<const types::Value> row);
/// Returns a clustered key without its index prefix. Every secondary key ends with this suffix.
std::string_view ClusteredSuffix(std::string_view clustered_key);

/// Returns the key of one chunk of an out-of-row value.
std::string BlobKey(TableId table, uint64_t blob, uint32_t chunk);

}  // namespace sixfold::txn
