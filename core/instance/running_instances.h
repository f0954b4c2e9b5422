// Lists the instances of the cluster as one of them sees them, from the topology record and the
// status pages on its host.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/topology/instance_status.h"
#include "core/instance/volume_role.h"

namespace sixfold::instance {

struct RunningInstance {
  std::string id;
  bool is_writer = false;
  topology::InstanceStatus status;
  int64_t updated_us = 0;  // The wall-clock time of the page's last update.
};

/// Returns the IDs in the topology record, or else those in the configuration.
std::vector<std::string> MemberIds(const ClusterConfig& cluster);
/// Returns the members that have a running process.
std::vector<RunningInstance> RunningInstances(const VolumeRole& self, const Clock& clock);

}  // namespace sixfold::instance
