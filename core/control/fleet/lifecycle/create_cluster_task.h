// CreateClusterTask creates a run-time cluster from any VolumeOrigin. It adds the record, waits for
// the hosts and the volume step, starts the cluster, and makes it available when it has a writer.
// After a failure or a cancellation before that, it deletes the cluster and then reports the cause.
#pragma once

#include <memory>
#include <optional>

#include "core/control/fleet/lifecycle/cluster_task.h"

namespace sixfold::control {

/// Holds the parameters of the operation. See ClusterRecord and ClusterOverrides for the members.
struct CreationParameters {
  std::string volume;
  std::string source;
  std::string origin;
  JsonObject origin_parameters = {};
  bool deletion_protection = false;
  std::string clone_group;
  NodeShares node_shares;
  bool inherit_all = true;
  ClusterPatch config = ClusterPatch::object();
};
JSON_STRUCT(CreationParameters) {
  JSON_OPTIONAL(volume, source, origin, origin_parameters, deletion_protection, clone_group,
                node_shares, inherit_all, config);
}

/// Returns AlreadyExists or ResourceExhausted if the other clusters leave no room for a new one.
Status CheckCanAdd(const ClusterRecords& records, const std::string& id);

class CreateClusterTask final : public ClusterTask {
 public:
  using ClusterTask::ClusterTask;

  Status CheckCancellable() const override;

 private:
  void Advance(const ClusterRecord* record) override;
  void AddRecord();
  void AwaitVolume(const ClusterRecord& record);
  bool HasEnoughHosts(const ClusterRecord& record, const ClusterConfig& cluster);
  /// Runs a step of scope kOnce. Returns true once it has succeeded.
  bool PollStep(const ClusterRecord& record, const ClusterConfig& cluster);
  void AwaitStart(const ClusterRecord& record);
  void Undo(const ClusterRecord* record);

  std::unique_ptr<VolumeStep> step_;
  std::optional<Status> step_outcome_;
  bool completing_ = false;  // The change to `available` has been sent.
};

}  // namespace sixfold::control
