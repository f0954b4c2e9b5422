// Reads the counters in which a storage daemon reports corruption on the disks of its copies.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::storage {

/// The number of corruptions that a storage daemon has found and repaired since it started.
struct VolumeCorruption {
  uint64_t found = 0;
  uint64_t repaired = 0;
};
/// Returns the counters of the storage daemon of `az`. `data_dir` is the cluster's data directory.
/// Fails with Unavailable if that daemon is not running on this host.
StatusOr<VolumeCorruption> ReadVolumeCorruption(std::string_view cluster_id,
                                                std::string_view data_dir, std::string_view az);

}  // namespace sixfold::storage
