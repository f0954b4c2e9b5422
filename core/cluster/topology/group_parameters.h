// GroupParameters holds the system variables that a cluster and its instances take from their
// parameter groups. sixfoldd keeps them in a file beside the applied configuration, where an
// instance reads them at startup. The file is JSON:
//
//   {"cluster": {"<name>": "<value>"}, "instances": {"<id>": {"<name>": "<value>"}}}
//
// The key `parameters` of a cluster or an instance overrides the group of the same level.
#pragma once

#include <map>
#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::topology {

struct GroupParameters {
  TextMap cluster;
  std::map<std::string, TextMap> instances;  // By ID; only those that have a group.

  /// Reads the file of a cluster. A missing file counts as empty.
  static StatusOr<GroupParameters> Read(const ClusterConfig& config);
  /// Replaces the file durably.
  Status Write(const ClusterConfig& config) const;
  /// Adds the values to the `parameters` of the cluster and its instances, where they are not set.
  void AddTo(ClusterConfig& config) const;

  bool operator==(const GroupParameters&) const = default;
};

}  // namespace sixfold::topology
