// GroupFollower tracks the values that one cluster and its instances take from their parameter
// groups, and keeps them in the file that an instance reads at startup
// (core/cluster/topology/group_parameters.h).
//
// The groups are the only source of truth, and the cluster compares itself with them when it starts
// and whenever it delivers parameters. A change of a group therefore needs no second durable step,
// and reaches a cluster that was stopped at the time. While a group cannot be read, its last values
// stay in effect. All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/cluster/topology/group_parameters.h"
#include "core/control/store/resources/parameter_group.h"

namespace sixfold::control {

class GroupFollower {
 public:
  /// Calls Sync(). The arguments must outlive the object.
  GroupFollower(const ClusterConfig& config, const ResourceStore& store);

  /// Takes the current values of the groups, and writes the file if they have changed. Problems are
  /// logged, and the next call tries again.
  void Sync();
  const topology::GroupParameters& values() const { return values_; }

 private:
  /// Replaces `values` with those of the group, unless it cannot be read.
  Status Follow(const ParameterGroupId& id, TextMap& values) const;

  const ClusterConfig& config_;
  const ResourceStore& store_;
  topology::GroupParameters values_;
  std::optional<topology::GroupParameters> in_file_;  // Empty if the file is unreadable.
  Status problem_;                                    // It has been logged.
};

}  // namespace sixfold::control
