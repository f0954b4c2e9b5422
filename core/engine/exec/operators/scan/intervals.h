// Intervals of column values and set operations on them. Values are ordered as in an ascending
// index, with NULL first.
#pragma once

#include <vector>

#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::exec {

/// An interval of the values of one column. A bound that is not `present` is unbounded.
struct Interval {
  struct Bound {
    bool present = false;
    bool inclusive = true;
    /// True if the bound stands for all strings that start with `value`. It is then inclusive.
    bool is_string_prefix = false;
    types::Value value;
  };
  Bound lower, upper;

  static Interval Point(const types::Value& value) {
    const Bound bound{.present = true, .value = value};
    return {bound, bound};
  }
  /// Returns the interval of all values except NULL.
  static Interval NotNull() { return {{.present = true, .inclusive = false}, {}}; }

  /// Returns true if both bounds are inclusive and denote the same single value.
  bool IsPoint(const types::DataType& type) const;
};

using Intervals = std::vector<Interval>;

/// Sorts the intervals, removes empty ones and merges those that overlap.
void Normalize(Intervals* list, const types::DataType& type);
/// Returns the intersection of two normalized lists. The result is normalized.
Intervals Intersect(const Intervals& a, const Intervals& b, const types::DataType& type);
/// Returns the intervals that cover all values except NULL and `points`, which must be normalized.
Intervals ComplementOfPoints(const Intervals& points);

}  // namespace sixfold::exec
