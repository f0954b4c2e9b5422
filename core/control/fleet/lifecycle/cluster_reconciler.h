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
// All methods run on the event loop's thread. The directories on the mounts are created and
// removed on other threads, so that a hung disk does not delay a failover.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/blocking_call.h"
#include "core/control/fleet/lifecycle/cluster_catalog.h"
#include "core/control/fleet/lifecycle/cluster_definition.h"
#include "core/control/fleet/lifecycle/cluster_processes.h"
#include "core/control/fleet/lifecycle/cluster_removal.h"
#include "core/control/fleet/lifecycle/volume_origin.h"

namespace sixfold::control {

class ClusterReconciler {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& owner;  // The file-defined cluster.
    ClusterCatalog& catalog;
    ClusterKeys& keys;
    const std::map<std::string, VolumeOrigin>& origins;
    std::string program_dir;
    StartCluster start;
    const SpecCatalog& specs;
  };

  /// `dependencies` must outlive the object.
  ClusterReconciler(const Dependencies& dependencies, const ClusterRecord& record);

  /// Takes the next step toward the state of `record`.
  void Poll(const ClusterRecord& record);
  /// Abandons the work in progress and stops the processes. Returns true once they have exited.
  bool PollShutdown();

  const std::string& volume() const { return volume_; }
  /// Returns true if the last Poll() found the state reached and reported.
  bool settled() const { return settled_; }
  ClusterProcesses& processes() { return processes_; }
  const ClusterProcesses& processes() const { return processes_; }
  /// Returns the progress of this host's volume step.
  const OperationProgress& progress() const { return progress_; }
  /// Returns a problem that did not prevent the cluster's removal, or an empty string.
  std::string removal_warning() const { return removal_ ? removal_->warning() : ""; }

 private:
  /// Each of these returns true once its goal is reached.
  StatusOr<bool> Advance(const ClusterRecord& record);
  StatusOr<bool> Prepare(const ClusterRecord& record, const VolumeOrigin& origin);
  StatusOr<bool> StartDirectories(const ClusterRecord& record, const ClusterConfig& cluster,
                                  bool discards_copies);
  StatusOr<bool> AwaitDirectories();
  StatusOr<bool> Run(const ClusterRecord& record, const VolumeOrigin& origin);
  StatusOr<bool> Remove(const ClusterRecord& record);
  /// Unlocks the directories of a cluster that does not run, which its backup jobs and its logs
  /// need. Returns true once the attempt has ended, even if it has failed.
  bool TryUnlock(const ClusterRecord& record);

  /// Returns the cluster's spec, after writing it to the configuration file in its data_dir.
  StatusOr<SpecCatalog::Cluster> EnsureConfigFile(const ClusterRecord& record);
  Status CreateDataDir(const ClusterRecord& record, const DefinedCluster& cluster) const;
  /// Returns true if this host's copies exist already, and so must not be created.
  StatusOr<bool> HasCopies(const ClusterRecord& record) const;
  void MarkPrepared();
  void Report(const ClusterRecord& record, const std::string& problem);

  const Dependencies& dependencies_;
  const std::string volume_;
  ClusterProcesses processes_;
  StoreUpdater updater_;
  MountKeeper mounts_{dependencies_.owner};  // A running cluster has its own.
  SpecCatalog::Cluster written_;             // The spec that the configuration file has.
  BlockingCall directories_;  // Nothing else is done while it is active, even in another state.
  uint64_t directories_deadline_ms_ = 0;
  ClusterState state_;  // The state that the members below belong to.
  bool directories_started_ = false;
  std::optional<Status> preparation_;  // The outcome of the directories and the volume step.
  std::unique_ptr<VolumeStep> step_;
  OperationProgress progress_;
  std::string step_warning_;
  std::unique_ptr<ClusterRemoval> removal_;
  std::string problem_;  // The most recent failure, which has been logged.
  uint64_t retry_ms_ = 0;
  bool unlock_ended_ = false;  // An attempt to unlock the directories has ended in this state.
  bool settled_ = false;
};

}  // namespace sixfold::control
