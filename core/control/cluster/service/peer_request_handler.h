// PeerRequestHandler answers the requests of the other hosts' sixfoldds
// (docs/internals/formats/host-links.md). It relays a request for an instance or a storage daemon
// to that process's control socket, and executes the others itself. All methods run on the event
// loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/peers/host_report.h"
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
  PeerRequestHandler(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                     Supervisor& supervisor, TopologyPublisher& topology,
                     FailoverCoordinator& failover, Maintenance& maintenance,
                     const BackupMonitor& backup, const ClusterUpgrade& upgrade)
      : loop_(loop),
        clock_(clock),
        config_(config),
        supervisor_(supervisor),
        topology_(topology),
        failover_(failover),
        maintenance_(maintenance),
        backup_(backup),
        upgrade_(upgrade) {}

  /// Handles one request for the recipient `to`. `answer` receives NotFound if the recipient is not
  /// on this host, and Unavailable if the cluster is stopping.
  void Handle(const std::string& to, const std::string& request, const Call::Done& answer);

  /// Executes a command that a feature has added. It may throw for a member of the wrong type.
  using Command = std::function<void(const nlohmann::json& request, const Call::Done& answer)>;
  void AddCommand(const std::string& name, Command command) {
    commands_[name] = std::move(command);
  }
  /// Sets a function that completes each report of this host.
  void set_complete_report(std::function<void(HostReport*)> complete) {
    complete_report_ = std::move(complete);
  }

 private:
  void HandleCommand(const std::string& request, const Call::Done& answer);
  HostReport MakeReport() const;
  void Failover(const std::string& target, uint64_t drain_timeout_ms, const Call::Done& answer);
  void Reboot(const std::string& id, const std::string& turn, uint64_t drain_timeout_ms,
              const Call::Done& answer);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  Supervisor& supervisor_;
  TopologyPublisher& topology_;
  FailoverCoordinator& failover_;
  Maintenance& maintenance_;
  const BackupMonitor& backup_;
  const ClusterUpgrade& upgrade_;
  OpenCalls calls_;
  std::map<std::string, Command> commands_;
  std::function<void(HostReport*)> complete_report_;
};

}  // namespace sixfold::control
