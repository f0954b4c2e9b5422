// HostedCluster implements LocalCluster with the directories of cluster_directories.h and a
// ManagedCluster. Every step can be repeated after a crash.
//
// A removal keeps the snapshots. A backup location that cannot be reached, or a disk that is not
// mounted, does not prevent it, but causes a warning.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/runtime/blocking_call.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/fleet/lifecycle/local_cluster.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"
#include "core/control/store/operations/job.h"
#include "core/control/store/spec/mount_specs.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

class HostedCluster final : public LocalCluster {
 public:
  /// `context` must outlive the object.
  HostedCluster(const DeploymentContext& context, const ClusterRecord& record, StartCluster start)
      : context_(context),
        owner_(context.config),
        id_(record.id),
        storage_id_(record.storage_id),
        volume_(record.volume),
        start_(std::move(start)) {}

  /// Takes over a cluster that sixfoldd has started together with the deployment.
  void Adopt(std::unique_ptr<ManagedCluster> cluster);

  StatusOr<DataDirState> InspectDataDir() const override;
  bool HasConfig() const override;
  Status WriteConfig(const DefinedCluster& cluster) override;
  StatusOr<bool> StartWork(MountWork work, const ClusterRecord& record) override;
  StatusOr<bool> PollWork() override { return work_.Poll(); }
  std::string RemovalWarning() const override;
  StatusOr<bool> PollRunning(const DefinedCluster& cluster, const RuntimeStart& start) override;
  StatusOr<bool> PollStopped() override;
  bool PollAtRest(const DefinedCluster& cluster) override;
  void KillAll() override;
  ManagedCluster* running() const override {
    return phase_ == Phase::kRunning ? cluster_.get() : nullptr;
  }

 private:
  enum class Phase {
    kUnknown,  // Processes of an earlier sixfoldd may be running.
    kRunning,
    kStopping,
    kExited,  // The processes have exited, but callbacks may still refer to the cluster.
    kStopped,
  };

  /// Takes the next step toward a start, of which the last is to begin `mount_check_`.
  Status PrepareStart(const ClusterConfig& cluster, bool accept_clients);
  /// The first cluster's data_dir and configuration file belong to the deployment.
  bool is_first() const { return storage_id_ == owner_.storage_id(); }
  /// Returns the cluster as its configuration file describes it, or NotFound.
  StatusOr<ClusterConfig> LoadConfigFile() const;
  StatusOr<bool> KillLeftovers() const;
  StatusOr<bool> StartRemoval(bool has_run);
  void StartPurge(const ClusterConfig& cluster);
  /// Tries once in each state to unlock the directories of a cluster that does not run, which its
  /// backup jobs and its logs need. Returns true once the attempt has ended, even if it has failed.
  bool TryUnlock(const ClusterConfig& cluster, ClusterState state);

  const DeploymentContext& context_;
  const ClusterConfig& owner_;
  const std::string id_;
  const std::string storage_id_;
  const std::string volume_;
  const StartCluster start_;
  Phase phase_ = Phase::kUnknown;
  bool accepts_clients_ = false;
  std::unique_ptr<ManagedCluster> cluster_;
  std::optional<MountKeeper> mounts_;  // A running cluster has its own.
  std::optional<ClusterState> unlock_ended_in_;
  BlockingCalls mount_check_{context_.loop};
  std::optional<StatusOr<bool>> has_copies_;  // The result of `mount_check_`.
  BlockingCall work_;
  std::unique_ptr<Job> purge_;
  bool purged_ = false;
  std::string warning_;  // The reason why the backup remains.
  /// Describes the files that a removal has left. It belongs to `work_` while that is active.
  const std::shared_ptr<std::string> remains_ = std::make_shared<std::string>();
};

}  // namespace sixfold::control
