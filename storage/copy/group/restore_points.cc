#include "storage/copy/group/restore_points.h"

#include <algorithm>

#include "core/base/disk/replace_file.h"
#include "storage/copy/format/small_file.h"

namespace sixfold::storage {
namespace {

constexpr SmallFileKind kRestorePointsFile{"restore point list", 0x57484653 /* "SFHW" */, 1};
// Bounds the list if the clock is set far back.
constexpr ptrdiff_t kMaxRestorePoints = 2 * kRestorePointsPerWindow;

}  // namespace

std::vector<RestorePoint> MoveWindow(std::vector<RestorePoint> listed,
                                     const std::vector<RestorePoint>& added, Lsn applied,
                                     int64_t start_us) {
  for (const RestorePoint& restore_point : added) {
    const RestorePoint last = listed.empty() ? RestorePoint() : listed.back();
    if (restore_point.lsn >= applied && restore_point.lsn > last.lsn)
      listed.push_back({std::max(restore_point.wall_us, last.wall_us), restore_point.lsn});
  }
  const auto inside = std::ranges::upper_bound(listed, start_us, {}, &RestorePoint::wall_us);
  const ptrdiff_t gone =
      std::max(inside - listed.begin() - 1, std::ssize(listed) - kMaxRestorePoints);
  if (gone > 0) listed.erase(listed.begin(), listed.begin() + gone);
  return listed;
}

std::string EncodeRestorePoints(const std::vector<RestorePoint>& restore_points) {
  std::string bytes = BeginSmallFile(kRestorePointsFile);
  for (const RestorePoint& restore_point : restore_points) {
    PutFixed(&bytes, static_cast<uint64_t>(restore_point.wall_us));
    PutFixed(&bytes, restore_point.lsn.value());
  }
  EndSmallFile(&bytes);
  return bytes;
}

StatusOr<std::vector<RestorePoint>> DecodeRestorePoints(std::string_view bytes) {
  ASSIGN_OR_RETURN(SmallFile file, OpenSmallFile(kRestorePointsFile, bytes));
  std::vector<RestorePoint> restore_points;
  for (RestorePoint last; !file.body.empty(); last = restore_points.back()) {
    const RestorePoint restore_point{static_cast<int64_t>(file.body.Fixed<uint64_t>()),
                                     Lsn(file.body.Fixed<uint64_t>())};
    if (!file.body.ok() || restore_point.lsn <= last.lsn || restore_point.wall_us < last.wall_us)
      return Corrupt("restore point list is truncated or out of order");
    restore_points.push_back(restore_point);
  }
  return restore_points;
}

StatusOr<std::vector<RestorePoint>> LoadRestorePoints(const std::string& base_directory) {
  const auto bytes = ReadSmallFile(base_directory + "/moments");
  if (absl::IsNotFound(bytes.status())) return std::vector<RestorePoint>();
  RETURN_IF_ERROR(bytes.status());
  return DecodeRestorePoints(*bytes);
}

Status StoreRestorePoints(const std::string& base_directory,
                          const std::vector<RestorePoint>& restore_points) {
  return ReplaceFile(base_directory + "/moments", EncodeRestorePoints(restore_points));
}

}  // namespace sixfold::storage
