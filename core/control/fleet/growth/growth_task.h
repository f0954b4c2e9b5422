// GrowthTask takes the steps of growth_steps.h on the host on which the deployment began, for one
// cluster after another. It only changes StoredSpec::growth. Each host then follows the spec:
// sixfoldd restarts, and ClusterUpgrade replaces the processes.
//
// Invariants
// 1. A step begins only when every host runs the spec that the previous step has stored, and finds
// the cluster healthy. At most one AZ is therefore out of service.
// 2. A former copy is deleted only when six others are the members of the volume.
// 3. The task keeps nothing durable of its own, and never fails. Its progress names any obstacle.
//
// All methods run on the event loop's thread.
#pragma once

#include <string>
#include <vector>

#include "core/base/runtime/blocking_calls.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/lifetime.h"
#include "core/control/store/operations/operations.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

/// Asks another host for the result of CheckReadyToGrow().
struct CheckGrowthCommand {
  static constexpr char kCommand[] = "check_growth";
  std::string cluster;
  uint64_t revision = 0;
};

JSON_STRUCT(CheckGrowthCommand) { JSON_REQUIRED(cluster, revision); }

/// Returns an error unless all processes of this host use that revision of the cluster's spec, and
/// the cluster is healthy. Resumes a paused cluster.
Status CheckReadyToGrow(const RuntimeClusters& clusters, const CheckGrowthCommand& command);

/// Returns the clusters that this host has yet to move, in the order of their moves.
std::vector<SpecCatalog::Cluster> GrowingClusters(const RuntimeClusters& clusters);

class GrowthTask final : public OperationTask {
 public:
  /// The arguments must outlive the task. `peers` are those of the deployment.
  GrowthTask(RuntimeClusters& clusters, PeerHosts& peers, OperationContext& context)
      : clusters_(clusters), peers_(peers), context_(context) {}

  void Run() override;
  Status CheckCancellable() const override;
  void Cancel() override { Run(); }

 private:
  void TakeStep(const HostReplies& replies);
  void Store(const Growth& next);
  /// Reports the progress with the obstacle, if there is one, and schedules Run().
  void Continue(const Status& obstacle);
  CheckGrowthCommand Check() const { return {cluster_->config.id, cluster_->generation}; }

  RuntimeClusters& clusters_;
  PeerHosts& peers_;
  OperationContext& context_;
  SpecCatalog::Cluster cluster_;  // The spec on which the current attempt is based.
  BlockingCalls disk_{clusters_.loop()};
  EventLoop::Watch next_;
  Lifetime lifetime_;
};

}  // namespace sixfold::control
