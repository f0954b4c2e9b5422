// PeerRequestHandler answers the requests of the other hosts' sixfoldds
// (docs/internals/formats/host-links.md). All methods run on the event
// loop's thread.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

class BackupMonitor;
class ClusterUpgrade;
class FailoverCoordinator;
class Maintenance;
class Supervisor;
class TopologyPublisher;

class PeerRequestHandler {
 public:
  /// The arguments must outlive the object.
  PeerRequestHandler(const Clock& clock, const ClusterConfig& config, Supervisor& supervisor,
                     TopologyPublisher& topology, FailoverCoordinator& failover,
                     Maintenance& maintenance, const BackupMonitor& backup,
                     const ClusterUpgrade& upgrade)
      : clock_(clock),
        config_(config),
        supervisor_(supervisor),
        topology_(topology),
        failover_(failover),
        maintenance_(maintenance),
        backup_(backup),
        upgrade_(upgrade) {}

  void AddCommandsTo(PeerHosts& peers);

 private:
  HostReport MakeReport() const;
  void Failover(const std::string& target, uint64_t drain_timeout_ms, const Call::Done& answer);
  void Reboot(const std::string& id, const std::string& turn, uint64_t drain_timeout_ms,
              const Call::Done& answer);

  const Clock& clock_;
  const ClusterConfig& config_;
  Supervisor& supervisor_;
  TopologyPublisher& topology_;
  FailoverCoordinator& failover_;
  Maintenance& maintenance_;
  const BackupMonitor& backup_;
  const ClusterUpgrade& upgrade_;
};

}  // namespace sixfold::control
