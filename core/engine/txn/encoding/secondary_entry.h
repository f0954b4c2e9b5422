// Encodes and decodes the entries of secondary indexes. An entry's key ends with the values of the
// clustered key (the suffix). Its value is the format version (u8, currently 1), followed by the
// length of that suffix in bytes (varint).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {

inline constexpr char kEntryFormatVersion = 1;

/// Returns the value of an entry whose suffix is `suffix_bytes` long.
inline std::string SecondaryValue(size_t suffix_bytes) {
  std::string out(1, kEntryFormatVersion);
  PutVarint(&out, suffix_bytes);
  return out;
}

/// Returns the clustered key, including its index prefix, of the row that an entry refers to.
/// Throws ER_NOT_KEYFILE (1034) if the entry is corrupt.
inline std::string ClusteredKeyOf(const catalog::TableDef& table, std::string_view key,
                                  std::string_view value) {
  ByteReader in(value);
  const char version = in.Fixed<char>();
  const uint64_t suffix = in.Varint();
  if (!in.ok() || version != kEntryFormatVersion || suffix > key.size()) {
    throw MakeError(ErrorCode::kNotKeyfile, std::string_view(table.name));
  }
  std::string out;
  AppendIndexPrefix(&out, table.id, table.indexes[0].id);
  return out.append(key.substr(key.size() - suffix));
}

/// Returns the implicit row id from the end of an index key. The table must have implicit row ids.
inline uint64_t RowIdAtEnd(std::string_view key) {
  return key.size() < 8 ? 0 : LoadBigEndian64(key.data() + key.size() - 8);
}

/// Returns the implicit row id in a clustered key, or 0 if its suffix is not 8 bytes long.
inline uint64_t RowIdOf(std::string_view clustered_key) {
  const std::string_view suffix = ClusteredSuffix(clustered_key);
  return suffix.size() == 8 ? LoadBigEndian64(suffix.data()) : 0;
}

}  // namespace sixfold::txn
