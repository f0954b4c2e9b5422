// Prints JSON values in utf8mb4, formatted as MySQL formats them. Members are ordered by key length
// and then by key bytes, and the separators are ", " and ": ". Values that have no JSON type are
// printed as strings: times with microseconds, and binary data as "base64:type15:...", where the
// number is the SQL type code.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/types/json/json_view.h"

namespace sixfold::types {

/// Appends the text of `json` to `out`.
void AppendJson(JsonView json, std::string* out);
/// Returns the text of `json`.
std::string PrintJson(JsonView json);
/// Returns the text of a tree. Throws the same errors as EncodeJson().
std::string PrintJson(const Json& json);
/// Returns the indented text of `json`, for JSON_PRETTY.
std::string PrintJsonPretty(JsonView json);
/// Returns the text of `json` for JSON_UNQUOTE. A value that prints as a string is returned without
/// quotes or escapes.
std::string UnquotedJson(JsonView json);
/// Appends `text` as a JSON string literal, with quotes and escapes.
void AppendJsonString(std::string_view text, std::string* out);

/// Returns the type name that JSON_TYPE reports, such as "OBJECT" or "INTEGER".
std::string_view JsonTypeName(JsonView json);

}  // namespace sixfold::types
