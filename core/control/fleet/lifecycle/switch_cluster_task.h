// SwitchClusterTask stops or starts a run-time cluster and waits for the hosts. A start that fails
// leaves the cluster `available`, and the hosts keep trying. A start that is cancelled stops the
// cluster again. A stop cannot be cancelled.
#pragma once

#include "core/control/fleet/lifecycle/cluster_task.h"

namespace sixfold::control {

/// Returns FailedPrecondition unless the cluster can be stopped or started now.
Status CheckCanSwitch(const ClusterRecord& record);

class SwitchClusterTask final : public ClusterTask {
 public:
  /// `target` is kStopped or kAvailable.
  SwitchClusterTask(ClusterFleet& fleet, OperationContext& context, ClusterState target)
      : ClusterTask(fleet, context), target_(target) {}

  Status CheckCancellable() const override;

 private:
  void Advance(const ClusterRecord* record) override;
  void AwaitHosts(const ClusterRecord& record);

  const ClusterState target_;
};

}  // namespace sixfold::control
