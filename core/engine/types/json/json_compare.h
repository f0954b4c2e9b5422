// Compares and hashes JSON values as described in "Comparison and Ordering of JSON Values" in the
// MySQL manual. Equal values may have different encodings: 1 equals 1.0, and an in-place update
// leaves unused bytes.
#pragma once

#include <cstdint>

#include "core/engine/types/json/json_view.h"

namespace sixfold::types {

/// Returns -1, 0 or 1 if `a` is less than, equal to or greater than `b`. Values are ordered by type
/// precedence and then by value.
int CompareJson(JsonView a, JsonView b);
/// Returns true if an element of `array` equals `wanted`. A non-array is treated as an array of one
/// element.
bool HasEqualItem(JsonView array, JsonView wanted);
/// Returns a hash of `json`. Values that compare equal have equal hashes.
uint64_t HashJson(JsonView json);

}  // namespace sixfold::types
