// The binary form of JSON values, in rows and in Values (docs/formats/json.md). A member or an item
// is found without reading the others, and can be replaced without moving them. The layout is the
// one that MySQL documents for its own columns, so that JSON_STORAGE_SIZE() agrees.
//
//   document   tag, value
//   array      count, bytes, count value entries, values
//   object     count, bytes, count key entries, count value entries, keys, values
//   key entry    offset, u16 length      sorted by length, then by bytes
//   value entry  tag, offset             or, where it fits there, the value instead of its offset
//
// Counts, bytes and offsets are u16 in a small container and u32 in a large one; offsets count from
// the container's first byte, so a container can be copied as it is.
//
// Invariants:
//   1. Keys and values stand in the order of their entries, and do not overlap.
//   2. There may be unused bytes between them, where an update in place has left some.
//   3. Containers are nested at most kMaxJsonDepth deep.
//
// Only json_view.cc, json_encode.cc and json_draft.cc know of this.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/bytes.h"

namespace sixfold::types {

struct Json;

enum class JsonTag : uint8_t {
  kSmallObject = 0,
  kLargeObject = 1,
  kSmallArray = 2,
  kLargeArray = 3,
  kLiteral = 4,  // a JsonLiteral
  kInt16 = 5,
  kUint16 = 6,
  kInt32 = 7,
  kUint32 = 8,
  kInt64 = 9,
  kUint64 = 10,
  kDouble = 11,
  kString = 12,  // varint length, utf8mb4
  kOpaque = 15,  // JsonField, varint length, bytes
};

enum class JsonLiteral : uint8_t { kNull, kTrue, kFalse };

/// The SQL type of an opaque value, by its number in the client protocol.
enum class JsonField : uint8_t {
  kTimestamp = 7,  // these four: 8 bytes, packed as core/types/temporal/temporal.h says
  kDate = 10,
  kTime = 11,
  kDatetime = 12,
  kVarchar = 15,
  kBit = 16,
  kDecimal = 246,  // precision, scale, Decimal::AppendEncoded
  kTinyBlob = 249,
  kMediumBlob = 250,
  kLongBlob = 251,
};

/// Where the parts of a container's header are.
struct JsonHeader {
  JsonHeader(JsonTag tag, size_t entries)
      : is_object(tag <= JsonTag::kLargeObject),
        width(tag == JsonTag::kSmallObject || tag == JsonTag::kSmallArray ? 2 : 4),
        count(entries) {}

  size_t KeyEntry(size_t i) const { return 2 * width + i * (width + 2); }
  size_t ValueEntry(size_t i) const { return KeyEntry(is_object ? count : 0) + i * (1 + width); }
  size_t bytes() const { return ValueEntry(count); }
  bool Inlines(JsonTag value) const {
    return value >= JsonTag::kLiteral &&
           value <= (width == 2 ? JsonTag::kUint16 : JsonTag::kUint32);
  }

  /// A count, a number of bytes or an offset.
  size_t Load(const char* from) const {
    return width == 2 ? LoadFixed<uint16_t>(from) : LoadFixed<uint32_t>(from);
  }
  void Store(char* to, size_t number) const {
    if (width == 2) return StoreFixed(to, static_cast<uint16_t>(number));
    StoreFixed(to, static_cast<uint32_t>(number));
  }

  bool is_object;
  size_t width;
  size_t count;
};

/// Appends the value without its tag, as one that stands in `depth` containers. Throws as
/// EncodeJson.
JsonTag AppendJsonValue(const Json& json, int depth, std::string* out);

}  // namespace sixfold::types
