#include "storage/node/state/mounts.h"

#include <algorithm>
#include <set>

#include "core/base/disk/fscrypt.h"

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
      // A directory that cannot be examined is assumed to belong to another cluster.
      if (CopyHost::Exists(disk, fmt::format("{}/{}/{}", mount, name, copy)).value_or(true))
        other = name;
    }
  }
  if (other.empty()) return OkStatus();
  return FailedPrecondition(
      "mount {} holds a volume of another cluster ({}/{}); give cluster {} a mount of its own, or "
      "remove that directory",
      mount, mount, other, cluster_id);
}

Status CheckBelongsHere(const Superblock& superblock, const NodeOptions& options,
                        const std::string& directory) {
  if (superblock.cluster_id != options.cluster_id) {
    return FailedPrecondition(
        "{} holds a copy of cluster {}, not of {}; correct the mount in the configuration file, or "
        "move the directory away",
        directory, superblock.cluster_id, options.cluster_id);
  }
  if (superblock.az != options.az) {
    return FailedPrecondition(
        "{} holds a copy of AZ {}, not of {}; correct the mounts in the configuration file",
        directory, superblock.az, options.az);
  }
  return OkStatus();
}

std::string ClusterDirectoryOf(const std::string& directory) {
  return directory.substr(0, directory.rfind('/'));
}

/// Returns NotFound if the directory has a log or a base store. A copy gets its superblock first,
/// so these cannot exist unless the superblock was lost.
Status CheckHasNoData(Disk& disk, const std::string& directory) {
  for (const char* part : {"log", "base"}) {
    ASSIGN_OR_RETURN(const bool exists, disk.Exists(fmt::format("{}/{}", directory, part)));
    if (!exists) continue;
    return NotFound(
        "{}/superblock is missing, although the directory holds data. Move the directory away, "
        "and a new copy is built from the other copies",
        directory);
  }
  return OkStatus();
}

/// Fails if the mount of the missing copy `directory` holds the AZ's other copy, which is missing
/// too. New copies would replace the two intact ones in the membership.
Status CheckMountsAreNotSwapped(Disk& disk, const NodeOptions& options,
                                const std::string& directory) {
  for (const std::string& other : options.copy_directories) {
    const std::string misplaced =
        ClusterDirectoryOf(directory) + other.substr(ClusterDirectoryOf(other).size());
    if (std::ranges::contains(options.copy_directories, misplaced) ||
        !CopyHost::Exists(disk, misplaced).value_or(false) ||
        CopyHost::Exists(disk, other).value_or(true))
      continue;
    return FailedPrecondition(
        "{} belongs on mount {}, so the disks of AZ {} seem to be swapped. Mount each disk at its "
        "own path, or move that directory away",
        misplaced, MountOf(options, other), options.az);
  }
  return OkStatus();
}

}  // namespace

Status CheckMount(Disk& disk, const NodeOptions& options, const std::string& mount) {
  Status local = CheckLocalWritableDirectory(mount);
  if (!local.ok() && !(options.allow_network_filesystem && IsMisconfigured(local))) return local;
  return CheckNotAnotherClusters(disk, mount, options.cluster_id);
}

std::string MountOf(const NodeOptions& options, const std::string& directory) {
  std::string longest;
  for (const std::string& mount : options.mounts) {
    if (directory.starts_with(mount + "/") && mount.size() > longest.size()) longest = mount;
  }
  return longest;
}

Status CheckDiskIsMounted(Disk& disk, const NodeOptions& options, const std::string& directory) {
  ASSIGN_OR_RETURN(const bool mounted, disk.Exists(ClusterDirectoryOf(directory)));
  if (mounted) return OkStatus();
  if (options.spread.additional) {
    return Unavailable(
        "mount {0} is empty. If its disk is not mounted, mount it. If the disk is lost, run "
        "`sixfoldctl node remove {1} --lost` and add the node again",
        MountOf(options, directory), options.az);
  }
  return Unavailable(
      "mount {0} is empty. If its disk is not mounted, mount it. If the disk was replaced, build a "
      "new copy on it with: sixfoldctl copy replace {1} {0}",
      MountOf(options, directory), options.az);
}

bool HasEmptyMount(const CopySlot& slot) {
  return slot.detached() && slot.id() == CopyId() && absl::IsUnavailable(slot.failure);
}

Status ProtectClusterDirectory(const NodeOptions& options, const std::string& directory) {
  return fscrypt::CreateProtected(ClusterDirectoryOf(directory), options.data_key_id);
}

bool IsCopyLocked(const NodeOptions& options, const std::string& directory) {
  return !options.data_key_id.empty() && fscrypt::IsLocked(ClusterDirectoryOf(directory));
}

Status AcceptEmptyDisk(Disk& disk, const std::string& directory) {
  return disk.MakeDirectories(ClusterDirectoryOf(directory));
}

bool IsAbsentOrCorrupt(const Status& failure) {
  return absl::IsNotFound(failure) || absl::IsUnavailable(failure) || absl::IsDataLoss(failure) ||
         absl::IsOutOfRange(failure);  // The file is truncated.
}

bool IsMisconfigured(const Status& status) {
  return status.code() == StatusCode::kFailedPrecondition ||
         status.code() == StatusCode::kInvalidArgument;
}

StatusOr<std::optional<Superblock>> FindCopy(Disk& disk, const NodeOptions& options,
                                             const std::string& directory) {
  for (const std::string& mount : options.mounts) {
    if (directory.starts_with(mount + "/")) RETURN_IF_ERROR(CheckMount(disk, options, mount));
  }
  // A locked directory looks like one without a copy.
  RETURN_IF_ERROR(fscrypt::ProtectIfExists(ClusterDirectoryOf(directory), options.data_key_id));
  if (disk.Exists(ClusterDirectoryOf(directory) + "/label").value_or(false)) {
    return FailedPrecondition(
        "mount {} holds only protection groups, so it cannot be one of the first two mounts of AZ "
        "{}; restore the order of the mounts in the configuration file",
        MountOf(options, directory), options.az);
  }
  ASSIGN_OR_RETURN(const bool exists, CopyHost::Exists(disk, directory));
  if (!exists) {
    RETURN_IF_ERROR(CheckHasNoData(disk, directory));
    RETURN_IF_ERROR(CheckMountsAreNotSwapped(disk, options, directory));
    return std::optional<Superblock>();
  }
  ASSIGN_OR_RETURN(Superblock superblock, CopyHost::Peek(disk, directory));
  RETURN_IF_ERROR(CheckBelongsHere(superblock, options, directory));
  return std::optional<Superblock>(std::move(superblock));
}

std::string SubstituteDirectory(const NodeOptions& options, size_t number) {
  return fmt::format("{}-in-place-of-{}", options.copy_directories[1 - number], number);
}

/// A substitute that has been admitted to the membership supersedes the copy in the configured
/// directory. A substitute that was still being built when the original came back is ignored.
std::string DirectoryOfCopy(Disk& disk, const NodeOptions& options, size_t number) {
  std::string own = options.copy_directories[number];
  const std::string other = SubstituteDirectory(options, number);
  const auto substitute = CopyHost::Peek(disk, other);
  if (!substitute.ok()) return own;
  const auto original = CopyHost::Peek(disk, own);
  const bool replaced = substitute->membership_state == MembershipState::kMember;
  return replaced || !original.ok() ? other : own;
}

StatusOr<FoundMounts> CheckMounts(Disk& disk, const NodeOptions& options) {
  FoundMounts found;
  found.volume = options.volume;
  std::string where;
  size_t usable = 0;
  for (size_t n = 0; n < options.copy_directories.size(); ++n) {
    FoundCopy& copy = found.copies.emplace_back();
    const std::string directory = DirectoryOfCopy(disk, options, n);
    const auto superblock = FindCopy(disk, options, directory);
    if (IsMisconfigured(superblock.status())) return superblock.status();
    copy.failure = superblock.status();
    if (superblock.ok() && !superblock->has_value() && !options.create)
      copy.failure = CheckDiskIsMounted(disk, options, directory);
    usable += copy.failure.ok() || IsAbsentOrCorrupt(copy.failure);
    if (!superblock.ok() || !superblock->has_value()) continue;
    copy.id = (*superblock)->copy;
    const Uuid& volume = (*superblock)->volume;
    if (!found.volume.IsNil() && volume != found.volume) {
      return FailedPrecondition(
          "{} holds volume {}, but {} is expected{}; move the wrong directory away, and its copy "
          "is "
          "rebuilt from the other copies",
          directory, volume.ToString(), found.volume.ToString(),
          where.empty() ? "" : " as in " + where);
    }
    found.volume = volume;
    where = directory;
  }
  for (const FoundCopy& copy : found.copies) {
    if (!copy.failure.ok() && (options.create || usable == 0)) return copy.failure;
  }
  if (found.volume.IsNil() && options.create && !options.spread.additional)
    return InvalidArgument("--create requires --volume-id");
  return found;
}

}  // namespace sixfold::storage
