// Tells a running program whether its cluster has reached a feature level.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "core/cluster/release/feature_level.h"

namespace sixfold {

/// Returns a thread-safe function that returns true once the cluster in `data_dir` has reached
/// `level`. From then on, it no longer reads that directory, whose disk may hang.
inline std::function<bool()> FeatureGate(const std::string& data_dir, uint32_t level) {
  auto is_open = [data_dir, level, reached = std::make_shared<std::atomic<bool>>()] {
    if (!*reached && ReadFeatureLevel(data_dir).value_or(0) >= level) *reached = true;
    return reached->load();
  };
  is_open();
  return is_open;
}

}  // namespace sixfold
