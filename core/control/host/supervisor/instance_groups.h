// InstanceGroups assigns the processes of this host to control groups, so that the kernel enforces
// the limits of their classes and capacities where possible (control_groups.h).
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/cluster/config/instance_resources.h"
#include "core/control/host/supervisor/control_groups.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {

/// Describes a running instance, as far as its limits depend on it.
struct InstanceFootprint {
  double acu = 0;           // The capacity; 0 if it is provisioned or has not reported one.
  uint64_t used_bytes = 0;  // The memory that the kernel cannot reclaim from it.
  uint64_t limit_bytes = UINT64_MAX;  // The memory limit that its group has now.
};

/// Returns the limits for the group of an instance that has a class or is serverless.
GroupLimits GroupLimitsOf(const InstanceResources& resources, const InstanceFootprint& footprint,
                          uint64_t recent_bytes);

class InstanceGroups {
 public:
  /// The arguments must outlive the object.
  InstanceGroups(const ControlGroups& groups, const ClusterConfig& config)
      : groups_(groups), config_(config) {}

  /// Creates the group for a new process of an instance and returns its directory.
  std::string CreateForInstance(const std::string& id) { return CreateGroup(id, {}); }
  /// Moves the running processes of a previous sixfoldd into their groups.
  void AdoptProcesses(const std::map<std::string, ProcessIdentity>& recorded);
  /// Adjusts the group of a running instance to its configured class and to its capacity `acu`.
  void Update(const std::string& id, uint64_t pid, double acu);
  /// Removes the group of an instance whose process has exited, and logs an out-of-memory kill.
  void OnInstanceExit(const std::string& id);

 private:
  std::string GroupName(const std::string& id) const { return id + "@" + config_.id; }
  /// Returns nothing if the process `id` belongs in the group without limits.
  std::optional<GroupLimits> LimitsOf(const std::string& id,
                                      const InstanceFootprint& footprint) const;
  std::string CreateGroup(const std::string& id, const InstanceFootprint& footprint);
  void MoveProcess(const std::string& id, uint64_t pid);

  const ControlGroups& groups_;
  const ClusterConfig& config_;
  std::map<std::string, GroupLimits> applied_;  // The instances that have a group of their own.
};

}  // namespace sixfold::control
