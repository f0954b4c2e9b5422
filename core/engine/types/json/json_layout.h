// The binary format of JSON values in rows and in Values (docs/internals/formats/json.md). A member
// or element can be found without reading the others and replaced without moving them. The layout
// is the one that MySQL documents for its JSON columns, so that JSON_STORAGE_SIZE() returns the
// same results.
//
//   document     tag, value
//   array        count, size in bytes, value entries, values
//   object       count, size in bytes, key entries, value entries, keys, values
//   key entry    offset, u16 length    (sorted by key length, then by key bytes)
//   value entry  tag, offset           (a value that fits is inlined in place of its offset)
//
// Counts, sizes and offsets are u16 in a small container and u32 in a large one. Offsets are
// relative to the container's first byte, so a container can be copied unchanged.
//
// Invariants:
// 1. Keys and values are stored in the order of their entries and do not overlap.
// 2. In-place updates may leave unused bytes between them.
// 3. Containers are nested at most kMaxJsonDepth deep.
//
// Only json_view.cc, json_encode.cc and json_editor.cc depend on this layout.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/bytes.h"

namespace sixfold::types {

struct Json;

/// The type byte of an encoded value.
enum class JsonTag : uint8_t {
  kSmallObject = 0,
  kLargeObject = 1,
  kSmallArray = 2,
  kLargeArray = 3,
  kLiteral = 4,  // One JsonLiteral byte.
  kInt16 = 5,
  kUint16 = 6,
  kInt32 = 7,
  kUint32 = 8,
  kInt64 = 9,
  kUint64 = 10,
  kDouble = 11,
  kString = 12,  // A varint length, then utf8mb4 text.
  kOpaque = 15,  // A JsonField, a varint length, then the bytes.
};

enum class JsonLiteral : uint8_t { kNull, kTrue, kFalse };

/// The SQL type of an opaque value. The numbers are the type codes of the client protocol.
enum class JsonField : uint8_t {
  /// The four temporal types take 8 bytes, packed as in core/engine/types/temporal/temporal.h.
  kTimestamp = 7,
  kDate = 10,
  kTime = 11,
  kDatetime = 12,
  kVarchar = 15,
  kBit = 16,
  kDecimal = 246,  // Precision, scale, then the output of Decimal::AppendEncoded().
  kTinyBlob = 249,
  kMediumBlob = 250,
  kLongBlob = 251,
};

/// Computes the byte offsets within the header of an array or object.
struct JsonHeader {
  JsonHeader(JsonTag tag, size_t entries)
      : is_object(tag <= JsonTag::kLargeObject),
        width(tag == JsonTag::kSmallObject || tag == JsonTag::kSmallArray ? 2 : 4),
        count(entries) {}

  /// Returns the offset of key entry `i`.
  size_t KeyEntry(size_t i) const { return 2 * width + i * (width + 2); }
  /// Returns the offset of value entry `i`.
  size_t ValueEntry(size_t i) const { return KeyEntry(is_object ? count : 0) + i * (1 + width); }
  /// Returns the size of the header, including all entries.
  size_t bytes() const { return ValueEntry(count); }
  /// Returns true if a value with this tag is stored in its entry instead of at an offset.
  bool Inlines(JsonTag value) const {
    return value >= JsonTag::kLiteral &&
           value <= (width == 2 ? JsonTag::kUint16 : JsonTag::kUint32);
  }

  /// Reads a count, size or offset in this container's width.
  size_t Load(const char* from) const {
    return width == 2 ? LoadFixed<uint16_t>(from) : LoadFixed<uint32_t>(from);
  }
  /// Writes a count, size or offset in this container's width.
  void Store(char* to, size_t number) const {
    if (width == 2) return StoreFixed(to, static_cast<uint16_t>(number));
    StoreFixed(to, static_cast<uint32_t>(number));
  }

  bool is_object;
  /// The size of a count, size or offset field: 2 or 4 bytes.
  size_t width;
  size_t count;
};

/// Appends `json` without its tag and returns the tag. `depth` is the number of enclosing
/// containers. Throws the same errors as EncodeJson().
JsonTag AppendJsonValue(const Json& json, int depth, std::string* out);

}  // namespace sixfold::types
