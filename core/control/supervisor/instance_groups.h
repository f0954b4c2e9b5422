// InstanceGroups assigns the processes of this host to control groups, so that the kernel enforces
// the limits of their size classes where possible (control_groups.h).
#pragma once

#include <map>
#include <string>

#include "core/config/cluster_config.h"
#include "core/control/state/control_state.h"

namespace sixfold::control {

class ControlGroups;

class InstanceGroups {
 public:
  /// The arguments must outlive the object.
  InstanceGroups(const ControlGroups& groups, const ClusterConfig& config, ControlState& state)
      : groups_(groups), config_(config), state_(state) {}

  /// Creates the group for a new process of an instance and returns its directory. Records the size
  /// class, so that the process retains it if a later sixfoldd adopts it.
  std::string CreateForInstance(const std::string& id) const;
  /// Moves the running processes of a previous sixfoldd into their groups.
  void AdoptProcesses(const std::map<std::string, ProcessIdentity>& recorded) const;
  /// Removes the group of an instance whose process has exited, and logs an out-of-memory kill.
  void OnInstanceExit(const std::string& id) const;

 private:
  std::string GroupOf(const std::string& id, const std::string& size_class) const;

  const ControlGroups& groups_;
  const ClusterConfig& config_;
  ControlState& state_;
};

}  // namespace sixfold::control
