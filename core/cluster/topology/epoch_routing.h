// The rule by which the proxy of one of several hosts corrects the topology record with what the
// instances themselves report. It therefore finds the writer even if its sixfoldd is not running.
#pragma once

#include <optional>
#include <vector>

#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/topology.h"

namespace sixfold::topology {

/// Returns the state with which an instance that reports `status` appears in a topology record.
MemberState MemberStateOf(const std::optional<InstanceStatus>& status);

/// Returns the topology to route by. Its writer is the instance that has confirmed the highest
/// epoch, and its epoch is never below that of `previous`, the last result. `statuses[i]` describes
/// `record.members[i]`, and is empty if that instance does not answer.
Topology FollowEpoch(Topology record, const Topology& previous,
                     const std::vector<std::optional<InstanceStatus>>& statuses);

/// Returns the path of the LiveFile in which the proxy publishes the results of FollowEpoch().
inline std::string RoutesFile(const std::string& topology_file) {
  return topology_file + ".routes";
}

/// Returns the record of sixfoldd, or the routes of the proxy if they have a higher epoch.
StatusOr<Topology> ReadRoutes(const std::string& topology_file);

}  // namespace sixfold::topology
