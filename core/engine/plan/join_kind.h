// Defines JoinKind, which specifies the rows that a join returns.
//
// - kInner returns every matching pair of rows.
// - kLeft also returns each left row that has no match, once, with NULL in the right columns.
// - kSemi returns the left rows that have a match.
// - kAnti returns the left rows that have no match.
#pragma once

#include <cstdint>

namespace sixfold::plan {

enum class JoinKind : uint8_t { kInner, kLeft, kSemi, kAnti };

}  // namespace sixfold::plan
