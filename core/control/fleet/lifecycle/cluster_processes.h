// ClusterProcesses starts and stops one run-time cluster on this host. The owner calls one of the
// polling methods repeatedly, and each call moves the processes toward the requested condition.
// All methods run on the event loop's thread.
#pragma once

#include <memory>
#include <string>

#include "core/control/fleet/lifecycle/managed_cluster.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

class ClusterProcesses {
 public:
  /// `owner` is the file-defined cluster. It and `start` must outlive the object.
  ClusterProcesses(const ClusterConfig& owner, std::string id, const StartCluster& start)
      : owner_(owner), id_(std::move(id)), start_(start) {}

  /// Starts or adopts the processes, and restarts them if `start.accept_clients` has changed.
  /// Returns true once they run, and an error if they cannot be started.
  StatusOr<bool> PollRunning(const DefinedCluster& cluster, const RuntimeStart& start);
  /// Stops the processes, including those of an earlier sixfoldd. Returns true once none is left.
  StatusOr<bool> PollStopped();
  /// Kills the processes of an open cluster, to speed up PollStopped().
  void KillAll();

  /// Returns the cluster, or null if it is not open or is stopping.
  ManagedCluster* running() const { return phase_ == Phase::kRunning ? cluster_.get() : nullptr; }
  bool is_open() const { return cluster_ != nullptr; }

 private:
  enum class Phase {
    kUnknown,  // Processes of an earlier sixfoldd may be running.
    kRunning,
    kStopping,
    kExited,  // The processes have exited, but callbacks may still refer to the cluster.
    kStopped,
  };

  const ClusterConfig& owner_;
  const std::string id_;
  const StartCluster& start_;
  Phase phase_ = Phase::kUnknown;
  bool accepts_clients_ = false;
  std::unique_ptr<ManagedCluster> cluster_;
};

}  // namespace sixfold::control
