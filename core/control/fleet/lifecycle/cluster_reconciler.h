// ClusterReconciler brings this host's part of one run-time cluster into the state of its record,
// and reports the outcome. It keeps nothing durable of its own, so after a crash it
// repeats whatever it has not reported.
//
// Invariants
// 1. Processes start only after the record lists this host as prepared. Until then the host's
//    copies have received no commit, and may be discarded.
// 2. Any other data is removed only for a record in the state `deleting`, never because a record is
//    missing.
// 3. A failure affects only this cluster. It is reported, and retried every few seconds unless the
//    cluster is being created.
// 4. Until the store has been read, the record may be outdated. It can then only start a cluster
//    that was available.
//
// All methods run on the loop's thread.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/base/status.h"
#include "core/control/fleet/lifecycle/cluster_catalog.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/fleet/lifecycle/local_cluster.h"
#include "core/control/fleet/lifecycle/volume_origin.h"
#include "core/control/store/operations/operation_record.h"
#include "core/control/store/spec/spec_catalog.h"

namespace sixfold::control {

class ClusterFleet;

class ClusterReconciler {
 public:
  /// `fleet` must outlive the object.
  ClusterReconciler(const ClusterFleet& fleet, const ClusterRecord& record,
                    std::unique_ptr<LocalCluster> local);

  /// Takes the next step toward the state of `record`.
  void Poll(const ClusterRecord& record);
  /// Abandons the volume step and stops the processes. Returns true once they have exited.
  bool PollShutdown();

  const std::string& volume() const { return volume_; }
  /// Returns true if the last Poll() found the state reached and reported.
  bool settled() const { return settled_; }
  LocalCluster& local() const { return *local_; }
  /// Returns the progress of this host's volume step.
  const OperationProgress& progress() const { return progress_; }

 private:
  struct PendingWork {
    MountWork work;
    ClusterState state;
    uint64_t started_ms;
  };

  /// Each of these returns true once its goal is reached.
  StatusOr<bool> Advance(const ClusterRecord& record);
  /// Writes the cluster's spec to the configuration file in its data_dir, and sets `spec_`.
  StatusOr<bool> Configure(const ClusterRecord& record);
  StatusOr<bool> Prepare(const ClusterRecord& record, const VolumeOrigin& origin);
  StatusOr<bool> Remove(const ClusterRecord& record);
  StatusOr<bool> Perform(MountWork work, const ClusterRecord& record);
  StatusOr<bool> AwaitWork();

  bool CanStartWithoutStore(const ClusterRecord& record) const;
  void MarkPrepared();
  void Report(const ClusterRecord& record, const std::string& problem);

  const ClusterFleet& fleet_;
  const std::string volume_;
  const std::unique_ptr<LocalCluster> local_;
  StoreUpdater updater_;
  SpecCatalog::Cluster spec_;
  std::optional<PendingWork> pending_;  // Nothing else is done meanwhile, even in another state.
  ClusterState state_;                  // The state that the members below belong to.
  std::set<MountWork> completed_;
  std::unique_ptr<VolumeStep> step_;
  std::optional<Status> step_outcome_;
  OperationProgress progress_;
  std::string step_warning_;
  std::string problem_;  // The most recent failure, which has been logged.
  uint64_t retry_ms_ = 0;
  bool settled_ = false;
};

}  // namespace sixfold::control
