// A weighted sample of the keys in a range, from which row counts and sizes are estimated.
//
// Samples follow the structure of the trees that hold the keys, so they do not depend on how the
// key values are distributed. See D. E. Knuth, "Estimating the efficiency of backtrack programs"
// (1975).
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/status.h"

namespace sixfold::storage {

/// A key that stands for itself and for some of its neighbors.
struct SampledKey {
  std::string key;
  uint64_t rows = 0;
  uint64_t bytes = 0;  // The space that those rows take in one copy.
};

/// The keys are in no particular order. Their rows and bytes add up to estimates for the range.
using KeySample = std::vector<SampledKey>;

/// Returns a number below `bound` that looks random but depends only on `seed`.
inline uint64_t ScatterBelow(uint64_t bound, uint64_t seed) {
  constexpr uint64_t kMultiplier = 0x9e3779b9'7f4a7c15;
  seed *= kMultiplier;
  return ((seed ^ seed >> 32) * kMultiplier >> 16) % bound;
}

/// The share of a sample that one subtree provides.
struct SampleShare {
  size_t keys = 1;      // The number of keys to take.
  uint64_t weight = 1;  // The number of subtrees that this one stands for.
  /// True if the subtree may have keys below or above the sampled range.
  bool has_begin = false, has_end = false;

  /// Selects some of the children [first, end) of the subtree, and calls `visit(child, share)`,
  /// which returns a Status, for each. A child that contains a bound is always selected, and stands
  /// for no other.
  template <typename Visit>
  Status Divide(size_t first, size_t end, uint64_t seed, Visit visit) const {
    if (first >= end) return OkStatus();
    if (first + 1 == end) return visit(first, *this);
    const size_t each = (keys + end - first - 1) / (end - first);
    if (has_begin) RETURN_IF_ERROR(visit(first++, SampleShare{each, weight, true, false}));
    if (has_end) RETURN_IF_ERROR(visit(--end, SampleShare{each, weight, false, true}));
    const size_t children = end - first, runs = std::min(children, keys);
    for (size_t run = 0; run < runs; ++run) {
      const size_t start = run * children / runs, length = (run + 1) * children / runs - start;
      RETURN_IF_ERROR(visit(first + start + ScatterBelow(length, seed * runs + run),
                            SampleShare{each, weight * length}));
    }
    return OkStatus();
  }
};

}  // namespace sixfold::storage
