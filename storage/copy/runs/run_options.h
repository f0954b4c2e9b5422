// Defines when sorted runs (README.md) are written and merged. Only tests change the numbers.
#pragma once

#include <cstddef>
#include <functional>

namespace sixfold::storage {

struct RunOptions {
  /// Returns true if checkpoints may write runs, which earlier releases cannot read. Any thread.
  std::function<bool()> allowed = [] { return false; };
  size_t group_bytes_min = 8 << 20;  // A smaller group gets no runs.
  size_t dense_leaf_bytes = 2'048;   // A leaf with this many bytes of changes is rewritten at once.
  size_t block_bytes = 4'064;        // A block of this size fills one overflow page.
  size_t filter_keys = 2'520;        // The filter for this many keys fills one overflow page.
  size_t fan_in = 8;       // This many runs of one tier are merged into one of the next tier.
  double share_max = 0.3;  // The size of a group's runs, relative to that of its rows.
  size_t slice_bytes_max = 16 << 20;        // The pages that one slice of a merge writes.
  size_t optional_bytes_per_s = 256 << 10;  // The rate of merges that nothing waits for.
};

}  // namespace sixfold::storage
