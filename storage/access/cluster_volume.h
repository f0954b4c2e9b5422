// Opens the volume of a cluster for reading, as its configuration describes it: through memory maps
// or through the read servers of its storage nodes.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/uuid.h"
#include "core/cluster/config/cluster_config.h"
#include "storage/client/volume.h"
#include "storage/remote/client/remote_options.h"

namespace sixfold::storage {

namespace remote {
class RemoteVolumeReader;
}

/// A volume that is open for reading.
struct ClusterVolume {
  std::unique_ptr<VolumeReader> reader;
  Uuid id;
  /// The client of the read servers, which `reader` owns, or null if there is none.
  remote::RemoteVolumeReader* remote = nullptr;
};

/// Opens the volume through read servers if `remotely` is true, and otherwise through the memory
/// maps of this host, as far as its storage nodes hold the rows. Fails, normally with Unavailable,
/// if the volume cannot be read yet. `cluster` must outlive the result.
StatusOr<ClusterVolume> OpenClusterVolume(const ClusterConfig& cluster,
                                          const VolumeOptions& options, bool remotely);

/// Follows the read servers of a cluster while storage nodes are added and removed.
class ReadServerList {
 public:
  /// `cluster` must outlive the list.
  explicit ReadServerList(const ClusterConfig& cluster) : cluster_(cluster) {}

  /// Returns the servers if sixfoldd has replaced the applied configuration file since the last
  /// call. It reads the disk only in that case.
  std::optional<std::vector<remote::ReadServerAddress>> Poll();

 private:
  const ClusterConfig& cluster_;
  std::array<int64_t, 3> file_identity_{};  // The inode and the time of the last change.
};

}  // namespace sixfold::storage
