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
class PauseController;
class Supervisor;
class TopologyPublisher;

class PeerRequestHandler {
 public:
  struct Dependencies {
    const Clock& clock;
    const ClusterConfig& config;
    Supervisor& supervisor;
    TopologyPublisher& topology;
    FailoverCoordinator& failover;
    Maintenance& maintenance;
    const BackupMonitor& backup;
    const ClusterUpgrade& upgrade;
    const PauseController& pause;
  };

  /// The dependencies must outlive the object.
  explicit PeerRequestHandler(const Dependencies& dependencies) : parts_(dependencies) {}

  void AddCommandsTo(PeerHosts& peers);

 private:
  HostReport MakeReport() const;
  void Failover(const std::string& target, uint64_t drain_timeout_ms, const Call::Done& answer);
  void Reboot(const std::string& id, const std::string& turn, uint64_t drain_timeout_ms,
              const Call::Done& answer);

  const Dependencies parts_;
};

}  // namespace sixfold::control
