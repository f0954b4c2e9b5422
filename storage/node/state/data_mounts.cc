#include "storage/node/state/data_mounts.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "core/base/checksum.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/fscrypt.h"
#include "storage/copy/group/group_map.h"

namespace sixfold::storage {
namespace {

constexpr std::string_view kGroupsOfPrefix = "groups-of-";

bool AreOnOneDevice(const std::string& a, const std::string& b) {
  struct stat first, second;
  return ::stat(a.c_str(), &first) == 0 && ::stat(b.c_str(), &second) == 0 &&
         first.st_dev == second.st_dev;
}

/// Removes only what a data mount holds. A mount may also have the directory of a former copy.
Status RemoveDataMountFiles(const std::string& cluster_directory) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(cluster_directory, error)) {
    if (entry.path().filename().string().starts_with(kGroupsOfPrefix))
      RETURN_IF_ERROR(RemoveDirectoryTree(entry.path()));
  }
  RETURN_IF_ERROR(RemoveDirectoryTree(cluster_directory + "/label"));
  std::filesystem::remove(cluster_directory, error);  // This fails if anything else is in it.
  return OkStatus();
}

}  // namespace

DataMounts::DataMounts(const AzLayout& layout)
    : cluster_id_(layout.cluster_id), az_(layout.az), data_key_id_(layout.data_key_id) {
  for (const std::string& path : layout.mounts)
    log_mounts_.size() < kLogMounts ? log_mounts_.push_back(path) : Add(path);
}

std::string DataMounts::ClusterDirectory(const std::string& path) const {
  return fmt::format("{}/sixfold-{}", path, cluster_id_);
}

StatusOr<MountLabelFile> DataMounts::ReadLabel(const std::string& path) const {
  // A locked directory looks like one without a label.
  RETURN_IF_ERROR(fscrypt::ProtectIfExists(ClusterDirectory(path), data_key_id_));
  ASSIGN_OR_RETURN(MountLabelFile label, MountLabelFile::Load(ClusterDirectory(path)));
  if (label.az == az_) return label;
  return FailedPrecondition(
      "mount {} belongs to AZ {}, not to {}; correct the mounts in the configuration file", path,
      label.az, az_);
}

const DataMounts::Mount* DataMounts::Find(const std::string& path) const {
  const auto found = std::ranges::find(mounts_, path, &Mount::path);
  return found == mounts_.end() ? nullptr : &*found;
}

void DataMounts::Refresh() {
  for (Mount& mount : mounts_) mount.label = ReadLabel(mount.path);
}

void DataMounts::Add(const std::string& path) {
  if (Find(path) == nullptr) mounts_.push_back({path, ReadLabel(path)});
}

Status DataMounts::Remove(const std::string& path) {
  const Mount* const mount = Find(path);
  if (mount == nullptr) return OkStatus();
  if (mount->label.ok()) RETURN_IF_ERROR(RemoveDataMountFiles(ClusterDirectory(path)));
  std::erase_if(mounts_, [path](const Mount& each) { return each.path == path; });
  return OkStatus();
}

Status DataMounts::Label(const std::string& path, uint32_t number, uint64_t seed) {
  RETURN_IF_ERROR(fscrypt::CreateProtected(ClusterDirectory(path), data_key_id_));
  const MountLabelFile label{.id = Checksum64(path, seed) | 1, .az = az_, .copy = number};
  Status stored = label.Store(ClusterDirectory(path));
  Refresh();
  return stored;
}

Status DataMounts::LabelEmptyMounts(const Uuid& volume, bool first_copy_only) {
  for (const Mount& mount : mounts_) {
    const uint32_t number = first_copy_only ? 0 : ChooseCopy(mount.path);
    if (absl::IsNotFound(mount.label.status()))
      RETURN_IF_ERROR(Label(mount.path, number, Checksum64(volume.ToString())));
    RETURN_IF_ERROR(mount.label.status());
  }
  return OkStatus();
}

uint32_t DataMounts::ChooseCopy(const std::string& path) const {
  std::array<size_t, 2> count = {};
  std::array<bool, 2> shares_device = {};
  for (size_t n = 0; n < log_mounts_.size(); ++n)
    shares_device[n] = AreOnOneDevice(path, log_mounts_[n]);
  for (const Mount& mount : mounts_) {
    if (!mount.label.ok() || mount.label->draining) continue;
    ++count[mount.label->copy];
    shares_device[mount.label->copy] |= AreOnOneDevice(path, mount.path);
  }
  if (shares_device[0] != shares_device[1]) return shares_device[1];
  return count[1] < count[0];
}

Status DataMounts::SetDraining(const std::string& path, bool draining) {
  ASSIGN_OR_RETURN(MountLabelFile label, ReadLabel(path));
  if (std::exchange(label.draining, draining) == draining) return OkStatus();
  Status stored = label.Store(ClusterDirectory(path));
  Refresh();
  return stored;
}

void DataMounts::InheritLabels(const DataMounts& parent) {
  for (size_t i = 0; i < std::min(mounts_.size(), parent.mounts_.size()); ++i) {
    mounts_[i].label = parent.mounts_[i].label;
    if (mounts_[i].label.ok()) mounts_[i].label->draining = false;
  }
}

Status DataMounts::StoreLabels(uint32_t number) const {
  for (const Mount& mount : mounts_) {
    if (mount.label.ok() && mount.label->copy == number)
      RETURN_IF_ERROR(mount.label->Store(ClusterDirectory(mount.path)));
  }
  return OkStatus();
}

/// The directories are named after the copy's, so that a substitute copy has its own.
std::vector<DataMount> DataMounts::MountsOfCopy(uint32_t number,
                                                const std::string& copy_directory) const {
  const std::string name = std::filesystem::path(copy_directory).filename();
  std::vector<DataMount> own = {{.directory = copy_directory + "/base"}};
  for (const Mount& mount : mounts_) {
    if (!mount.label.ok() || mount.label->copy != number) continue;
    own.push_back(
        {.label = mount.label->id,
         .directory = fmt::format("{}/{}{}", ClusterDirectory(mount.path), kGroupsOfPrefix, name),
         .accepts_groups = !mount.label->draining});
  }
  return own;
}

StatusOr<BaseOptions> PrepareBaseOptions(const AzLayout& layout, uint32_t number,
                                         const std::string& copy_directory, bool first_copy_only) {
  DataMounts data_mounts(layout);
  RETURN_IF_ERROR(data_mounts.LabelEmptyMounts(layout.volume, first_copy_only));
  BaseOptions options{.directory = copy_directory + "/base",
                      .volume = layout.volume,
                      .mounts = data_mounts.MountsOfCopy(number, copy_directory),
                      .open_groups_max = layout.open_groups_max};
  for (DataMount& mount : options.mounts) {
    std::filesystem::path existing = mount.directory;
    while (existing.has_relative_path() && !PathExists(existing).value_or(true))
      existing = existing.parent_path();
    mount.capacity_bytes = mount.available_bytes = AvailableBytesAt(existing).value_or(0);
  }
  return options;
}

}  // namespace sixfold::storage
