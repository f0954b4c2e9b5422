#include "storage/node/mounts.h"

#include <set>

namespace sixfold::storage {

namespace {

Status CheckNotAnotherClusters(Disk& disk, const std::string& mount,
                               const std::string& cluster_id) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names, disk.List(mount));
  const std::string own = "sixfold-" + cluster_id;
  std::string other;
  for (const std::string& name : names) {
    if (name == own) return OkStatus();
    if (!name.starts_with("sixfold-")) continue;
    for (const char* copy : {"copy-0", "copy-1"}) {
      // What cannot be examined may well be another cluster's.
      if (CopyHost::Exists(disk, fmt::format("{}/{}/{}", mount, name, copy)).value_or(true))
        other = name;
    }
  }
  if (other.empty()) return OkStatus();
  return FailedPrecondition(
      "mount {} holds a volume of another cluster ({}/{}); give cluster {} a mount of its own, or "
      "remove that folder",
      mount, mount, other, cluster_id);
}

Status CheckBelongsHere(const Superblock& superblock, const NodeOptions& options,
                        const std::string& folder) {
  if (superblock.cluster_id != options.cluster_id) {
    return FailedPrecondition(
        "{} holds a copy of cluster {}, not of {}; correct the mount in the YAML or move it away",
        folder, superblock.cluster_id, options.cluster_id);
  }
  if (superblock.az != options.az) {
    return FailedPrecondition("{} holds a copy of AZ {}, not of {}; correct the mounts in the YAML",
                              folder, superblock.az, options.az);
  }
  return OkStatus();
}

Status CheckMount(Disk& disk, const NodeOptions& options, const std::string& mount) {
  Status local = CheckLocalWritableFolder(mount);
  if (!local.ok() && !(options.allow_network_filesystem && IsMisconfigured(local))) return local;
  return CheckNotAnotherClusters(disk, mount, options.cluster_id);
}

std::string ClusterDirectoryOf(const std::string& folder) {
  return folder.substr(0, folder.rfind('/'));
}

/// A copy gets its superblock before any other part, so these cannot exist without one.
Status CheckHasNoData(Disk& disk, const std::string& folder) {
  for (const char* part : {"log", "base"}) {
    ASSIGN_OR_RETURN(const bool exists, disk.Exists(fmt::format("{}/{}", folder, part)));
    if (!exists) continue;
    return NotFound(
        "{}/superblock is missing, although the directory holds data. Move the directory away, "
        "and a new copy is built from the other copies",
        folder);
  }
  return OkStatus();
}

}  // namespace

std::string MountOf(const NodeOptions& options, const std::string& folder) {
  std::string longest;
  for (const std::string& mount : options.mounts) {
    if (folder.starts_with(mount + "/") && mount.size() > longest.size()) longest = mount;
  }
  return longest;
}

Status CheckDiskIsMounted(Disk& disk, const NodeOptions& options, const std::string& folder) {
  ASSIGN_OR_RETURN(const bool mounted, disk.Exists(ClusterDirectoryOf(folder)));
  if (mounted) return OkStatus();
  return Unavailable(
      "mount {0} is empty. If its disk is not mounted, mount it. If the disk was replaced, build a "
      "new copy on it with: sixfoldctl copy replace {1} {0}",
      MountOf(options, folder), options.az);
}

bool HasEmptyMount(const CopySlot& slot) {
  return slot.detached() && slot.id() == CopyId() && absl::IsUnavailable(slot.trouble);
}

Status AcceptEmptyDisk(Disk& disk, const std::string& folder) {
  return disk.MakeFolders(ClusterDirectoryOf(folder));
}

bool IsAbsentOrCorrupt(const Status& trouble) {
  return absl::IsNotFound(trouble) || absl::IsUnavailable(trouble) || absl::IsDataLoss(trouble) ||
         absl::IsOutOfRange(trouble);  // a truncated file
}

bool IsMisconfigured(const Status& status) {
  return status.code() == StatusCode::kFailedPrecondition ||
         status.code() == StatusCode::kInvalidArgument;
}

StatusOr<std::optional<Superblock>> FindCopy(Disk& disk, const NodeOptions& options,
                                             const std::string& folder) {
  for (const std::string& mount : options.mounts) {
    if (folder.starts_with(mount + "/")) RETURN_IF_ERROR(CheckMount(disk, options, mount));
  }
  ASSIGN_OR_RETURN(const bool exists, CopyHost::Exists(disk, folder));
  if (!exists) {
    RETURN_IF_ERROR(CheckHasNoData(disk, folder));
    return std::optional<Superblock>();
  }
  ASSIGN_OR_RETURN(Superblock superblock, CopyHost::Peek(disk, folder));
  RETURN_IF_ERROR(CheckBelongsHere(superblock, options, folder));
  return std::optional<Superblock>(std::move(superblock));
}

std::string SubstituteFolder(const NodeOptions& options, size_t number) {
  return fmt::format("{}-in-place-of-{}", options.copy_folders[1 - number], number);
}

/// A substitute that was admitted to the membership took the place of whoever lies in the copy's
/// own folder. One that was still being built when that came back is of no use.
std::string FolderOfCopy(Disk& disk, const NodeOptions& options, size_t number) {
  std::string own = options.copy_folders[number];
  const std::string other = SubstituteFolder(options, number);
  const auto substitute = CopyHost::Peek(disk, other);
  if (!substitute.ok()) return own;
  const auto original = CopyHost::Peek(disk, own);
  const bool replaced = substitute->standing == CopyStanding::kMember;
  return replaced || !original.ok() ? other : own;
}

StatusOr<FoundMounts> CheckMounts(Disk& disk, const NodeOptions& options) {
  FoundMounts found;
  found.volume = options.volume;
  std::string where;
  size_t usable = 0;
  for (size_t n = 0; n < options.copy_folders.size(); ++n) {
    FoundCopy& copy = found.copies.emplace_back();
    const std::string folder = FolderOfCopy(disk, options, n);
    const auto superblock = FindCopy(disk, options, folder);
    if (IsMisconfigured(superblock.status())) return superblock.status();
    copy.trouble = superblock.status();
    if (superblock.ok() && !superblock->has_value() && !options.create)
      copy.trouble = CheckDiskIsMounted(disk, options, folder);
    usable += copy.trouble.ok() || IsAbsentOrCorrupt(copy.trouble);
    if (!superblock.ok() || !superblock->has_value()) continue;
    copy.id = (*superblock)->copy;
    const Uuid& volume = (*superblock)->volume;
    if (!found.volume.IsNil() && volume != found.volume) {
      return FailedPrecondition(
          "{} holds volume {}, but {} is expected{}; move the wrong one away, it is rebuilt from "
          "peers",
          folder, volume.ToString(), found.volume.ToString(),
          where.empty() ? "" : " as in " + where);
    }
    found.volume = volume;
    where = folder;
  }
  for (const FoundCopy& copy : found.copies) {
    if (!copy.trouble.ok() && (options.create || usable == 0)) return copy.trouble;
  }
  if (found.volume.IsNil() && options.create) return InvalidArgument("--create needs --volume-id");
  return found;
}

}  // namespace sixfold::storage
