// CreateClusterTask creates a run-time cluster from any VolumeOrigin. It adds the record, waits for
// the hosts and the volume step, starts the cluster, and makes it available when it has a writer.
// After a failure or a cancellation before that, it deletes the cluster and then reports the cause.
//
// The parameters are "volume", "source", "origin", "origin_parameters", "deletion_protection",
// "clone_group", "inherit_all" and "config".
#pragma once

#include <memory>
#include <optional>

#include "core/control/fleet/lifecycle/cluster_task.h"

namespace sixfold::control {

/// Returns a new cluster with its addresses, which are claimed for the moment. Returns
/// AlreadyExists or ResourceExhausted if the other clusters leave no room for it.
StatusOr<DefinedCluster> PlaceNewCluster(RuntimeClusters& clusters, const ClusterRecord& record,
                                         const ClusterOverrides& overrides);

class CreateClusterTask final : public ClusterTask {
 public:
  using ClusterTask::ClusterTask;

  Status CheckCancellable() const override;

 private:
  void Advance(const ClusterRecord* record) override;
  void AddRecord();
  void AwaitVolume(const ClusterRecord& record);
  bool HasEnoughHosts(const ClusterRecord& record, const VolumeOrigin& origin);
  /// Runs a step of scope kOnce. Returns true once it has succeeded.
  bool PollStep(const ClusterRecord& record, const VolumeOrigin& origin);
  void AwaitStart(const ClusterRecord& record);
  /// Returns true once the volume has its master account and the cluster only its own instances.
  bool IsInitialized() const;
  void RemovePasswordFile() const;
  void Undo(const ClusterRecord* record);

  std::unique_ptr<VolumeStep> step_;
  std::optional<Status> step_outcome_;
  bool completing_ = false;  // The change to `available` has been sent.
};

}  // namespace sixfold::control
