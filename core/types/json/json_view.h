// JsonView: a JSON value in its binary form (json_layout.h), read where it lies. Nothing is parsed
// or allocated; a member is found by binary search and an item by its index. A view lives as long
// as the bytes do.
//
// The bytes are input: whatever reaches beyond them, or is nested too deep, throws 3142.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/types/json/json.h"
#include "core/types/json/json_layout.h"

namespace sixfold::types {

class JsonView {
 public:
  using Type = Json::Type;

  /// Of the bytes of a Value of kind kJson.
  explicit JsonView(std::string_view document);

  Type type() const { return type_; }
  bool IsArray() const { return type_ == Type::kArray; }
  bool IsObject() const { return type_ == Type::kObject; }
  bool IsScalar() const { return !IsArray() && !IsObject(); }
  bool IsNumber() const { return type_ >= Type::kInt && type_ <= Type::kDecimal; }
  /// A number, true or false, or a string that is a number from end to end.
  bool CountsAsNumber() const;
  bool IsTemporal() const { return type_ >= Type::kDate && type_ <= Type::kTimestamp; }

  /// Items of an array, members of an object; 0 of a scalar.
  size_t size() const { return count_; }
  /// An item, or a member's value.
  JsonView at(size_t i) const;
  std::string_view key(size_t i) const;
  /// Which member has that key; none also of what is no object.
  std::optional<size_t> IndexOf(std::string_view key) const;
  std::optional<JsonView> Member(std::string_view key) const;

  /// kBool, kInt, kUint (its bits), and the temporal types (packed).
  int64_t integer() const;
  /// Of any number.
  double AsDouble() const;
  Decimal AsDecimal() const;
  /// kString: unescaped; kOpaque: its bytes.
  std::string_view text() const;
  /// kOpaque.
  JsonField field() const { return static_cast<JsonField>(bytes_[0]); }

  JsonTag tag() const { return tag_; }
  /// Without the tag. No two values of a document begin at the same address.
  std::string_view bytes() const { return bytes_; }
  /// The containers it stands in.
  int depth() const { return depth_; }
  /// Bytes that updates in place have left unused in it: JSON_STORAGE_FREE().
  size_t FreeBytes() const;

  Json ToTree() const;
  /// A document of its own, in the arena.
  Value ToValue(Arena* arena) const;

 private:
  /// `rest` begins with the value and may go on behind it.
  JsonView(JsonTag tag, std::string_view rest, int depth);
  size_t ReadContainer(std::string_view rest);
  size_t ReadOpaque(std::string_view rest);
  JsonHeader header() const { return {tag_, count_}; }

  std::string_view bytes_;
  uint32_t count_ = 0;
  JsonTag tag_;
  Type type_ = Type::kNull;
  uint8_t depth_;
};

/// Whether the bytes begin as a document in binary form does, and no JSON text can.
inline bool IsBinaryJson(std::string_view bytes) {
  return !bytes.empty() && static_cast<uint8_t>(bytes[0]) <= static_cast<uint8_t>(JsonTag::kOpaque);
}

}  // namespace sixfold::types
