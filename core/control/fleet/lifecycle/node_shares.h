// Decides which storage nodes a restored cluster has, and how its rows are divided among them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/host/nodes/node_monitor.h"

namespace sixfold::control {

/// Maps the name of each storage node of a new cluster to the thousandths of its AZ's rows that it
/// receives. It is empty if the cluster has only first nodes.
using NodeShares = std::map<std::string, uint32_t>;

inline constexpr uint32_t kWholeShare = 1'000;

/// Returns the shares of the first nodes of `source`, and of its additional nodes except those that
/// `observed` shows to be absent or leaving. They are proportional to the free space, or equal if
/// that is not known for every node of the AZ. `observed` is empty if the source is not running.
NodeShares ChooseNodeShares(const ClusterConfig& source,
                            const std::vector<NodeDescription>& observed);

/// Returns the part of a volume of `bytes` that one copy on `node` receives.
uint64_t BytesOnNode(const NodeShares& shares, const std::string& node, uint64_t bytes);

}  // namespace sixfold::control
