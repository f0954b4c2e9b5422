// What is checked before anything is started or touched: directories can be written, mounts of
// copies are local file systems and hold no other cluster's volume. Each error names the thing and
// the way out.
#pragma once

#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/config/cluster_config.h"

namespace sixfold::control {

/// Creates data_dir and its parts where missing, and checks them.
Status CheckDataDir(const ClusterConfig& config);
/// The same for the mounts of all AZs.
Status CheckMounts(const ClusterConfig& config);

/// Refuses data that a newer release wrote. `format` in data_dir says so: one line with kDataFormat
/// and the first release that wrote in it. Packages read it, too, before they replace a newer one.
Status CheckDataFormat(const ClusterConfig& config);
/// From here on the data may be as this release writes it.
Status NoteDataFormat(const ClusterConfig& config);

/// Is it the name of a network file system, as /proc/self/mountinfo says it?
bool IsNetworkFilesystem(std::string_view type);
/// The file system's type of the mount a path is on; "" when not known.
std::string FilesystemOf(const std::string& path);
/// Returns whether any mount of this host holds files of a copy of this cluster. A mount that
/// cannot be examined is an error.
StatusOr<bool> AnyCopyExists(const ClusterConfig& config);
/// Returns an error if a copy on this host is in use by another cluster or by a stray storage
/// daemon. Call it only while none of this cluster's processes runs.
Status CheckCopiesAreFree(const ClusterConfig& config);
/// Decides whether a cluster whose control state names no volume is to create one. Returns false if
/// its mounts hold copies, and an error if they do not although data_dir has been used before.
StatusOr<bool> IsFirstStart(const ClusterConfig& config);

}  // namespace sixfold::control
