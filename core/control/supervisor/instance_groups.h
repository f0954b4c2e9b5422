// Which control group the processes of this host are in: what a size class says is a limit of the
// kernel's, too, where it may be (control_groups.h).
#pragma once

#include <map>
#include <string>

#include "core/config/cluster_config.h"
#include "core/control/state/control_state.h"

namespace sixfold::control {

class ControlGroups;

class InstanceGroups {
 public:
  /// All live longer.
  InstanceGroups(const ControlGroups& groups, const ClusterConfig& config, ControlState& state)
      : groups_(groups), config_(config), state_(state) {}

  /// The directory of the group for a new process. It keeps the class it starts with, also when it
  /// has another sixfoldd later.
  std::string OfNew(const std::string& id) const;
  /// Children that an earlier sixfoldd started, wherever they are.
  void TakeIn(const std::map<std::string, ProcessIdentity>& recorded) const;
  /// Its process has ended.
  void Leave(const std::string& id) const;

 private:
  std::string GroupOf(const std::string& id, const std::string& size_class) const;

  const ControlGroups& groups_;
  const ClusterConfig& config_;
  ControlState& state_;
};

}  // namespace sixfold::control
