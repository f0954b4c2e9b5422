// JSON paths: $.a."b c"[2][last-1][1 to 3].*[*]**.x
#pragma once

#include <absl/container/inlined_vector.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/types/json/json_view.h"

namespace sixfold::types {

struct JsonPathLeg {
  enum class Type : uint8_t { kMember, kCell, kRange, kAnyMember, kAnyCell, kEllipsis };
  Type type;
  std::string key;
  uint32_t from = 0;      // cell index; of a range the first
  uint32_t to = 0;        // of a range the last
  bool from_end = false;  // counted from the last cell
  bool to_end = false;
};

struct JsonPath {
  absl::InlinedVector<JsonPathLeg, 4> legs;  // a path may be read anew for each row

  /// Whether it can name several values.
  bool HasWildcard() const;
};

/// False: no path; *error_at (from 1) says where.
bool ParseJsonPath(std::string_view text, JsonPath* out, size_t* error_at);
std::string PrintJsonPath(const JsonPath& path);

using JsonViews = absl::InlinedVector<JsonView, 2>;

/// The values a path names, in document order; each once.
JsonViews FindInJson(JsonView root, const JsonPath& path);
/// The one value of the first `legs` of a path without wildcards, if there is one. What is no array
/// is its own cell 0.
std::optional<JsonView> FindOneInJson(JsonView root, const JsonPath& path, size_t legs);
Json* FindOneInJson(Json& root, const JsonPath& path, size_t legs);
/// The index in an array of `size` cells; false: there is no such cell.
bool ResolveCell(const JsonPathLeg& leg, size_t size, size_t* index);

}  // namespace sixfold::types
