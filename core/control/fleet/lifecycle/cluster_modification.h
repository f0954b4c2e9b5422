// Changes the spec of any cluster of the deployment, whether it runs on this host or not. All of a
// change is validated before anything is stored.
#pragma once

#include <string>

#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/store/spec/spec_change.h"

namespace sixfold::control {

/// Passes the change to the cluster's SpecEditor or, if it is not running, stores it directly.
void ChangeCluster(RuntimeClusters& clusters, const std::string& id, const SpecChange& change,
                   const ChangeCallback& done);

/// Applies a patch (store/spec/cluster_patch.h). A new master password that no writer
/// can store yet is kept until one can.
void ModifyClusterConfig(RuntimeClusters& clusters, const std::string& id,
                         const ClusterPatch& patch, const ChangeCallback& done,
                         bool dry_run = false);

struct ApplyRequest {
  std::string cluster;
  /// The name of `text` for messages. Without a text, it must be empty or name sixfoldd's own file.
  std::string path = {};
  std::string text = {};  // Default: the contents of sixfoldd's own file.
  EditPermissions permissions = {};
  bool dry_run = false;
  /// If true and the spec in the file has not been edited, only the host settings are applied.
  bool only_if_edited = false;
};

/// Merges a configuration file into the spec of an existing cluster.
void ApplyFileToCluster(RuntimeClusters& clusters, const ApplyRequest& request,
                        const ChangeCallback& done);

}  // namespace sixfold::control
