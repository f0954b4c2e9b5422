// Reads JSON values directly from the binary format (json_layout.h), without parsing or allocation.
// Members are found by binary search and elements by index.
//
// The bytes are not trusted. Any access throws ER_INVALID_JSON_BINARY_DATA (3142) if it finds an
// offset or length out of bounds, an invalid tag, or nesting that is too deep.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/engine/types/json/json.h"
#include "core/engine/types/json/json_layout.h"

namespace sixfold::types {

/// A read-only view of an encoded JSON value. The underlying bytes must outlive the view.
class JsonView {
 public:
  using Type = Json::Type;

  /// Creates a view of a whole document, such as the bytes of a Value of kind kJson.
  explicit JsonView(std::string_view document);

  Type type() const { return type_; }
  bool IsArray() const { return type_ == Type::kArray; }
  bool IsObject() const { return type_ == Type::kObject; }
  bool IsScalar() const { return !IsArray() && !IsObject(); }
  bool IsNumber() const { return type_ >= Type::kInt && type_ <= Type::kDecimal; }
  /// Returns true for a number, a Boolean, or a string that consists entirely of a number.
  bool CountsAsNumber() const;
  bool IsTemporal() const { return type_ >= Type::kDate && type_ <= Type::kTimestamp; }

  /// Returns the number of elements of an array or members of an object, or 0 for a scalar.
  size_t size() const { return count_; }
  /// Returns element `i` of an array, or the value of member `i` of an object. Requires i < size().
  JsonView at(size_t i) const;
  /// Returns the key of member `i` of an object. Requires i < size().
  std::string_view key(size_t i) const;
  /// Returns the index of the member `key`, or nullopt if there is none or this is not an object.
  std::optional<size_t> IndexOf(std::string_view key) const;
  /// Returns the value of the member `key`, or nullopt if there is none or this is not an object.
  std::optional<JsonView> Member(std::string_view key) const;

  /// Returns the value of a kBool or kInt, the bits of a kUint, or a packed temporal value.
  int64_t integer() const;
  /// Returns the value as a double. Requires IsNumber().
  double AsDouble() const;
  /// Returns the value as a Decimal. Requires IsNumber().
  Decimal AsDecimal() const;
  /// Returns the unescaped text of a kString or the bytes of a kOpaque.
  std::string_view text() const;
  /// Returns the SQL type of a kOpaque.
  JsonField field() const { return static_cast<JsonField>(bytes_[0]); }

  JsonTag tag() const { return tag_; }
  /// Returns the encoded value without its tag. No two values in a document start at the same
  /// address.
  std::string_view bytes() const { return bytes_; }
  /// Returns the number of containers that enclose this value.
  int depth() const { return depth_; }
  /// Returns the number of bytes that in-place updates have left unused, for JSON_STORAGE_FREE().
  size_t FreeBytes() const;

  /// Decodes the value into a tree.
  Json ToTree() const;
  /// Copies the value into `arena` as a separate document.
  Value ToValue(Arena* arena) const;

 private:
  /// Creates a view of the value at the start of `rest`, which may extend beyond the value.
  JsonView(JsonTag tag, std::string_view rest, int depth);
  /// Validates the header of an array or object, sets `type_` and `count_`, and returns the value's
  /// size in bytes.
  size_t ReadContainer(std::string_view rest);
  /// Validates an opaque value, sets `type_`, and returns the value's size in bytes.
  size_t ReadOpaque(std::string_view rest);
  JsonHeader header() const { return {tag_, count_}; }

  std::string_view bytes_;
  uint32_t count_ = 0;
  JsonTag tag_;
  Type type_ = Type::kNull;
  uint8_t depth_;
};

/// Returns true if `bytes` starts with a JsonTag. Printed JSON text never does.
inline bool IsBinaryJson(std::string_view bytes) {
  return !bytes.empty() && static_cast<uint8_t>(bytes[0]) <= static_cast<uint8_t>(JsonTag::kOpaque);
}

}  // namespace sixfold::types
