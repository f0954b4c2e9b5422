// LocalCluster is the interface to the files and processes that one cluster has on this host. It
// makes no decisions; ClusterReconciler does. HostedCluster implements it, and so does the
// simulator.
//
// All methods run on the loop's thread. They may use data_dir, but never wait for a mount.
#pragma once

#include <string>

#include "core/base/status.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

class ManagedCluster;

/// Describes how a cluster is started.
struct RuntimeStart {
  std::string volume;                // The volume's UUID; empty for the first cluster.
  bool format_copies = false;        // True if the storage daemons must create an empty volume.
  bool accept_clients = true;        // If false, the proxy is not started.
  StatusOr<bool> has_copies = true;  // The result of PrepareMounts().
};

enum class DataDirState {
  kAbsent,
  kNew,   // No process has run in it.
  kUsed,  // Processes have run in it, so the copies may contain commits.
};

enum class MountWork {
  kCheck,     // Verifies that the disks are mounted and have no directories of the cluster.
  kIdentify,  // Verifies that those directories hold no other volume.
  kCreate,    // Creates the directories for the copies.
  kRecreate,  // Replaces them with empty ones.
  kRemove,    // Removes the continuous backup, then the copies, and last data_dir.
};

class LocalCluster {
 public:
  virtual ~LocalCluster() = default;

  /// Returns the state of data_dir, or AlreadyExists if it belongs to another volume.
  virtual StatusOr<DataDirState> InspectDataDir() const = 0;
  /// Returns true if the configuration file in data_dir was written by WriteConfig().
  virtual bool HasConfig() const = 0;
  /// Writes the configuration file, after creating data_dir if necessary.
  virtual Status WriteConfig(const DefinedCluster& cluster) = 0;

  /// Starts work in the background. Returns false while its prerequisites are in progress.
  virtual StatusOr<bool> StartWork(MountWork work, const ClusterRecord& record) = 0;
  /// Returns false while the started work runs, which may be forever, and then true or its error.
  virtual StatusOr<bool> PollWork() = 0;
  /// Describes what the removal has left behind, or returns an empty string.
  virtual std::string RemovalWarning() const = 0;

  /// Starts or adopts the processes, and restarts them if `start.accept_clients` has changed.
  /// Returns true once they run, and an error if they cannot be started.
  virtual StatusOr<bool> PollRunning(const DefinedCluster& cluster, const RuntimeStart& start) = 0;
  /// Stops the processes, including those of an earlier sixfoldd. Returns true once none is left.
  virtual StatusOr<bool> PollStopped() = 0;
  /// Keeps the files of a stopped cluster unlocked and up to date. Returns false while it is busy.
  virtual bool PollAtRest(const DefinedCluster& cluster) = 0;
  /// Kills the processes, to speed up PollStopped().
  virtual void KillAll() = 0;
  /// Returns the cluster, or null if it is not open or is stopping.
  virtual ManagedCluster* running() const = 0;
};

}  // namespace sixfold::control
