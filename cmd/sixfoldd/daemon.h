// Runs the event loop of sixfoldd: starts the deployments of a configuration, follows their
// startup, handles the signals and keeps the service manager informed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/service_manager.h"

namespace sixfold::control {

/// Describes how sixfoldd was started.
struct Launch {
  std::string program_dir;
  std::vector<std::string> arguments;  // Without the program.
  /// Set if sixfoldd has replaced itself in an upgrade (daemon_restart.h).
  std::optional<topology::Listeners> inherited_sockets;
};

/// Runs the daemon, and then the installed sixfoldd if an upgrade asks for that. Returns the exit
/// status.
int RunDaemon(Config config, const ServiceManager& service_manager, Launch launch);

}  // namespace sixfold::control
