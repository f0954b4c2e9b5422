// Lets sixfoldd replace itself with the installed program by execve(). The process keeps its pid,
// its children and its control group, so a service manager notices nothing. The new program adopts
// the children as it does after a crash.
//
// The listening sockets of the endpoints stay open. The environment variable SIXFOLD_RESTART lists
// them as "name=fd,name=fd", and its presence marks the restart. SIGTERM and SIGINT are blocked
// until the new program can handle them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/topology/listeners.h"

namespace sixfold::control {

/// Executes `arguments`, of which the first is the program's path, and passes `sockets` on. Returns
/// only if that fails.
Status RestartDaemon(const std::vector<std::string>& arguments, const topology::Listeners& sockets);
/// Returns the sockets that the previous program passed on, or nullopt if this process was not
/// started by RestartDaemon(). Must be called before other threads start.
std::optional<topology::Listeners> TakeRestartSockets();

}  // namespace sixfold::control
