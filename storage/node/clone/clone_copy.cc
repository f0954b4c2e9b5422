#include "storage/node/clone/clone_copy.h"

#include <algorithm>

#include "storage/node/disk/copy_seed.h"
#include "storage/node/disk/disk_space_monitor.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kCloneStartBytes = 16 << 20;  // Its reserve, first log segments and checkpoints.

/// Disks may have been added or removed since the daemon read its options.
AzLayout LayoutOfParent(const NodeOptions& options, const CopySet& copies) {
  AzLayout layout{options.cluster_id, options.az, options.mounts, copies.volume(),
                  options.open_groups_max};
  layout.mounts.resize(std::min(layout.mounts.size(), kLogMounts));
  for (const DataMounts::Mount& mount : copies.data_mounts().mounts())
    layout.mounts.push_back(mount.path);
  return layout;
}

AzLayout LayoutOfClone(const NodeOptions& options, AzLayout layout,
                       const topology::ForkTarget& target) {
  layout.cluster_id = target.cluster_id;
  layout.volume = target.volume;
  for (std::string& mount : layout.mounts) mount = options.mount_of_clone(mount, target.cluster_id);
  return layout;
}

}  // namespace

CloneCopy::CloneCopy(Disk& disk, const NodeOptions& options, const CopySet& copies,
                     const CopySlot& parent, const topology::ForkTarget& target)
    : disk_(&disk),
      options_(&options),
      number_(parent.number),
      role_(parent.log_only() ? CopyRole::kLogOnly : CopyRole::kFull),
      parent_(LayoutOfParent(options, copies)),
      layout_(LayoutOfClone(options, parent_, target)),
      data_mounts_(layout_) {
  data_mounts_.InheritLabels(DataMounts(parent_));
  own_mounts_.push_back(number_ % parent_.mounts.size());
  for (size_t i = 0; i < data_mounts_.mounts().size(); ++i) {
    const StatusOr<MountLabelFile>& label = data_mounts_.mounts()[i].label;
    if (label.ok() && label->copy == number_) own_mounts_.push_back(kLogMounts + i);
  }
  directory_ = fmt::format("{}/copy-{}", ClusterDirectory(own_mounts_.front()), number_);
}

std::string CloneCopy::ClusterDirectory(size_t mount) const {
  return fmt::format("{}/sixfold-{}", layout_.mounts[mount], layout_.cluster_id);
}

Status CloneCopy::CheckMounts() const {
  for (const size_t mount : own_mounts_) {
    ASSIGN_OR_RETURN(const bool exists, disk_->Exists(ClusterDirectory(mount)));
    if (!exists) return NotFound("{} does not exist", ClusterDirectory(mount));
  }
  const std::string& log_directory = options_->copy_directories[number_];
  ASSIGN_OR_RETURN(const DiskSpace space, disk_->Space(log_directory));
  const uint64_t needed = options_->copies_on_file_system[number_] *
                          (SpaceLeftToOwner(options_->log.segment_bytes) + kCloneStartBytes);
  if (space.available_bytes >= needed) return OkStatus();
  return ResourceExhausted(
      "the disk of {} has {} MiB free, but a clone needs {} MiB; free some space or enlarge the "
      "disk",
      log_directory, space.available_bytes >> 20, needed >> 20);
}

Status CloneCopy::CreateDirectories() const {
  RETURN_IF_ERROR(CheckMounts());
  return disk_->MakeDirectories(directory_);
}

StatusOr<BaseOptions> CloneCopy::PrepareMounts() const {
  RETURN_IF_ERROR(data_mounts_.StoreLabels(number_));
  return BaseOptions{.directory = directory_ + "/base",
                     .volume = layout_.volume,
                     .mounts = data_mounts_.MountsOfCopy(number_, directory_),
                     .open_groups_max = layout_.open_groups_max};
}

Status CloneCopy::Seed(const Lineage& lineage) const {
  ASSIGN_OR_RETURN(const bool exists,
                   disk_->Exists(role_ == CopyRole::kFull ? directory_ + "/base" : directory_));
  if (!exists) return Aborted("{} has been removed", directory_);
  const CopyHost::Identity identity{layout_.volume, layout_.cluster_id, layout_.az};
  if (options_->spread.additional)
    return SeedAdditionalCopy(*disk_, directory_, identity, number_, lineage, role_);
  return SeedCopy(*disk_, directory_, identity, CopyId(2 * options_->az_index + number_ + 1),
                  lineage, role_);
}

Status CloneCopy::Remove(const Uuid& parent) const {
  const auto found = CopyHost::Peek(*disk_, directory_);
  if (found.ok() && (found->lineage.parent != parent || found->cluster_id != layout_.cluster_id ||
                     found->promised != found->lineage.fork_epoch + 1)) {
    return FailedPrecondition("{} already holds a copy of cluster {}; choose another cluster ID",
                              directory_, found->cluster_id);
  }
  ASSIGN_OR_RETURN(const bool has_superblock, CopyHost::Exists(*disk_, directory_));
  if (has_superblock) {
    RETURN_IF_ERROR(found.status());
    RETURN_IF_ERROR(disk_->Remove(directory_ + "/superblock"));
  }
  const std::string log = CopyHost::LogDirectory(directory_);
  for (const std::string& name : disk_->List(log).value_or(std::vector<std::string>()))
    RETURN_IF_ERROR(disk_->Remove(log + "/" + name));
  for (const DataMount& mount : data_mounts_.MountsOfCopy(number_, directory_)) {
    if (mount.label == kHomeMount) continue;
    RETURN_IF_ERROR(RemoveDirectoryTree(mount.directory));
    RETURN_IF_ERROR(RemoveDirectoryTree(BaseStore::ImportDirectory(mount.directory)));
  }
  return RemoveDirectoryTree(directory_);
}

}  // namespace sixfold::storage
