// Parses and evaluates JSON path expressions. A path is a sequence of steps, which MySQL calls
// legs. This example has every kind of leg:
//
//   $.a."b c"[2][last-1][1 to 3].*[*]**.x
#pragma once

#include <absl/container/inlined_vector.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/engine/types/json/json_view.h"

namespace sixfold::types {

/// One step of a path: .key, [n], [m to n], .*, [*] or **. A cell is an array element.
struct JsonPathLeg {
  enum class Type : uint8_t { kMember, kCell, kRange, kAnyMember, kAnyCell, kEllipsis };
  Type type;
  /// The member name of a kMember leg.
  std::string key;
  uint32_t from = 0;      // The index of a kCell, or the first index of a kRange.
  uint32_t to = 0;        // The last index of a kRange.
  bool from_end = false;  // True if `from` counts backwards from the last element.
  /// True if `to` counts backwards from the last element.
  bool to_end = false;
};

/// A parsed path. A path without legs refers to the whole document.
struct JsonPath {
  absl::InlinedVector<JsonPathLeg, 4> legs;  // Inlined because a path may be parsed for every row.

  /// Returns true if the path has a wildcard or range and can therefore match several values.
  bool HasWildcard() const;
};

/// Parses a path. If it is invalid, returns false and sets `*error_at` to the position to report in
/// the error message.
bool ParseJsonPath(std::string_view text, JsonPath* out, size_t* error_at);
/// Returns the text of `path`. Array indexes must count from the start, because `last` is not
/// printed.
std::string PrintJsonPath(const JsonPath& path);

using JsonViews = absl::InlinedVector<JsonView, 2>;

/// Returns the values that `path` matches, in document order and without duplicates.
JsonViews FindInJson(JsonView root, const JsonPath& path);
/// Returns the value at the first `legs` legs of `path`, or nullopt if there is none. The path must
/// not have wildcards. A non-array is treated as an array of one element.
std::optional<JsonView> FindOneInJson(JsonView root, const JsonPath& path, size_t legs);
/// Looks up a path in a tree by the same rules as for a JsonView. Returns null if there is no
/// value.
Json* FindOneInJson(Json& root, const JsonPath& path, size_t legs);
/// Sets `*index` to the element that `leg` selects in an array of `size` elements. Returns false if
/// the index is out of range.
bool ResolveCell(const JsonPathLeg& leg, size_t size, size_t* index);

}  // namespace sixfold::types
