// Compares and merges specs key by key. A key is named by its path, such as "instances.db-1.tier".
// These functions are pure.
#pragma once

#include <string>
#include <vector>

#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

struct SpecDifference {
  std::string path;
  SpecValue before;  // Null if the key is absent, as for `after`.
  SpecValue after;
};

std::vector<SpecDifference> CompareSpecs(const ClusterSpec& before, const ClusterSpec& after);

struct MergedSpec {
  ClusterSpec spec;
  /// The keys that both sides have changed differently, from the current value to that of the file.
  /// `spec` has the latter.
  std::vector<SpecDifference> conflicts;
};

/// Applies to `current` what has changed from `base` to `file`. Other changes of `current` survive.
MergedSpec MergeSpecs(const ClusterSpec& base, const ClusterSpec& file, const ClusterSpec& current);

/// Lists the first few paths for a message. It never shows values, which may be secrets.
std::string DescribePaths(const std::vector<SpecDifference>& differences);

}  // namespace sixfold::control
