// ClusterTask is the base of the operations on a run-time cluster. Such a task changes the state in
// the cluster's record and waits for the reports of the hosts. It decides each step from the record
// and its checkpoint alone, so it resumes after a crash at any point.
//
// The operation's parameter "volume" identifies the record. A task without it has no record.
//
// A task does not wait for a host that is unreachable. That host catches up when it returns.
#pragma once

#include <string>
#include <vector>

#include "core/control/fleet/lifecycle/cluster_fleet.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

class ClusterTask : public OperationTask {
 public:
  /// The arguments must outlive the task.
  ClusterTask(ClusterFleet& fleet, OperationContext& context);

  void Run() final;
  void Cancel() final { Run(); }

 protected:
  using Values = std::map<std::string, std::string>;

  /// Takes the next step. It is called every few milliseconds, but not while a change of the
  /// catalog is in progress. `record` is null if the catalog does not have it.
  virtual void Advance(const ClusterRecord* record) = 0;

  /// Changes the catalog. If that is refused, `refused` receives the reason. If the catalog is
  /// unavailable, Advance() finds the same record and repeats the change.
  void Update(StoreReplica::Change change, StatusCallback refused);
  /// Changes the state of the record if `allowed` accepts the newest version of it.
  void Enter(ClusterState state, std::function<Status(const ClusterRecord&)> allowed,
             StatusCallback refused);
  /// Returns true if every reachable host has reported. Otherwise shows the others as the progress.
  bool HostsHaveReported(const ClusterRecord& record, const std::string& phase);
  /// Returns true if the cluster has a writer and, unless a host is unreachable or the cluster is
  /// closed, all its instances and endpoints. Returns an error if a process cannot work.
  StatusOr<bool> IsReady(const ClusterRecord& record);

  /// Makes a failure durable, so that a resumed task continues to undo its work.
  void RecordFailure(const Status& status);
  /// Returns the recorded failure, OperationCancelled() after a cancellation, or OK.
  Status Failure() const;
  /// Returns a value of the checkpoint, or an empty string.
  std::string Saved(const std::string& key) const;
  /// Stores a value in the checkpoint. Returns false, and shows the error, if that fails.
  bool Save(const std::string& key, const std::string& value) { return Save(Values{{key, value}}); }
  /// Stores several values in one write.
  bool Save(Values values);

  void ShowPhase(const std::string& phase) { context_.ReportProgress({phase}); }
  /// Ends the operation with the result {"cluster": ...}.
  void FinishWithSummary(const ClusterRecord& record);
  StatusCallback FinishOnError();
  const std::string& id() const { return context_.record().cluster; }
  const std::string& operation_id() const { return context_.record().id; }

  ClusterFleet& fleet_;
  OperationContext& context_;
  const std::string volume_;

 private:
  void Poll();
  void FenceEarlierWrites();
  std::set<std::string> SkippedHosts() const;

  const uint64_t created_ms_;
  StoreUpdater updater_;
  bool fenced_ = false;
  Values checkpoint_;
  TaskLoop::Timer timer_;
};

}  // namespace sixfold::control
