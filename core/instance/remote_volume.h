// RemoteVolume maintains the client of the read servers (storage/remote) of an instance without
// local copies. It keeps the size of the cache and the list of servers current.
#pragma once

#include <string>

#include "core/base/clock.h"
#include "storage/access/cluster_volume.h"

namespace sixfold::topology {
struct InstanceStatusPage;
}

namespace sixfold::instance {

class RemoteVolume {
 public:
  /// The arguments must outlive the object.
  RemoteVolume(const ClusterConfig& cluster, storage::remote::RemoteVolumeReader& client,
               const Clock& clock)
      : cluster_(cluster), client_(client), clock_(clock), servers_(cluster) {}

  storage::remote::RemoteVolumeReader& client() { return client_; }
  /// Stores the counters in `page`, and follows the instance's memory limit, which it reads there.
  /// Call it on the main thread.
  void Tick(topology::InstanceStatusPage& page);

 private:
  void ResizeCache(uint64_t instance_memory_bytes);
  /// Returns the position, from 1, of the AZ of a read server, or 0 if it is unknown.
  uint32_t AzNumberOf(const std::string& server) const;

  const ClusterConfig& cluster_;
  storage::remote::RemoteVolumeReader& client_;
  const Clock& clock_;
  storage::ReadServerList servers_;
  uint64_t next_server_poll_ms_ = 0;
  uint64_t cache_limit_bytes_ = 0;
};

}  // namespace sixfold::instance
