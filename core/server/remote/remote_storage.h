// RemoteStorage connects the client of the read servers (storage/remote) to the rest of an
// instance. It sends the scans that sessions push down, keeps the size of the cache and the list of
// servers current, and reports the client's counters.
//
// Tick() runs on the main thread. The other methods are thread-safe.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/base/clock.h"
#include "core/engine/plan/services/read_servers.h"
#include "storage/access/cluster_volume.h"

namespace sixfold::topology {
struct InstanceStatusPage;
}

namespace sixfold::server {

class RemoteStorage final : public plan::ReadServers {
 public:
  /// The arguments must outlive the object.
  RemoteStorage(const ClusterConfig& cluster, storage::remote::RemoteVolumeReader& client,
                const Clock& clock)
      : cluster_(cluster), client_(client), clock_(clock), servers_(cluster) {}

  StatusOr<plan::PartialEvaluation> Evaluate(Lsn lsn, std::string_view begin, std::string_view end,
                                             std::string_view request) override;

  /// Stores the counters in `page`, and follows the instance's memory limit, which it reads there.
  void Tick(topology::InstanceStatusPage& page);
  /// Returns the names and values of the Sixfold_remote_* status variables.
  std::vector<std::pair<std::string, std::string>> StatusVariables() const;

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

}  // namespace sixfold::server
