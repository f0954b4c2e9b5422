// Intervals of the values of one column, in the order of its index: NULL first.
#pragma once

#include <vector>

#include "core/types/data_type.h"
#include "core/types/value.h"

namespace sixfold::exec {

struct Interval {
  struct Bound {
    bool present = false;
    bool inclusive = true;
    /// The value stands for all texts that begin with it; then the bound is inclusive.
    bool begins_texts = false;
    types::Value value;
  };
  Bound lower, upper;

  static Interval Point(const types::Value& value) {
    const Bound bound{.present = true, .value = value};
    return {bound, bound};
  }
  static Interval NotNull() { return {{.present = true, .inclusive = false}, {}}; }

  bool IsPoint(const types::DataType& type) const;
};

using Intervals = std::vector<Interval>;

/// Sorts them, drops empty ones and joins those that overlap.
void Normalize(Intervals* list, const types::DataType& type);
/// Both are normalized, and so is the result.
Intervals Intersect(const Intervals& a, const Intervals& b, const types::DataType& type);
/// All values but NULL and these normalized points.
Intervals AllBut(const Intervals& points);

}  // namespace sixfold::exec
