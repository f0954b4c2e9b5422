// Determines how much space a recent layer (an AZ's newest row versions) may use, and in which of
// its two locations it lives. One is shared memory. The other is a directory on disk, which is
// mapped in the same way and is therefore served from the page cache.
#pragma once

#include <cstdint>
#include <string>

namespace sixfold::storage {

/// The location of a recent layer's row versions.
enum class Medium { kMemory, kDisk };

/// The locations that a recent layer may use.
struct RecentSpace {
  /// The directory that holds the row versions when shared memory cannot, or empty if there is
  /// none. It is created on demand.
  std::string disk_directory;
  /// The most bytes that the layer's files may take in shared memory.
  uint64_t memory_limit_bytes = UINT64_MAX;
  /// The location that is used while both have space.
  Medium preferred = Medium::kMemory;
};

/// The result of SizeRecentLayer().
struct RecentSizing {
  uint64_t full_bytes = 0;  // The layer is checkpointed when its versions reach this size.
  uint64_t memory_limit_bytes = 0;
  Medium preferred = Medium::kMemory;
};

/// Returns one AZ's share of a shared memory file system of `total_bytes` that `local_azs` AZs use.
uint64_t SharedMemoryShare(uint64_t total_bytes, uint64_t local_azs);

/// Sizes a layer. `wanted_bytes` is the setting `recent_bytes`, `memory_bytes` is the AZ's share of
/// shared memory, and `disk_bytes` is its share of the free space in the data directory.
RecentSizing SizeRecentLayer(uint64_t wanted_bytes, uint64_t memory_bytes, uint64_t disk_bytes);

struct FileSystemSpace {
  uint64_t total_bytes = 0;
  uint64_t free_bytes = 0;
};

/// Returns the space of the file system that holds `path`, or would hold it if it were created.
/// Returns zeros if that cannot be determined.
FileSystemSpace SpaceAt(const std::string& path);

}  // namespace sixfold::storage
