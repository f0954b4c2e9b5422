// Names, creates and removes the directories of a run-time cluster on this host. The "owner" is the
// deployment's first cluster, and `id` is a storage ID unless noted otherwise.
//
//   <data_dir of the owner>/clusters/<id>/              data_dir, with sixfold.yaml and volume
//   <mount of the owner>/clusters/<id>/sixfold-<id>/    the copies on that mount
//
// Invariants
// 1. No directory of a run-time cluster is inside one of another run-time cluster.
// 2. The configuration file is written before any directory on a mount, and removed after them.
// 3. A file that names another data_dir came with a copied or moved directory. It is never used,
//    because its paths lead to the data of the original.
// 4. The file `volume` has the volume's UUID, and is written first. A directory with another UUID
//    belongs to a cluster whose record was lost, and is neither used nor removed.
//
// The functions block on the disk.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/process_table.h"

namespace sixfold::control {

std::string RuntimeDataDir(const ClusterConfig& owner, const std::string& id);
std::string RuntimeConfigFile(const ClusterConfig& owner, const std::string& id);
/// Returns the file with the spec of any cluster that is not running.
inline std::string StoppedConfigFile(const ClusterConfig& owner, const std::string& id) {
  return id == owner.storage_id() ? owner.AppliedConfigFile() : RuntimeConfigFile(owner, id);
}

/// Reads the configuration file of a run-time cluster. Its only cluster has the owner's host
/// selected. Returns NotFound if there is no file, and FailedPrecondition by invariant 3.
StatusOr<Config> LoadRuntimeConfig(const ClusterConfig& owner, const std::string& id,
                                   MissingPassword missing = MissingPassword::kIgnore);
/// Like LoadRuntimeConfig(), but selects no host.
StatusOr<Config> ReadRuntimeConfig(const ClusterConfig& owner, const std::string& id,
                                   MissingPassword missing);

/// Returns AlreadyExists if data_dir or a directory for copies of the cluster `created` exists.
/// Returns FailedPrecondition if a mount that it inherits from `source` lacks the source's
/// directory. That disk may not be mounted, and mounting it would hide the new cluster's files.
Status CheckNewDirectories(const ClusterConfig& source, const ClusterConfig& created);
/// Returns the directories of a run-time cluster that may be on disks that are not mounted.
std::vector<std::string> DirectoriesOnEmptyMounts(const ClusterConfig& owner,
                                                  const ClusterConfig& cluster);
/// Returns true if the data_dir for this ID belongs to a volume other than `volume`.
bool HoldsOtherVolume(const ClusterConfig& owner, const std::string& id, const std::string& volume);
/// Creates data_dir durably, with `text` as the configuration file.
Status CreateRuntimeDataDir(const ClusterConfig& owner, const ClusterConfig& cluster,
                            const std::string& volume, const std::string& text);
/// Creates the directories <mount>/sixfold-<id> durably.
Status CreateCopyDirectories(const ClusterConfig& cluster);
/// Removes the directories <mount>/sixfold-<id>, and the cluster's own mounts if that empties them.
/// Removes nothing and returns FailedPrecondition if one holds a copy of another data directory.
Status RemoveCopyDirectories(const ClusterConfig& cluster);
Status RemoveRuntimeDataDir(const ClusterConfig& owner, const std::string& id);

/// Kills the processes that an earlier sixfoldd started for a cluster that is not open now. Returns
/// true, and removes their shared memory, once none is left.
StatusOr<bool> KillLeftoverProcesses(const ClusterConfig& cluster);
StatusOr<bool> KillLeftoverProcesses(const ClusterConfig& cluster,
                                     const RecordedProcesses& processes);

/// Returns FailedPrecondition if removing the cluster would also remove its backup location.
Status CheckBackupOutlivesCluster(const ClusterConfig& cluster);
/// Returns FailedPrecondition if a backup location in the cluster's data directory has a snapshot.
Status CheckDataDirHasNoSnapshots(const ClusterConfig& owner, const std::string& id);

/// Works like RemoveCopyDirectories() for the first cluster, whose directories mark the disks.
Status EmptyCopyDirectories(const ClusterConfig& cluster);

/// Returns a cluster as sixfoldd has last run it, or `in_file` if the caller cannot read that.
ClusterConfig LoadAppliedCluster(const ClusterConfig& in_file);
/// Returns the cluster in the deployment of `in_file` whose current ID is `id`, or NotFound.
StatusOr<ClusterConfig> FindClusterOnDisk(const ClusterConfig& in_file, const std::string& id);

}  // namespace sixfold::control
