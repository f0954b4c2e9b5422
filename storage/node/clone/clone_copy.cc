#include "storage/node/clone/clone_copy.h"

#include <algorithm>

#include "storage/node/disk/copy_seed.h"
#include "storage/node/disk/disk_space_monitor.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kCloneStartBytes = 16 << 20;  // Its reserve, first log segments and checkpoints.

Status CheckCloneMounts(const NodeOptions& options, const topology::ForkTarget& target) {
  const auto is_absolute = [](const std::string& mount) { return mount.starts_with('/'); };
  if (target.mounts.empty() || target.mounts.size() != target.parent_mounts.size() ||
      !std::ranges::all_of(target.mounts, is_absolute) ||
      target.parent_mounts.front() != options.mounts.front())
    return InvalidArgument("the clone needs a mount for each mount of {}", options.az);
  return OkStatus();
}

}  // namespace

StatusOr<CloneCopy> CloneCopy::Of(Disk& disk, const NodeOptions& options, const CopySlot& parent,
                                  const topology::ForkTarget& target) {
  RETURN_IF_ERROR(CheckCloneMounts(options, target));
  CloneCopy clone(disk, options);
  clone.number_ = parent.number;
  clone.cluster_id_ = target.cluster_id;
  clone.parent_directory_ = parent.directory;
  clone.cluster_directory_ = fmt::format(
      "{}/sixfold-{}", target.mounts[parent.number % target.mounts.size()], target.cluster_id);
  clone.directory_ = fmt::format("{}/copy-{}", clone.cluster_directory_, parent.number);
  DataMounts& mounts = clone.data_mounts_.emplace(AzLayout{target.cluster_id, options.az, target.mounts});
  mounts.InheritLabels(DataMounts({options.cluster_id, options.az, target.parent_mounts}));
  clone.base_ = {.directory = clone.directory_ + "/base",
                 .volume = target.volume,
                 .mounts = mounts.MountsOfCopy(parent.number, clone.directory_),
                 .open_groups_max = options.open_groups_max};
  if (clone.directory_ == options.copy_directories[parent.number])
    return InvalidArgument("a clone needs directories of its own");
  return clone;
}

Status CloneCopy::CheckMount() const {
  ASSIGN_OR_RETURN(const bool exists, disk_->Exists(cluster_directory_));
  if (!exists) return NotFound("{} does not exist", cluster_directory_);
  ASSIGN_OR_RETURN(const DiskSpace space, disk_->Space(parent_directory_));
  const uint64_t needed = options_->copies_on_file_system[number_] *
                          (SpaceLeftToOwner(options_->log.segment_bytes) + kCloneStartBytes);
  if (space.available_bytes >= needed) return OkStatus();
  return ResourceExhausted(
      "the disk of {} has {} MiB free, but a clone needs {} MiB; free some space or enlarge the "
      "disk",
      parent_directory_, space.available_bytes >> 20, needed >> 20);
}

Status CloneCopy::CreateDirectories() const {
  RETURN_IF_ERROR(CheckMount());
  RETURN_IF_ERROR(data_mounts_->StoreLabels(number_));
  return disk_->MakeDirectories(directory_);
}

Status CloneCopy::Seed(const Lineage& lineage) const {
  ASSIGN_OR_RETURN(const bool exists, disk_->Exists(base_.directory));
  if (!exists) return Aborted("{} has been removed", base_.directory);
  return SeedCopy(*disk_, directory_, {base_.volume, cluster_id_, options_->az},
                  CopyId(2 * options_->az_index + number_ + 1), lineage);
}

Status CloneCopy::Remove(const Uuid& parent) const {
  const auto found = CopyHost::Peek(*disk_, directory_);
  if (found.ok() && (found->lineage.parent != parent || found->cluster_id != cluster_id_ ||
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
  for (const DataMount& mount : base_.mounts) {
    RETURN_IF_ERROR(RemoveDirectoryTree(mount.directory));
    RETURN_IF_ERROR(RemoveDirectoryTree(BaseStore::ImportDirectory(mount.directory)));
  }
  return RemoveDirectoryTree(directory_);
}

}  // namespace sixfold::storage
