// Encodes column values for index keys. The encoded value of one column is called a key part. Key
// parts are memcomparable: comparing their bytes gives the column's SQL order. No part is a prefix
// of another, so a key is simply the concatenation of its parts.
//
// The part of a nullable column starts with the byte 01, or consists of the single byte 00 for
// NULL. The value follows in the format below, where fsp is the number of fractional digits of the
// seconds. In a descending part, all bits are then inverted.
//
//   integers       1, 2, 3, 4 or 8 bytes big-endian, with the sign bit inverted if signed
//   YEAR           1 byte: 0, or the year minus 1900
//   BIT(n)         as many bytes as n bits need, big-endian
//   FLOAT, DOUBLE  4 or 8 bytes of IEEE 754, with the sign bit inverted, or all bits if negative
//   DECIMAL(p,s)   see Decimal::AppendEncoded()
//   DATE           3 bytes: the packed date (temporal/temporal.h)
//   DATETIME,      5 bytes of packed date and seconds, then 3 bytes of microseconds if fsp > 0
//   TIMESTAMP
//   TIME           3 bytes of seconds + 2^22, then 3 bytes of microseconds if fsp > 0
//   ENUM           2 bytes: the member's index
//   SET            8 bytes: the bit mask
//   GEOMETRY       9 bytes: its grid cell (geometry/cells.h); encoded as a string if
//                  prefix_length is not 0
//   strings        see Collation::AppendSortKey(); if prefix_length is not 0, only that many
//                  characters (bytes for binary strings) are encoded
//
// A value must conform to the column's type: it must be in range and rounded to the scale. An
// integer may be kInt or kUint. For GEOMETRY, the caller may pass the 9 bytes of a cell instead of
// a value, because no geometry value has that length.
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::types {

/// The index options that affect the encoding of a key part.
struct KeyPartFormat {
  uint32_t prefix_length = 0;
  bool descending = false;
};

namespace internal {
void AppendOtherKeyPart(const Value& value, const DataType& type, KeyPartFormat format,
                        std::string* out);
}

/// Appends the key part for `value` to `out`. Ascending INT and BIGINT parts are encoded inline.
inline void AppendKeyPart(const Value& value, const DataType& type, KeyPartFormat format,
                          std::string* out) {
  if (!format.descending && !value.is_null() &&
      (type.id == TypeId::kBigInt || type.id == TypeId::kInt)) {
    char bytes[9];
    char* at = bytes;
    if (type.nullable) *at++ = 1;
    if (type.id == TypeId::kInt) {
      const auto sign = type.is_unsigned ? 0u : 0x80000000u;
      StoreFixed(at, std::byteswap(static_cast<uint32_t>(value.uint_value()) ^ sign));
      at += 4;
    } else {
      const auto sign = type.is_unsigned ? uint64_t{0} : uint64_t{1} << 63;
      StoreFixed(at, std::byteswap(value.uint_value() ^ sign));
      at += 8;
    }
    out->append(bytes, at - bytes);
    return;
  }
  internal::AppendOtherKeyPart(value, type, format, out);
}

/// Appends bytes with which the key part of every string that begins with `text` starts. `type`
/// must be a string type.
void AppendKeyPartPrefix(std::string_view text, const DataType& type, KeyPartFormat format,
                         std::string* out);

/// Returns true if the value can be recovered from its key part. It cannot if the part holds only
/// collation weights, a prefix or a geometry cell, or if it drops trailing spaces.
bool KeyPartIsInvertible(const DataType& type, KeyPartFormat format);
/// Decodes the part at the front of `*key` and advances `*key` past it. The part must be
/// invertible. Strings and decimals are allocated in `arena`. Returns false if the key is corrupt.
bool DecodeKeyPart(std::string_view* key, const DataType& type, KeyPartFormat format, Arena* arena,
                   Value* out);
/// Advances `*key` past its first part, which need not be invertible. Returns false if the key is
/// corrupt.
bool SkipKeyPart(std::string_view* key, const DataType& type, KeyPartFormat format);

}  // namespace sixfold::types
