// Decides which recorded processes a new sixfoldd may adopt.
//
// The control state lists the children of the previous sixfoldd, and a copy of the data directory
// carries that list along. A live process is therefore judged by two facts: whether its --config
// argument names the applied configuration in this data directory, and whether the control state is
// still the file (device and inode) in which the process was recorded.
//
// clang-format off
//   --config names      control state  meaning                           action
//   this directory      same file      sixfoldd was restarted            adopt the process
//   this directory      another file   the directory was replaced        refuse to start
//   a path that is gone same file      the directory was moved           stop the process
//   anything else                      this is a copy of its directory   leave it alone
// clang-format on
#pragma once

#include <map>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {

/// Returns the recorded processes of this data directory by name and deletes the other records. In
/// a copied or moved directory, also removes the topology record and the status pages, which lead
/// to the processes of the original. The caller must hold the lock of the data directory. Blocks
/// for up to twice stop_timeout_ms while the processes of a moved directory stop.
StatusOr<std::map<std::string, ProcessIdentity>> ClaimProcesses(const ClusterConfig& config,
                                                                ControlState& state);

}  // namespace sixfold::control
