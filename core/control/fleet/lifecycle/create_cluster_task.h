// CreateClusterTask creates a run-time cluster from any VolumeOrigin. It adds the record, waits for
// the hosts and the volume step, starts the cluster, and makes it available when it has a writer.
// After a failure or a cancellation before that, it deletes the cluster and then reports the cause.
#pragma once

#include <memory>
#include <optional>

#include "core/control/fleet/lifecycle/cluster_task.h"
#include "core/control/store/state/json_struct.h"

namespace sixfold::control {

/// Holds the parameters of the operation. See ClusterRecord and ClusterOverrides for the members.
struct CreationParameters {
  std::string volume;
  std::string source;
  std::string origin;
  nlohmann::json origin_parameters = nlohmann::json::object();
  bool deletion_protection = false;
  std::string clone_group;
  NodeShares node_shares;
  bool inherit_all = true;
  ClusterPatch config = ClusterPatch::object();
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(CreationParameters, volume, source, origin,
                                                origin_parameters, deletion_protection, clone_group,
                                                node_shares, inherit_all, config)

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
