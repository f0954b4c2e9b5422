// The tree representation of a JSON document, for code that builds or rewrites documents. Rows and
// Values store the binary format (json_layout.h), which JsonView reads without building a tree.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/types/convert.h"

namespace sixfold::types {

/// A JSON value that owns its elements and members. The default value is JSON null.
struct Json {
  /// The JSON types, in the order in which values of different types sort.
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
    kOpaque,  // The raw bytes of a value of another SQL type.
  };

  Type type = Type::kNull;
  /// The value of a kBool, kInt or kUint, a packed temporal value, or the JsonField of a kOpaque.
  int64_t integer = 0;
  double real = 0;  // The value of a kDouble.
  /// The unescaped text of a kString, the digits of a kDecimal, or the bytes of a kOpaque.
  std::string text;
  std::vector<Json> items;  // The elements of a kArray.
  /// The members of a kObject, sorted by JsonKeyLess().
  std::vector<std::pair<std::string, Json>> members;

  // These are defined out of line because the element type of `members` is incomplete here.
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
  /// Returns an empty or zero value of the given type.
  static Json Typed(Type type);

  bool IsScalar() const { return type != Type::kArray && type != Type::kObject; }
  bool IsNumber() const { return type >= Type::kInt && type <= Type::kDecimal; }
  /// Returns a number as a double, or a Boolean as 0 or 1.
  double AsDouble() const;
  /// Returns the value of the member `key`, or null if there is no such member.
  const Json* Member(std::string_view key) const;
  Json* Member(std::string_view key);
  /// Adds the member `key`, or replaces its value if it exists.
  void SetMember(std::string_view key, Json value);
  /// Removes the member `key`. Returns false if there is no such member.
  bool RemoveMember(std::string_view key);
  /// Replaces this value with an array that contains it, unless it is already an array.
  void WrapAsArray();
};

/// Orders object keys by length, and keys of equal length by their bytes.
inline bool JsonKeyLess(std::string_view a, std::string_view b) {
  return a.size() != b.size() ? a.size() < b.size() : a < b;
}

/// The maximum nesting depth of arrays and objects.
inline constexpr int kMaxJsonDepth = 100;

/// Parses JSON text. If the text is invalid, returns false, sets `*error` to MySQL's message and
/// sets `*error_at` to the byte offset of the error. Throws ER_JSON_DOCUMENT_TOO_DEEP (3157) if the
/// nesting exceeds kMaxJsonDepth.
bool ParseJson(std::string_view text, Json* out, std::string* error, size_t* error_at);
/// Parses text produced by PrintJson(), which is how rows in the older row format (version 1) store
/// JSON. A number becomes a DECIMAL if no DOUBLE would be printed that way. Returns JSON null if
/// the text is invalid.
Json ParsePrintedJson(std::string_view text);

/// Returns `json` in the binary format. Throws ER_JSON_DOCUMENT_TOO_DEEP (3157) if the nesting
/// exceeds kMaxJsonDepth, ER_JSON_KEY_TOO_BIG (3151) if a key is 64 KiB or longer, and
/// ER_JSON_VALUE_TOO_BIG (3150) if an array or object reaches 4 GiB.
std::string EncodeJson(const Json& json);
/// Encodes `json` into `arena` and returns it as a Value. Throws the same errors as EncodeJson().
Value JsonValue(const Json& json, Arena* arena);

/// Converts an SQL value to JSON, as comparisons and JSON_ARRAY do. Strings become JSON strings
/// without being parsed, numbers become JSON numbers, NULL becomes JSON null, and JSON values are
/// unchanged.
Json ToJson(const Value& value, const DataType& type, const ConversionContext& context);
/// Converts an SQL value like ToJson() and returns the result as a Value in the context's arena.
/// Returns `value` itself if it is already JSON.
Value ToJsonValue(const Value& value, const DataType& type, const ConversionContext& context);

}  // namespace sixfold::types
