// JSON values as MySQL writes them: members by the length of their keys, then by their bytes,
// ", " and ": " between, in utf8mb4. What JSON has no type for becomes a string: dates and times
// with microseconds, bytes as "base64:type15:…" with the number of their SQL type.
#pragma once

#include <string>
#include <string_view>

#include "core/types/json/json_view.h"

namespace sixfold::types {

void AppendJson(JsonView json, std::string* out);
std::string PrintJson(JsonView json);
/// Throws as EncodeJson.
std::string PrintJson(const Json& json);
/// JSON_PRETTY.
std::string PrintJsonPretty(JsonView json);
/// JSON_UNQUOTE: what would be a string stands without quotes and escapes.
std::string UnquotedJson(JsonView json);
/// With quotes and escapes.
void AppendJsonString(std::string_view text, std::string* out);

/// "OBJECT", "INTEGER", …: JSON_TYPE.
std::string_view JsonTypeName(JsonView json);

}  // namespace sixfold::types
