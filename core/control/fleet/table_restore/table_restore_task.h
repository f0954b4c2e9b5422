// TableRestoreTask is the task of a "restore-table" operation. The earlier state comes from a
// temporary cluster, which other operations create and delete. sixfold-migrate copies the tables
// from there (core/migrate/table_restore.h). The checkpoint names the current step:
//
// clang-format off
//   step        work                            next        next after an error
//   clone       clones the cluster              backtrack   discard (without a backup: delete)
//   backtrack   rewinds the clone               copy        discard (without a backup: delete)
//   discard     deletes the clone               restore     restore
//   restore     restores the backup             copy        delete
//   copy        copies the tables               delete      clean_up
//   clean_up    drops the staging database      delete      delete
//   delete      deletes the temporary cluster
// clang-format on
//
// The task begins with "clone" if the time is in the backtrack window, and otherwise with
// "restore".
//
// Invariants
// 1. Success, failure and cancellation all end with "delete". Whatever cannot be removed is named
//    in a warning.
// 2. A resumed task finds the operation that its step has started. Only "copy" cannot be repeated,
//    because it changes the temporary cluster. Its job then fails.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/control/fleet/lifecycle/child_operation.h"
#include "core/control/fleet/lifecycle/cluster_task.h"
#include "core/control/fleet/table_restore/table_restore_plan.h"

namespace sixfold::control {

class TableRestoreTask final : public ClusterTask {
 public:
  /// The arguments must outlive the task. `operations` are those of the deployment.
  TableRestoreTask(ClusterLifecycle& lifecycle, Operations& operations, OperationContext& context);

  Status CheckCancellable() const override;

 private:
  /// Holds the state of the current step that is not durable. Callbacks may keep it after that
  /// step.
  struct Step {
    ChildOperation operation;
    bool sets_password = false;
    std::string temporary_password;
    std::optional<StatusOr<JsonObject>> outcome;

    void End(StatusOr<JsonObject> result) { outcome = std::move(result); }
  };

  void Advance(const ClusterRecord*) override;
  /// Starts or follows the work of a step, and eventually sets `step_->outcome`.
  void Perform(const std::string& step);
  /// Handles the outcome of a step other than "delete". Returns the changes of the checkpoint.
  Values Conclude(const std::string& step, const StatusOr<JsonObject>& outcome);
  void Finish(const Status& deleted);

  void Backtrack();
  void Copy();
  void CleanUp();
  void DeleteTemporaryCluster();

  /// Follows the temporary cluster's operation of this kind. Calls `start` if there is none.
  void Follow(const Operations& operations, const std::string& kind, const std::string& phase,
              const ChildOperation::Start& start);
  /// Returns a cluster if it can be used, or null. Ends the step if it was stopped or deleted.
  ManagedCluster* AwaitCluster(const std::string& cluster_id);
  /// Returns true once the temporary cluster has `step_->temporary_password`.
  bool ReplacePassword(ManagedCluster& temporary);
  void StartJob(const std::string& job, const ManagedCluster& target,
                const std::optional<MasterLogin>& source = std::nullopt);
  NewClusterRequest TemporaryClusterRequest() const;
  void AddWarnings(const std::vector<std::string>& added);

  bool uses_window() const;
  std::string temporary_id() const {
    return "restore-" + plan_.suffix + (uses_window() ? "w" : "b");
  }

  ClusterLifecycle& lifecycle_;
  RuntimeClusters& clusters_ = lifecycle_.clusters();
  Operations& operations_;
  const TableRestorePlan plan_;
  std::shared_ptr<Step> step_ = std::make_shared<Step>();
  std::unique_ptr<Job> job_;
};

}  // namespace sixfold::control
