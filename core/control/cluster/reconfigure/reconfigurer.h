// Reconfigurer puts a spec into effect in the running processes of a cluster on this host. It also
// owns the delivery of parameters to the instances, the upgrade of the engine version and the
// maintenance window.
//
// Invariants
// 1. After the start, nothing else modifies the running ClusterConfig.
// 2. Every step that can fail comes before the first one that takes effect, so a failed change
//    leaves the cluster and its files as they were.
// 3. The child processes read only ClusterConfig::AppliedConfigFile(), which this class writes.
//
// All methods run on the event loop's thread.
#pragma once

#include <string>
#include <vector>

#include "core/base/runtime/blocking_calls.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/reconfigure/config_change.h"
#include "core/control/cluster/reconfigure/engine_upgrade.h"
#include "core/control/cluster/reconfigure/instance_parameters.h"
#include "core/control/cluster/reconfigure/maintenance.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/spec_change.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {

class EndpointSockets;
class EventHistory;
class FailoverCoordinator;
class Supervisor;

/// Describes what one host has done with a revision of a spec.
struct HostOutcome {
  enum class State { kApplied, kPending, kFailed };

  std::string host;
  State state = State::kPending;
  std::string detail;  // The reason why it is not applied.
};

/// Describes the outcome of a configuration change in sentences for the user.
struct ChangeSummary {
  std::vector<std::string> applied;  // Changes that are in effect now.
  std::vector<std::string> pending;  // Changes that take effect when a process restarts.
  std::vector<std::string> warnings;
  uint64_t revision = 0;  // This and `hosts` are set only if several hosts share the change.
  std::vector<HostOutcome> hosts = {};
  /// The warnings of the check before an engine upgrade. SpecEditor moves them to `warnings`.
  std::vector<std::string> upgrade_warnings = {};
};
using ChangeCallback = ResultCallback<ChangeSummary>;

class Reconfigurer {
 public:
  struct Dependencies {
    TaskLoop& loop;
    const Clock& clock;
    ClusterConfig& config;
    ControlState& state;
    EndpointSockets& sockets;
    Supervisor& supervisor;
    FailoverCoordinator& failover;
    const ResourceStore& resources;
    EventHistory& events;
  };

  /// The dependencies must outlive the object.
  explicit Reconfigurer(const Dependencies& dependencies);
  Reconfigurer(const Reconfigurer&) = delete;

  /// Reports what a change to `wanted` would do, or why it is refused. Changes nothing.
  void Check(const ClusterConfig& wanted, EditPermissions permissions, const ChangeCallback& done);
  /// Reports an error if this host cannot apply a change that another host has checked.
  void Validate(const ClusterConfig& wanted, const StatusCallback& done);
  /// Examines the directories that `wanted` adds, on another thread.
  void CheckDirectories(const ClusterConfig& wanted, const StatusCallback& done);
  /// Lets the master key of `wanted` wrap the data keys, if it is a new one. This precedes the
  /// change, so that the spec never names a key that does not open the cluster.
  void PrepareMasterKey(const ClusterConfig& wanted, const StatusCallback& done);
  /// Puts a stored spec into effect. The caller waits for `done` before it calls this again.
  void Apply(const SpecCatalog::Cluster& wanted, const ChangeCallback& done);
  /// Returns true if a crash kept the proxy from following the latest change of the endpoints.
  bool has_unfinished_change() const;

  /// Decides whether the mounts of an AZ may change from the first argument to the second.
  using MountCheck = std::function<Status(const AzConfig& running, const AzConfig& wanted)>;
  void set_check_mounts(MountCheck check) { check_mounts_ = std::move(check); }
  /// Decides whether the storage nodes may change to those of `wanted`.
  using NodeCheck = std::function<Status(const ClusterConfig& wanted)>;
  void set_check_nodes(NodeCheck check) { check_nodes_ = std::move(check); }

  /// Returns a part of CheckDirectories(), which may block and must own everything that it uses.
  using DirectoryCheck = std::function<std::function<Status()>(const ClusterConfig& wanted)>;
  void AddDirectoryCheck(DirectoryCheck check) { directory_checks_.push_back(std::move(check)); }

  /// Wraps the data keys with the master key of `wanted`. It does nothing if that has been done.
  using KeyChange = std::function<void(const ClusterConfig& wanted, const StatusCallback& done)>;
  void set_change_master_key(KeyChange change) { change_master_key_ = std::move(change); }

  /// Follows the parts of the configuration file that belong to no cluster. It runs after each
  /// successful change with the file as applied, and may add to the summary of the change.
  using FileObserver = std::function<void(const Config& file, ChangeSummary* summary)>;
  void AddFileObserver(FileObserver observer) { file_observers_.push_back(std::move(observer)); }
  /// Decides whether a change must wait for a paused cluster to resume. If so, it returns true and
  /// calls `resumed` later.
  using PauseCheck = std::function<bool(bool needs_processes, StatusCallback resumed)>;
  void set_check_pause(PauseCheck check) { check_pause_ = std::move(check); }

  InstanceParameters& parameters() { return parameters_; }
  EngineUpgrade& engine_upgrade() { return engine_upgrade_; }
  Maintenance& maintenance() { return maintenance_; }

 private:
  /// Returns the differences to `wanted`, or the reason why they cannot be applied.
  StatusOr<ConfigChange> Compare(const ClusterConfig& wanted, EditPermissions permissions) const;
  Status CheckInstanceChanges(const ConfigChange& change, bool may_remove_writer) const;
  /// Checks new directories, resumes the cluster if the change needs its processes, and runs
  /// `next`.
  void WhenChangeable(const ClusterConfig& wanted, const StatusCallback& next);
  /// Adds the findings of the instances to the description of a change.
  void CheckInInstances(const ClusterConfig& wanted, ConfigChange change,
                        const ChangeCallback& done);
  void Commit(const DefinedCluster& wanted, const ParameterFindings& findings,
              const ChangeCallback& done);
  void NotifyFileObservers(ChangeSummary* summary) const;
  /// Logs a change and records it in the event history.
  void Announce(const ConfigChange& change);
  void ChangeInstances(const ConfigChange& change);
  void RemoveInstance(const std::string& id);

  const Clock& clock_;
  ClusterConfig& config_;
  EndpointSockets& sockets_;
  Supervisor& supervisor_;
  FailoverCoordinator& failover_;
  const ResourceStore& resources_;
  EventHistory& events_;

  MountCheck check_mounts_;
  NodeCheck check_nodes_;
  BlockingCalls blocking_;
  std::vector<DirectoryCheck> directory_checks_;
  KeyChange change_master_key_;
  std::vector<FileObserver> file_observers_;
  PauseCheck check_pause_;
  InstanceParameters parameters_;
  EngineUpgrade engine_upgrade_;
  Maintenance maintenance_;
};

}  // namespace sixfold::control
