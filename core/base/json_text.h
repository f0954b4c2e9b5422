// Converts between JSON text (RFC 8259) and the values of nlohmann::json and
// nlohmann::ordered_json.
//
// The library's parser and printer take several seconds to compile in each unit that uses them.
// These functions compile them once. The SQL data type JSON has its own code, in
// core/engine/types/json.
#pragma once

#include <iosfwd>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

namespace sixfold {

/// Returns the value in `text`. Throws nlohmann::json::exception if the text is not valid JSON.
template <typename Json = nlohmann::json>
Json ParseJsonText(std::string_view text);
/// Returns the value in the rest of a stream. Throws nlohmann::json::exception if it is not valid.
template <typename Json = nlohmann::json>
Json ParseJsonText(std::istream& stream);

/// Returns the value in `text`, or a value that is_discarded() if the text is not valid JSON.
template <typename Json = nlohmann::json>
Json TryParseJsonText(std::string_view text);
/// Works like TryParseJsonText(), but omits the elements for which `keep` returns false.
template <typename Json>
Json TryParseJsonText(std::string_view text, typename Json::parser_callback_t keep);

/// Returns the text of a value, on one line or with `indent` spaces for each level. Throws
/// nlohmann::json::exception if a string is not valid UTF-8.
template <typename Json>
std::string FormatJson(const Json& value, int indent = -1);

/// Returns the text of a value, in which bytes that are not valid UTF-8 are replaced by U+FFFD.
template <typename Json>
std::string FormatJsonLossy(const Json& value, int indent = -1);

}  // namespace sixfold
