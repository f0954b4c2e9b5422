// The space that a recent layer may use, and the choice between its two locations: shared memory,
// and a directory on disk that is mapped in the same way and so is served from the page cache.
#pragma once

#include <cstdint>
#include <string>

namespace sixfold::storage {

enum class Medium { kMemory, kDisk };

struct RecentSpace {
  /// Names the directory that takes the row versions when shared memory cannot; empty: none. It is
  /// created when it is needed.
  std::string disk_directory;
  /// Limits the bytes that the layer's files take in shared memory.
  uint64_t memory_limit_bytes = UINT64_MAX;
  /// Says where the row versions are while both locations have room.
  Medium preferred = Medium::kMemory;
};

struct RecentSizing {
  uint64_t full_bytes = 0;  // the layer is checkpointed when its versions take this much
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
