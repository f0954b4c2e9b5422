#include "core/control/fleet/lifecycle/cluster_directories.h"

#include <algorithm>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <future>

#include "core/base/disk/directory_lock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/private_files.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/cluster/topology/data_dir_identity.h"
#include "core/cluster/topology/instance_status.h"
#include "core/control/store/state/control_state.h"
#include "core/control/store/state/mount_files.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

/// Returns the cluster's directories on this host's mounts, for the nodes that `other` has too.
std::vector<std::filesystem::path> DirectoriesOfCommonNodes(const ClusterConfig& cluster,
                                                            const ClusterConfig& other) {
  std::vector<std::filesystem::path> directories;
  for (const StorageNodeConfig& node : cluster.StorageNodes()) {
    if (!cluster.IsLocal(node) || !other.FindStorageNode(node.name)) continue;
    for (const std::string& mount : node.mounts)
      directories.emplace_back(mount + "/sixfold-" + cluster.storage_id());
  }
  return directories;
}

std::vector<std::filesystem::path> NodeDirectoriesOf(const ClusterConfig& cluster) {
  return DirectoriesOfCommonNodes(cluster, cluster);
}

/// Creates a directory, and makes its entry and those of `levels` - 1 ancestors durable.
Status CreateDurably(std::filesystem::path directory, int levels) {
  RETURN_IF_ERROR(CreatePrivateDirectories(directory));
  for (; levels > 0; --levels) {
    directory = directory.parent_path();
    RETURN_IF_ERROR(SyncDirectory(directory));
  }
  return OkStatus();
}

/// Returns the path without symbolic links, and with a final slash.
std::string ResolvedDirectory(const std::filesystem::path& directory) {
  std::error_code error;
  const std::filesystem::path resolved = std::filesystem::weakly_canonical(directory, error);
  return (error ? directory : resolved) / "";
}

/// The configuration in a duplicate of a data directory may still name the mounts of the original.
Status CheckCopiesAreOwn(const ClusterConfig& cluster) {
  for (const std::filesystem::path& directory : NodeDirectoriesOf(cluster)) {
    std::error_code error;
    for (std::filesystem::directory_iterator copy(directory, error), end; !error && copy != end;
         copy.increment(error)) {
      const std::string owner = FindOtherOwner(copy->path(), cluster.data_dir);
      if (owner.empty()) continue;
      return FailedPrecondition(
          "{} belongs to the cluster in {}, so it is not removed. Correct the mounts in the output "
          "of `sixfoldctl --cluster {} config export`, and apply that",
          copy->path().string(), owner, cluster.id);
    }
  }
  return OkStatus();
}

Status CheckDirectoriesAreUnused(const ClusterConfig& cluster) {
  std::vector<std::filesystem::path> directories = NodeDirectoriesOf(cluster);
  directories.emplace_back(cluster.data_dir);
  for (const std::filesystem::path& directory : directories) {
    ASSIGN_OR_RETURN(const bool exists, PathExists(directory));
    if (exists)
      return AlreadyExists(
          "cannot create cluster {0}: {1} already exists. If it holds the data of a lost cluster, "
          "start that with `sixfoldctl cluster adopt {0}`. Otherwise choose another ID, or move "
          "the directory away",
          cluster.id, directory.string());
  }
  return OkStatus();
}

}  // namespace

std::string RuntimeDataDir(const ClusterConfig& owner, const std::string& id) {
  return owner.data_dir + RuntimeClusterSuffix(id);
}

std::string RuntimeConfigFile(const ClusterConfig& owner, const std::string& id) {
  return RuntimeDataDir(owner, id) + "/sixfold.yaml";
}

StatusOr<Config> ReadRuntimeConfig(const ClusterConfig& owner, const std::string& id,
                                   MissingPassword missing) {
  const std::string path = RuntimeConfigFile(owner, id);
  auto config = LoadConfig(path, missing);
  if (absl::IsNotFound(config.status()) && PathExists(path).value_or(true))
    return FailedPrecondition("{}", MessageOf(config.status()));
  RETURN_IF_ERROR(config.status());
  const ClusterConfig& cluster = config->clusters.front();
  std::error_code error;
  if (config->clusters.size() != 1 || cluster.storage_id() != id ||
      !std::filesystem::equivalent(cluster.data_dir, RuntimeDataDir(owner, id), error))
    return FailedPrecondition(
        "{0} does not describe cluster {1} in {2}. If the directory was copied or moved, correct "
        "the mounts and the backup location in that file, and run `sixfoldctl apply {0} --force`",
        path, id, RuntimeDataDir(owner, id));
  return config;
}

StatusOr<Config> LoadRuntimeConfig(const ClusterConfig& owner, const std::string& id,
                                   MissingPassword missing) {
  ASSIGN_OR_RETURN(Config config, ReadRuntimeConfig(owner, id, missing));
  RETURN_IF_ERROR(config.clusters.front().SelectHost(owner.this_host));
  return config;
}

Status CheckNewDirectories(const ClusterConfig& source, const ClusterConfig& created) {
  RETURN_IF_ERROR(CheckDirectoriesAreUnused(created));
  for (const std::filesystem::path& directory : DirectoriesOfCommonNodes(source, created)) {
    ASSIGN_OR_RETURN(const bool exists, PathExists(directory));
    if (exists) continue;
    return FailedPrecondition(
        "mount {} of cluster {} is empty, so a new cluster cannot use it. If its disk is not "
        "mounted, mount it. If `sixfoldctl disk add` is adding it, try again. If the disk was "
        "replaced, create the empty directory {}",
        directory.parent_path().string(), source.id, directory.string());
  }
  return OkStatus();
}

std::vector<std::string> DirectoriesOnEmptyMounts(const ClusterConfig& owner,
                                                  const ClusterConfig& cluster) {
  std::vector<std::string> directories;
  for (const std::filesystem::path& directory : DirectoriesOfCommonNodes(owner, cluster)) {
    if (!PathExists(directory).value_or(false))
      directories.push_back(cluster.data_dir == owner.data_dir
                                ? directory.string() + "/*"
                                : directory.parent_path().string() +
                                      RuntimeClusterSuffix(cluster.storage_id()));
  }
  return directories;
}

bool HoldsOtherVolume(const ClusterConfig& owner, const std::string& id,
                      const std::string& volume) {
  std::string found;
  std::ifstream(RuntimeDataDir(owner, id) + "/volume") >> found;
  return !found.empty() && found != volume;
}

Status CreateRuntimeDataDir(const ClusterConfig& owner, const ClusterConfig& cluster,
                            const std::string& volume, const std::string& text) {
  RETURN_IF_ERROR(CreateDurably(cluster.data_dir, 2));
  RETURN_IF_ERROR(ReplaceFile(cluster.data_dir + "/volume", volume + "\n"));
  RETURN_IF_ERROR(CheckDataDir(cluster));
  return ReplaceFile(RuntimeConfigFile(owner, cluster.storage_id()), text);
}

Status CreateCopyDirectories(const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckMounts(cluster));
  for (const auto& directory : NodeDirectoriesOf(cluster))
    RETURN_IF_ERROR(CreateDurably(directory, 3));
  return OkStatus();
}

Status RemoveCopyDirectories(const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckCopiesAreOwn(cluster));
  std::vector<std::future<Status>> removals;  // A slow disk must not delay the others.
  for (const std::filesystem::path& directory : NodeDirectoriesOf(cluster))
    removals.push_back(std::async(std::launch::async, RemoveClusterFromMount, cluster,
                                  directory.parent_path().string()));
  Status first_error;
  for (auto& removal : removals) first_error.Update(removal.get());
  return first_error;
}

Status CheckBackupOutlivesCluster(const ClusterConfig& cluster) {
  if (!cluster.backup.url.starts_with("file://")) return OkStatus();
  const std::string location = ResolvedDirectory(cluster.backup.url.substr(std::strlen("file://")));
  std::vector<std::filesystem::path> removed = NodeDirectoriesOf(cluster);
  if (topology::DeploymentDataDir(cluster) != cluster.data_dir)
    removed.emplace_back(cluster.data_dir);
  for (const std::filesystem::path& directory : removed) {
    if (!location.starts_with(ResolvedDirectory(directory))) continue;
    return FailedPrecondition(
        "a final snapshot would be deleted with cluster {0}, because its backup location is in "
        "{1}. Set backup.url to another location in the output of `sixfoldctl --cluster {0} config "
        "export`, and apply that",
        cluster.id, directory.string());
  }
  return OkStatus();
}

Status CheckDataDirHasNoSnapshots(const ClusterConfig& owner, const std::string& id) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(RuntimeDataDir(owner, id), error), end;
       !error && entry != end; entry.increment(error)) {
    const std::filesystem::path& path = entry->path();
    if (path.filename() == "volumes") entry.disable_recursion_pending();  // It is large.
    if (entry.depth() == 0 || path.parent_path().filename() != "snapshots") continue;
    return FailedPrecondition(
        "deleting cluster {0} would also delete snapshot {1}, which is stored in {2}. Keep it with "
        "`sixfoldctl snapshot copy {1} {1} --from {2}` if you need it, and then run `sixfoldctl "
        "snapshot delete {1} --from {2}`",
        id, path.filename().string(), path.parent_path().parent_path().string());
  }
  return OkStatus();
}

Status RemoveRuntimeDataDir(const ClusterConfig& owner, const std::string& id) {
  return RemoveDurably(RuntimeDataDir(owner, id));
}

StatusOr<bool> KillLeftoverProcesses(const ClusterConfig& cluster) {
  ASSIGN_OR_RETURN(const bool has_state, PathExists(cluster.ControlDir() + "/data.mdb"));
  if (!has_state) return true;
  ASSIGN_OR_RETURN(const auto state, ControlState::Open(cluster.ControlDir()));
  ASSIGN_OR_RETURN(const auto processes, state->Processes());
  return KillLeftoverProcesses(cluster, processes);
}

StatusOr<bool> KillLeftoverProcesses(const ClusterConfig& cluster,
                                     const RecordedProcesses& processes) {
  bool all_ended = true;
  for (const auto& [name, process] : processes) {
    if (!topology::ProcessAlive(process.pid, process.start_time)) continue;
    ::kill(static_cast<pid_t>(process.pid), SIGKILL);
    all_ended = false;
  }
  if (!all_ended) return false;
  for (const StorageNodeConfig& node : cluster.StorageNodes())
    if (cluster.IsLocal(node))
      RETURN_IF_ERROR(
          SharedMemoryDirectories(cluster.storage_id(), cluster.data_dir, node.name).Remove());
  return true;
}

Status EmptyCopyDirectories(const ClusterConfig& cluster) {
  RETURN_IF_ERROR(CheckCopiesAreOwn(cluster));
  for (const std::filesystem::path& directory : NodeDirectoriesOf(cluster)) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error))
      RETURN_IF_ERROR(RemoveDurably(entry->path()));
    if (error == std::errc::no_such_file_or_directory) continue;
    if (error) return ErrnoStatus(error.value(), "list " + directory.string());
    RETURN_IF_ERROR(ReplaceFile(
        directory / "deleted",
        "Keep this directory. It shows the other clusters that this disk is mounted.\n"));
  }
  return OkStatus();
}

ClusterConfig LoadAppliedCluster(const ClusterConfig& in_file) {
  const Config applied =
      LoadConfig(in_file.AppliedConfigFile(), MissingPassword::kIgnore).value_or(Config());
  const auto found =
      std::ranges::find(applied.clusters, in_file.data_dir, &ClusterConfig::data_dir);
  return found == applied.clusters.end() ? in_file : *found;
}

StatusOr<ClusterConfig> FindClusterOnDisk(const ClusterConfig& in_file, const std::string& id) {
  if (ClusterConfig first = LoadAppliedCluster(in_file); first.id == id) return first;
  const auto direct = ReadRuntimeConfig(in_file, id, MissingPassword::kIgnore);
  if (direct.ok() && direct->clusters.front().id == id) return direct->clusters.front();
  std::error_code error;
  for (std::filesystem::directory_iterator entry(RuntimeDataDir(in_file, ""), error), end;
       !error && entry != end; entry.increment(error)) {
    const auto file =
        ReadRuntimeConfig(in_file, entry->path().filename(), MissingPassword::kIgnore);
    if (file.ok() && file->clusters.front().id == id) return file->clusters.front();
  }
  return direct.ok() ? NotFound("cluster {} has been renamed", id) : direct.status();
}

}  // namespace sixfold::control
