// On several hosts, the default port of an instance follows from its position in the list. A
// running instance cannot change its port, so edits of that list must spell out some ports.
#pragma once

#include "core/cluster/config/cluster_config.h"
#include "core/control/reconfigure/config_file.h"

namespace sixfold::control {

/// Returns the edits, extended so that the instances behind a removed one keep their ports, and so
/// that a new instance gets a port that no other instance has.
ConfigEdits WithStablePorts(const ClusterConfig& cluster, ConfigEdits edits);

}  // namespace sixfold::control
