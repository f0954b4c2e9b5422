#include "storage/recent/recent_space.h"

#include <sys/statvfs.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

namespace sixfold::storage {
namespace {

// The files take up to this many times the size of the versions: they also hold as many trimmed
// versions, and a copy of the others while the layer moves to a new environment.
constexpr uint64_t kFileBytesPerVersionByte = 3;
// A checkpoint takes only versions that are a second old, so the layer's size is also a limit on
// the bytes written per second. Below this size a larger layer on disk is faster.
constexpr uint64_t kMinBytesInMemory = uint64_t{64} << 20;
constexpr uint64_t kMinBytesOnDisk = uint64_t{16} << 20;
constexpr uint64_t kMaxBytesOnDisk = uint64_t{128} << 20;
// The layer takes at most about a quarter of the free disk space.
constexpr uint64_t kDiskBytesPerVersionByte = 4 * kFileBytesPerVersionByte;

}  // namespace

uint64_t SharedMemoryShare(uint64_t total_bytes, uint64_t local_azs) {
  return total_bytes / 4 * 3 / std::max<uint64_t>(local_azs, 1);
}

RecentSizing SizeRecentLayer(uint64_t wanted_bytes, uint64_t memory_bytes, uint64_t disk_bytes) {
  const uint64_t in_memory = std::min(wanted_bytes, memory_bytes / kFileBytesPerVersionByte);
  if (in_memory >= std::min(wanted_bytes, kMinBytesInMemory))
    return {in_memory, memory_bytes, Medium::kMemory};
  const uint64_t on_disk =
      std::clamp(disk_bytes / kDiskBytesPerVersionByte, kMinBytesOnDisk, kMaxBytesOnDisk);
  return {std::min(wanted_bytes, on_disk), memory_bytes, Medium::kDisk};
}

FileSystemSpace SpaceAt(const std::string& path) {
  struct statvfs info;
  std::filesystem::path existing = path;
  while (::statvfs(existing.c_str(), &info) != 0) {
    if (errno != ENOENT || !existing.has_relative_path()) return {};
    existing = existing.parent_path();
  }
  // A tmpfs that is mounted without a size reports no blocks.
  if (info.f_blocks == 0) return {UINT64_MAX / 2, UINT64_MAX / 2};
  return {uint64_t{info.f_blocks} * info.f_frsize, uint64_t{info.f_bavail} * info.f_frsize};
}

}  // namespace sixfold::storage
