#include "storage/backup/jobs/backup_disk.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "storage/quorum/membership.h"

namespace sixfold::storage::backup {

namespace {

/// A backup directory leaves this part of its disk free.
constexpr uint64_t kFreeDiskDivisor = 20;
constexpr uint64_t kMaxFreeDiskBytes = uint64_t{8} << 30;
/// A copy needs this much free space for commits and checkpoints, in addition to a log segment.
constexpr uint64_t kFreeBytesPerCopy = 256 << 20;
/// The backup leaves at most this part of a small disk to the copies.
constexpr uint64_t kFreeForCopiesDivisor = 4;
/// At least this many log objects fit on the disk, so that one cannot fill it.
constexpr uint64_t kMinLogObjects = 40;
constexpr uint64_t kMinLogObjectBytes = 64 << 10;

/// Returns the space of the file system on which `directory` is, or will be, created.
std::optional<std::filesystem::space_info> SpaceAt(const std::filesystem::path& directory) {
  for (const std::filesystem::path& path : {directory, directory.parent_path()}) {
    std::error_code error;
    const auto space = std::filesystem::space(path, error);
    if (!error && space.capacity != 0) return space;
  }
  return std::nullopt;
}

std::optional<BackupDisk> MeasureBackupDisk(const ClusterConfig& cluster, const std::string& url) {
  const auto space = SpaceAt(*DirectoryOfLocation(url));
  if (!space) return std::nullopt;
  BackupDisk disk{space->available,
                  std::min<uint64_t>(space->capacity / kFreeDiskDivisor, kMaxFreeDiskBytes)};
  if (SharesDiskWithData(cluster, url)) {
    const uint64_t for_copies = kCopies * (kFreeBytesPerCopy + cluster.settings.segment_bytes);
    disk.reserve_bytes =
        std::max(disk.reserve_bytes,
                 std::min<uint64_t>(for_copies, space->capacity / kFreeForCopiesDivisor));
  }
  if (url == cluster.backup.url && cluster.backup.max_disk_percent != 0)
    disk.share_bytes = space->capacity / 100 * cluster.backup.max_disk_percent;
  return disk;
}

}  // namespace

std::optional<std::string> DirectoryOfLocation(const std::string& url) {
  constexpr std::string_view kScheme = "file://";
  if (!url.starts_with(kScheme)) return std::nullopt;
  return url.substr(kScheme.size());
}

bool SharesDiskWithData(const ClusterConfig& cluster, const std::string& url) {
  const std::filesystem::path directory = DirectoryOfLocation(url).value_or("");
  if (directory.empty()) return false;
  struct stat backup;
  if (::stat(directory.c_str(), &backup) != 0 &&
      ::stat(directory.parent_path().c_str(), &backup) != 0)
    return false;
  const auto on_same_disk = [&](const std::string& path) {
    struct stat data;
    return ::stat(path.c_str(), &data) == 0 && data.st_dev == backup.st_dev;
  };
  return on_same_disk(cluster.data_dir) || std::ranges::any_of(cluster.azs, [&](const auto& az) {
           return cluster.IsLocal(az) && std::ranges::any_of(az.mounts, on_same_disk);
         });
}

void LimitDiskUsage(const ClusterConfig& cluster, const std::string& url, BackupOptions* options) {
  const std::filesystem::path directory = DirectoryOfLocation(url).value_or("");
  if (directory.empty()) return;
  options->measure_disk = [&cluster, url] { return MeasureBackupDisk(cluster, url); };
  if (const auto space = SpaceAt(directory)) {
    options->log_object_bytes = std::clamp<uint64_t>(space->capacity / kMinLogObjects,
                                                     kMinLogObjectBytes, options->log_object_bytes);
  }
}

}  // namespace sixfold::storage::backup
