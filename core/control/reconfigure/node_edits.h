// Plans the edits of the configuration file that add and remove a storage node, and compares the
// nodes of two configurations.
#pragma once

#include "core/cluster/config/cluster_config.h"
#include "core/control/reconfigure/config_change.h"
#include "core/control/reconfigure/config_file.h"

namespace sixfold::control {

/// Returns the edits that add `node`. In a multi-host cluster, a port of 0 is replaced by a free
/// one. Both functions write down the ports of the host's other nodes, whose defaults would change.
ConfigEdits AddNodeEdits(const ClusterConfig& cluster, const StorageNodeConfig& node);
ConfigEdits RemoveNodeEdits(const ClusterConfig& cluster, const StorageNodeConfig& node);

/// Adds the nodes that were added or removed to `change`. Returns FailedPrecondition if a node that
/// remains has changed.
Status CompareNodes(const ClusterConfig& running, const ClusterConfig& wanted,
                    ConfigChange* change);

}  // namespace sixfold::control
