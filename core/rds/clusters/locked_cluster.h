// LockedCluster gives an action exclusive access to a cluster, so that the cluster does not change
// between the action's checks and its request to sixfoldd. Only other actions are excluded; the
// native API makes its own checks.
//
// An action that needs several locks takes that of the cluster last. Only the lock of the event
// subscriptions may follow it.
#pragma once

#include <string>
#include <vector>

#include "core/rds/action/action.h"
#include "core/rds/clusters/db_cluster.h"

namespace sixfold::rds {

inline constexpr ErrorCode kClusterAlreadyExists{"DBClusterAlreadyExistsFault"};

/// Returns the cluster that the required parameter `DBClusterIdentifier` names.
DbCluster RequestedCluster(const Call& call);

/// Returns the description of the cluster that the optional parameter `DBClusterIdentifier` names,
/// or those of all clusters.
std::vector<Json> RequestedOrAllClusters(const Call& call);

/// Returns the cluster once its creation has ended, or as it is after 25 seconds.
DbCluster AwaitCreation(const Call& call, DbCluster cluster);

class LockedCluster {
 public:
  /// Locks the cluster with this native ID and reads its description. Throws kClusterNotFound.
  LockedCluster(const Call& call, const std::string& id);

  const DbCluster& operator*() const { return cluster_; }
  const DbCluster* operator->() const { return &cluster_; }

  /// Changes the cluster atomically. `change` is the body of PUT /v1/clusters/{id}.
  void Modify(const Json& change);
  /// Sends a request to the cluster's own API, and reads the description again.
  void Send(const ControlRequest& request);
  /// Starts an operation that stops, starts or deletes the cluster. It returns when the cluster has
  /// left its state, so that the next action cannot see the former one. The description remains
  /// that from before the operation.
  void StartOperation(const ControlRequest& request);

 private:
  const Call& call_;
  const NamedLocks::Guard guard_;
  DbCluster cluster_;
};

}  // namespace sixfold::rds
