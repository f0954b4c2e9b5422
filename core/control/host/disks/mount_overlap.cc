#include "core/control/host/disks/mount_overlap.h"

#include <algorithm>
#include <filesystem>

#include "core/aws/encryption/cluster_layout.h"
#include "core/base/disk/file_system.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

using DirectoryPath = std::filesystem::path;

bool IsSameDirectory(const DirectoryPath& a, const DirectoryPath& b) {
  std::error_code error;
  return std::filesystem::equivalent(a, b, error);
}

bool HasEntry(const DirectoryPath& directory, const std::string& name) {
  return PathExists(directory / name).value_or(false);
}

/// Returns the directories that `cluster` manages, including those of its run-time clusters.
std::vector<DirectoryPath> ManagedDirectoriesOf(const ClusterConfig& cluster) {
  std::vector<DirectoryPath> directories = {cluster.ControlDir(), cluster.RunDir(),
                                            cluster.TmpDir(), cluster.data_dir + "/clusters"};
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    if (!cluster.IsLocal(node)) continue;
    for (const std::string& mount : node.mounts) {
      directories.emplace_back(mount + "/sixfold-" + cluster.storage_id());
      directories.emplace_back(mount + "/clusters");
    }
  }
  return directories;
}

/// Recognizes the copies of any cluster, and the data_dir of any run-time cluster, by their files.
bool HoldsClusterFiles(const DirectoryPath& directory) {
  if (HasEntry(directory, "sixfold.yaml") && HasEntry(directory, "volume")) return true;
  return directory.filename().string().starts_with("sixfold-") &&
         (HasEntry(directory, "label") || HasEntry(directory, "copy-0") ||
          HasEntry(directory, "copy-1"));
}

std::string NameOfMountOwner(const ClusterConfig& cluster, const std::string& name) {
  return (cluster.FindAz(name) != nullptr ? "AZ " : "storage node ") + name;
}

Status CheckIsNoOtherMount(const ClusterConfig& cluster, const StorageNodeConfig& wanted,
                           const std::string& path) {
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    if (!cluster.IsLocal(node)) continue;
    const bool own = node.name == wanted.name;
    for (const std::string& mount : own ? wanted.mounts : node.mounts) {
      if ((own && mount == path) || !IsSameDirectory(mount, path)) continue;
      return FailedPrecondition(
          "{}: {} is the same directory as mount {} of {}; choose a directory that is not "
          "already used as a mount",
          NameOfMountOwner(cluster, wanted.name), path, mount,
          NameOfMountOwner(cluster, node.name));
    }
  }
  return OkStatus();
}

Status CheckMountDoesNotOverlap(const ClusterConfig& cluster, const StorageNodeConfig& wanted,
                                const std::string& path) {
  RETURN_IF_ERROR(CheckIsNoOtherMount(cluster, wanted, path));
  std::error_code error;
  DirectoryPath ancestor = std::filesystem::canonical(path, error);
  if (error) return ErrnoStatus(error.value(), "resolve " + path);
  const std::vector<DirectoryPath> managed = ManagedDirectoriesOf(cluster);
  const auto is_ancestor = [&](const DirectoryPath& each) {
    return IsSameDirectory(each, ancestor);
  };
  for (; ancestor.has_relative_path(); ancestor = ancestor.parent_path()) {
    if (!HoldsClusterFiles(ancestor) && std::ranges::none_of(managed, is_ancestor)) continue;
    return FailedPrecondition(
        "{}: {} cannot be a mount, because Sixfold manages the contents of {} and may delete "
        "them; choose a directory outside it",
        NameOfMountOwner(cluster, wanted.name), path, ancestor.string());
  }
  return OkStatus();
}

}  // namespace

Status CheckAddedMounts(const ClusterConfig& running, const ClusterConfig& wanted) {
  for (const StorageNodeConfig& node : wanted.StorageNodes()) {
    const std::optional<StorageNodeConfig> before = running.FindStorageNode(node.name);
    const std::string owner = NameOfMountOwner(wanted, node.name);
    for (const std::string& path : node.mounts) {
      if (!wanted.IsLocal(node) || (before && std::ranges::contains(before->mounts, path)))
        continue;
      std::error_code error;
      if (!std::filesystem::is_directory(path, error))
        return FailedPrecondition("{}: {} is not a directory; mount the disk there first", owner,
                                  path);
      RETURN_IF_ERROR(CheckMountDoesNotOverlap(wanted, node, path));
      const std::string copies = encryption::CopiesDirectory(path, wanted);
      if (!before && !std::filesystem::is_empty(copies, error) && !error)
        return FailedPrecondition(
            "{}: {} holds the files of another node; remove that directory, or choose another "
            "mount",
            owner, copies);
      RETURN_IF_ERROR(CheckNodeMounts(wanted, {.az = node.az, .mounts = {path}}));
    }
  }
  return OkStatus();
}

}  // namespace sixfold::control
