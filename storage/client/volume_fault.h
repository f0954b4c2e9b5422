// Describes a temporary fault for the volume to simulate (ALTER SYSTEM SIMULATE).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "storage/quorum/membership.h"

namespace sixfold::storage {

// The number of storage nodes that SQL statements see. Each copy counts as a node and is numbered
// by its place in the membership. Each protection group counts as a disk.
inline constexpr size_t kVolumeNodes = kCopies;

/// A simulated fault, its targets and its duration.
struct VolumeFault {
  enum class Kind {
    kDiskFailure,     // Log writes of `copies` block until the fault ends.
    kDiskCongestion,  // Log writes of `copies` are delayed by `min_us` to `max_us`.
    kReplicaFailure,  // Readers miss `percent` of the updates.
  };
  Kind kind = Kind::kDiskFailure;
  uint8_t copies = 0;  // Bit n selects the copy at place n.
  uint64_t min_us = 0;
  uint64_t max_us = 0;
  /// The duration of the fault.
  uint64_t for_us = 0;
  double percent = 100;
  std::string reader;  // The name of the affected instance; empty for all readers.
};

/// Returns the hash that represents an instance's name in shared memory. It is never 0.
uint64_t InstanceHash(std::string_view name);

}  // namespace sixfold::storage
