// Defines the values from which an action builds its result, whatever the protocol of the request.
//
// A result is a JSON object whose members have the names of the botocore service model. A null
// member is omitted from the response. Lists and timestamps are encoded differently in XML and in
// JSON, so they are built with List() and Timestamp().
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace sixfold::rds {

using Json = nlohmann::ordered_json;

/// The name of the single member of a List() starts with this character.
inline constexpr char kListMarker = '@';
/// The name of the single member of a Timestamp().
inline constexpr char kTimestampMarker[] = "#unix_us";

/// Returns a list whose XML elements are named `element`: the `locationName` of the list's member
/// in the service model, or "member" if it has none. A plain array stands for List("member", ...).
inline Json List(std::string_view element, Json items) {
  return Json{
      {kListMarker + std::string(element), items.is_null() ? Json::array() : std::move(items)}};
}

/// Returns a point in time, given as Unix time in microseconds.
inline Json Timestamp(int64_t unix_us) { return Json{{kTimestampMarker, unix_us}}; }

}  // namespace sixfold::rds
