// BackupProcess runs the continuous `sixfold-backup` on this host for as long as it is wanted.
// Unlike the other children of sixfoldd it comes and goes while the cluster runs, because backups
// can be switched off and because only one host runs it.
//
// 1. The process reads its settings when it starts. Their checksum is recorded in the control
//    state, and a process whose settings are out of date is replaced, even if it was adopted.
// 2. Nothing here is an error for the cluster. A process that exits is restarted with a backoff.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/control/supervisor/supervised.h"

namespace sixfold::control {

class BackupProcess {
 public:
  static constexpr const char* kName = "sixfold-backup";

  /// Starts nothing. The references must outlive the object.
  BackupProcess(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                ControlState& state, ProcessSpec spec);

  /// Adopts the process of an earlier sixfoldd, if it is still running.
  void Adopt(const std::optional<ProcessIdentity>& recorded);
  /// Starts, replaces or stops the process as necessary. Call it periodically.
  void Reconcile(bool wanted);
  /// Stops the process until the next Reconcile(). `done` runs when it has exited.
  void Stop(std::function<void()> done);
  void Kill();
  /// Stops the running process. Reconcile() then starts another one.
  void Replace();

  /// Returns true if this host is responsible for the backup, even if the process is not running.
  bool wanted() const { return wanted_; }
  /// Returns the pid, or 0 if no process is running.
  uint64_t pid() const { return child_ == nullptr ? 0 : child_->identity().pid; }
  /// Returns how often the process has exited unexpectedly.
  uint64_t restarts() const { return restarts_; }
  /// Returns why the process last exited or could not be started, or an empty string.
  const std::string& failure() const { return failure_; }

 private:
  void StartChild(const std::optional<ProcessIdentity>& recorded);
  void RetireChild();
  void OnExit(const ProcessEnd& end);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  ControlState& state_;
  const ProcessSpec spec_;

  ClusterSettings child_settings_;  // The cluster's settings with a longer backoff.
  std::unique_ptr<Supervised> child_;
  std::string started_with_;  // The checksum of the settings that the process has read.
  bool wanted_ = false;
  bool retiring_ = false;  // True if `child_` has been told to stop.
  std::function<void()> stopped_;
  uint64_t restarts_ = 0;
  std::string failure_;
};

}  // namespace sixfold::control
