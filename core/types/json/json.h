// Json: a JSON document as a tree, for whoever makes or rebuilds one. Rows and Values hold the
// binary form (json_layout.h), which is read through a JsonView without any tree.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/types/convert.h"

namespace sixfold::types {

struct Json {
  /// In the order in which values of different types sort.
  enum class Type : uint8_t {
    kNull,
    kInt,
    kUint,
    kDouble,
    kDecimal,
    kString,
    kObject,
    kArray,
    kBool,
    kDate,
    kTime,
    kDatetime,
    kTimestamp,
    kOpaque,  // bytes of an SQL type
  };

  Type type = Type::kNull;
  int64_t integer = 0;      // kBool, kInt, kUint; temporals: packed; kOpaque: its JsonField
  double real = 0;          // kDouble
  std::string text;         // kString: unescaped; kDecimal: its digits; kOpaque: its bytes
  std::vector<Json> items;  // kArray
  std::vector<std::pair<std::string, Json>> members;  // kObject, sorted by JsonKeyLess

  // Out of line: here the pair is not complete yet.
  Json();
  Json(const Json& other);
  Json(Json&& other) noexcept;
  Json& operator=(const Json& other);
  Json& operator=(Json&& other) noexcept;
  ~Json();

  static Json Bool(bool value);
  static Json String(std::string_view value);
  static Json Int(int64_t value);
  static Json Array() { return Typed(Type::kArray); }
  static Json Object() { return Typed(Type::kObject); }
  static Json Typed(Type type);

  bool IsScalar() const { return type != Type::kArray && type != Type::kObject; }
  bool IsNumber() const { return type >= Type::kInt && type <= Type::kDecimal; }
  double AsDouble() const;
  const Json* Member(std::string_view key) const;
  Json* Member(std::string_view key);
  /// Adds or replaces.
  void SetMember(std::string_view key, Json value);
  bool RemoveMember(std::string_view key);
  /// What is no array becomes the one item of one.
  void WrapAsArray();
};

/// Shorter keys first, then by bytes.
inline bool JsonKeyLess(std::string_view a, std::string_view b) {
  return a.size() != b.size() ? a.size() < b.size() : a < b;
}

/// Of arrays and objects in each other.
inline constexpr int kMaxJsonDepth = 100;

/// False: no JSON; *error_at and *error say where and why (MySQL's wording). Deeper than
/// kMaxJsonDepth: throws 3157.
bool ParseJson(std::string_view text, Json* out, std::string* error, size_t* error_at);
/// The tree of what PrintJson() wrote, which is what rows of format 1 hold. A number that no DOUBLE
/// is spelled like was a DECIMAL.
Json JsonOfPrinted(std::string_view text);

/// The binary form. Throws 3157 where it is too deep, 3151 for a key of 64 KiB, 3150 at 4 GiB.
std::string EncodeJson(const Json& json);
/// The same as a Value, in the arena.
Value JsonValue(const Json& json, Arena* arena);

/// The JSON value of any SQL value as comparisons and JSON_ARRAY take it: strings become JSON
/// strings, numbers numbers, NULL null, JSON itself.
Json ToJson(const Value& value, const DataType& type, const ConversionContext& context);
/// The same as a Value: `value` itself, or one in the context's arena.
Value ToJsonValue(const Value& value, const DataType& type, const ConversionContext& context);

}  // namespace sixfold::types
