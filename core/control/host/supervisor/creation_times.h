// CreationTimes records when this host first saw a cluster and each of its instances, and whether
// an instance has ever been available. It is kept in the file <data_dir>/control/created.json,
// which can be read while the cluster is stopped. If the file is lost, the times start afresh.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

class InstanceList;

struct CreationTimes {
  struct OfInstance {
    int64_t created_us = 0;
    bool has_served = false;

    bool operator==(const OfInstance&) const = default;
  };

  /// Reads the file. The result is empty if the file is missing or malformed.
  static CreationTimes Load(const ClusterConfig& cluster);
  /// Brings the times up to date, and stores them if they have changed. `serving` says whether an
  /// instance that is ready counts as available.
  void Update(const ClusterConfig& cluster, const InstanceList& current, bool serving,
              int64_t now_us);

  int64_t cluster_us = 0;
  std::map<std::string, OfInstance> instances;
};

}  // namespace sixfold::control
