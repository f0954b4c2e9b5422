// ManagedCluster is a running cluster as this directory sees it. ClusterControl implements it.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/reconfigure/reconfigurer.h"

namespace sixfold::control {

class Backtracks;
class BackupService;
class ClusterKeys;
class ClusterView;
class Election;
class Operations;
class PauseController;
class EventHistory;
class ResourceStore;
class StorageDaemons;
class Supervisor;

class ManagedCluster {
 public:
  virtual ~ManagedCluster() = default;

  /// Returns the configuration that was last applied.
  virtual const ClusterConfig& config() const = 0;
  virtual Backtracks& backtracks() = 0;
  virtual const ClusterView& view() const = 0;
  virtual const Operations& operations() const = 0;
  virtual Supervisor& supervisor() = 0;
  virtual StorageDaemons& storage() = 0;
  virtual Election& election() = 0;
  virtual BackupService& backup_service() = 0;
  /// Edits the configuration file and applies the result, or does neither.
  virtual void Edit(const EditPlan& plan, const ChangeCallback& done) = 0;
  /// Has one of the cluster's instances validate parameters.
  virtual void CheckParameters(const std::vector<ParameterChange>& changes,
                               const InstanceParameters::Checked& done) = 0;
  /// Sets the master password. `done` receives false if it has to wait for a writer.
  virtual void SetMasterPassword(const std::string& password, const ResultCallback<bool>& done) = 0;
  virtual PauseController& pause() = 0;
  /// A run-time cluster shares these three with its file-defined cluster.
  virtual ClusterKeys& keys() = 0;
  virtual EventHistory& events() = 0;
  virtual ResourceStore& resources() = 0;
  /// Applies the configuration file, and logs the error if that fails.
  virtual void ReloadConfig() = 0;
  /// Sends the current values of its parameter groups to this host's instances, then runs `done`.
  virtual void DeliverParameters(std::function<void()> done) = 0;
  /// Stops the cluster on this host. `done` runs when all its processes have exited.
  virtual void Stop(std::function<void()> done) = 0;
};

/// Describes how the start of a run-time cluster differs from that of a file-defined one.
struct RuntimeStart {
  std::string volume;          // The volume's UUID.
  bool format_copies = false;  // True if the storage daemons must create an empty volume.
  bool accept_clients = true;  // If false, the proxy is not started.
};

/// Starts the run-time cluster `cluster`, which `file` defines.
using StartCluster = std::function<StatusOr<std::unique_ptr<ManagedCluster>>(
    const Config& file, const ClusterConfig& cluster, const RuntimeStart& start)>;

}  // namespace sixfold::control
