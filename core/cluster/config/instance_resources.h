// Derives the resources of an instance from its class, its capacity range or the cluster's
// settings. The instance and sixfoldd both use these rules, so that they agree on the limits.
#pragma once

#include <cstdint>
#include <optional>

#include "core/cluster/config/cluster_config.h"

namespace sixfold {

/// One worker corresponds to this capacity, as in the memory-optimized classes.
inline constexpr double kAcuPerWorker = 4;

/// Returns the number of statements that run at the same time at a capacity, which is at least 1.
uint64_t WorkersOfCapacity(double acu);
uint64_t MemoryBytesOfCapacity(double acu);
/// Returns the lowest multiple of kAcuStep that is not below `acu`.
double RoundUpCapacity(double acu);

/// Holds the most that an instance may use. For a serverless instance, that is what it has at the
/// maximum of its range.
struct InstanceResources {
  uint64_t workers = 0;       // 0 means one per CPU.
  uint64_t memory_bytes = 0;  // 0 means physical RAM, capped at 16 GiB.
  uint64_t max_connections = 0;
  /// False if the values are the cluster's settings, because the instance is not serverless and has
  /// no class.
  bool has_class = false;
  std::optional<ServerlessConfig> range;  // Set if the instance is serverless.

  bool operator==(const InstanceResources&) const = default;
};

InstanceResources ResourcesOf(const ClusterConfig& cluster, const InstanceConfig& instance);

}  // namespace sixfold
