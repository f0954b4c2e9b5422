// The checks that sixfoldd runs before it starts any process or modifies any data. Directories must
// be writable, and the mounts for copies must be on local file systems and must not contain another
// cluster's volume. Each error names the problem and a remedy.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Creates data_dir and its subdirectories if they are missing. Returns FailedPrecondition if one
/// cannot be created or is not writable.
Status CheckDataDir(const ClusterConfig& config);
/// Creates the mount directories of this host's AZs if they are missing. Returns FailedPrecondition
/// if one is not writable, is on a network file system without `allow_network_filesystem`, or
/// contains another cluster's volume. After the first start, a mount that is not writable is only
/// logged, so that a missing disk takes out nothing but its copy.
Status CheckMounts(const ClusterConfig& config);
/// Returns FailedPrecondition if `mount` is on a network file system or contains another cluster's
/// volume. Changes nothing.
Status CheckMountIsSuitable(const ClusterConfig& config, const std::string& az,
                            const std::string& mount);
/// Applies the checks of CheckMounts() to an additional storage node of this host.
Status CheckNodeMounts(const ClusterConfig& config, const StorageNodeConfig& node);

/// Returns FailedPrecondition if the data is in a newer format than this release can read.
///
/// The file `format` in data_dir has one line with the format number (kDataFormat) and the first
/// release that wrote that format here. The packages also read it before a downgrade.
Status CheckDataFormat(const ClusterConfig& config);
/// Raises the number in the file `format` to the format that a cluster writes at feature level
/// `level`, or to kDataFormat if the file is missing. Call it before writing any data, and before
/// raising the level.
Status RecordDataFormat(const ClusterConfig& config, uint32_t level);

/// Returns true if `type`, as /proc/self/mountinfo shows it, is a network or FUSE file system.
bool IsNetworkFilesystem(std::string_view type);
/// Returns the type of the file system that contains `path`, or an empty string if it is unknown.
std::string FilesystemOf(const std::string& path);
/// Returns true if any mount of this host holds files of a copy of this cluster. Returns an error
/// if a mount cannot be examined.
StatusOr<bool> AnyCopyExists(const ClusterConfig& config);
/// Returns an error if a copy on this host is in use by another cluster or by a stray storage
/// daemon. Call it only while none of this cluster's processes runs.
Status CheckCopiesAreFree(const ClusterConfig& config);
/// Returns true if the cluster must create a new volume. Call it only if the control state names no
/// volume. Returns false if the mounts already hold copies. Returns an error if they hold none
/// although data_dir has been used before.
StatusOr<bool> IsFirstStart(const ClusterConfig& config);

/// Returns true if the proxy or a storage daemon of the cluster listens in its run directory. It
/// works before the cluster is unlocked, and accesses no mount.
bool HasListeningProcess(const ClusterConfig& config);

}  // namespace sixfold::control
