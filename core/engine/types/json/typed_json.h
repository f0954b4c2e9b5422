// Typed text carries a JSON document from one server to another without loss. Plain text would turn
// dates and binary values into strings, and decimals into doubles.
//
//   typed text = JSON text, 0x01, element types, 0x01, member types
//
// A type is one letter. The element types are those of the document itself and then of the values
// that the path $**[*] matches. The member types are those of the values that $**.* matches.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/engine/types/json/json.h"

namespace sixfold::types {

/// Returns an SQL expression for MySQL 8.0 or Sixfold that yields `column` as typed text. It needs
/// a group_concat_max_len of at least the number of values in a document.
std::string TypedJsonExpression(std::string_view column);

/// Parses typed text, or plain JSON text. Returns nullopt if the text is malformed or does not
/// match its types. Throws like ParseJson().
std::optional<Json> ParseTypedJson(std::string_view text);

}  // namespace sixfold::types
