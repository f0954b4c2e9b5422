// The checks of `sixfoldctl doctor`. They change nothing, and those of the host also work while
// sixfoldd is stopped.
#pragma once

#include <string>
#include <vector>

#include "cmd/sixfoldctl/command/selected_cluster.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Holds the findings of one check. A check that did not run has no result.
struct CheckResult {
  std::string name;
  std::vector<std::string> errors = {};
  std::vector<std::string> warnings = {};

  /// Adds the message of `status` to the errors, unless it is OK.
  void Require(const Status& status) {
    if (!status.ok()) errors.emplace_back(MessageOf(status));
  }
  const char* state() const {
    return !errors.empty() ? "error" : !warnings.empty() ? "warning" : "ok";
  }
};

/// Checks this host, and then asks sixfoldd about the cluster.
std::vector<CheckResult> CheckHostAndCluster(ClusterConfig cluster);

/// Checks the health of each other cluster of the deployment that is meant to run.
std::vector<CheckResult> CheckOtherClusters(const SelectedCluster& selected);

}  // namespace sixfold::control
