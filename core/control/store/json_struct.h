// Converts between structs and the JSON in the store and in the messages of the hosts. A struct
// declares its members with NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE.
#pragma once

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/status.h"

namespace sixfold::control {

template <typename Struct>
std::string EncodeStruct(const Struct& value) {
  return FormatJsonLossy(nlohmann::json(value));
}

/// Returns DataLoss if `text` is malformed. The message names `what` and omits the text, which may
/// contain secrets.
template <typename Struct>
StatusOr<Struct> ParseStruct(std::string_view text, std::string_view what) try {
  return ParseJsonText(text).get<Struct>();
} catch (const nlohmann::json::exception& error) {
  return Corrupt("{} is malformed (JSON error {})", what, error.id);
}

}  // namespace sixfold::control
