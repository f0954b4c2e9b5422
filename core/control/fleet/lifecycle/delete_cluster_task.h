// DeleteClusterTask deletes a run-time cluster. For a final snapshot it first closes the cluster,
// which restarts it without clients, so that the snapshot contains every commit. If the snapshot
// fails or is cancelled, the cluster returns to its previous state and nothing is deleted. The
// removal itself cannot be cancelled.
//
// The parameters are "volume" and "final_snapshot", which is empty if no snapshot is taken.
#pragma once

#include <memory>

#include "core/control/fleet/lifecycle/cluster_task.h"

namespace sixfold::control {

/// Returns FailedPrecondition if the cluster is protected or its state allows no final snapshot.
Status CheckCanDelete(const ClusterRecord& record, bool with_snapshot);

class DeleteClusterTask final : public ClusterTask {
 public:
  using ClusterTask::ClusterTask;

  Status CheckCancellable() const override;

 private:
  void Advance(const ClusterRecord* record) override;
  void Close(const ClusterRecord& record);
  void TakeSnapshot(const ClusterRecord& record);
  void BeginRemoval();
  void AwaitRemoval(const ClusterRecord* record);
  void Reopen(const ClusterRecord* record);
  bool IsClosedByThis(const ClusterRecord* record) const;

  const std::string snapshot_name_ = context_.record().parameters.Text("final_snapshot");
  std::unique_ptr<VolumeStep> snapshot_job_;
  bool removing_ = !Saved("removing").empty();  // The change to `deleting` may have been sent.
};

}  // namespace sixfold::control
