// The order of JSON values (MySQL's manual, "Comparison and Ordering of JSON Values"). Equal values
// need not have equal bytes: 1 is 1.0, and an update in place leaves gaps.
#pragma once

#include <cstdint>

#include "core/types/json/json_view.h"

namespace sixfold::types {

/// -1, 0 or 1: by the precedence of their types, then by value.
int CompareJson(JsonView a, JsonView b);
/// What is no array counts as its one item.
bool HasEqualItem(JsonView array, JsonView wanted);
/// The same for values that compare equal.
uint64_t HashJson(JsonView json);

}  // namespace sixfold::types
