// Reconfigurer changes the configuration of a running cluster: it applies the configuration file,
// edits that file on behalf of an API, and adds and removes the readers of auto scaling. It also
// owns the delivery of parameters to the instances and the maintenance window.
//
// Invariants
// 1. After the start, nothing else modifies the running ClusterConfig.
// 2. Every step that can fail comes before the first one that takes effect, so a failed change
//    leaves the cluster and its files as they were.
// 3. The child processes read only the applied copy of the configuration file, never the file that
//    the operator edits.
// 4. Edits run one at a time, under the lock that sixfoldctl also takes to edit the file.
//
// In a file-defined cluster with several hosts, a ChangeDistributor takes over each change, and
// then calls ApplyHere() on every host.
//
// All methods run on the event loop's thread.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/reconfigure/config_change.h"
#include "core/control/reconfigure/config_file.h"
#include "core/control/reconfigure/instance_parameters.h"
#include "core/control/reconfigure/maintenance.h"
#include "core/control/supervisor/callbacks.h"

namespace sixfold::control {

class EndpointSockets;
class EtcdTopologyStore;
class EventHistory;
class FailoverCoordinator;
class Supervisor;

/// Describes what one host has done with a revision of the shared configuration.
struct HostOutcome {
  enum class State { kApplied, kPending, kFailed };

  std::string host;
  State state = State::kPending;
  std::string detail;  // The reason or, for kApplied, a problem with the host's file.
};

/// Describes the outcome of a configuration change in sentences for the user.
struct ChangeSummary {
  std::vector<std::string> applied;  // Changes that are in effect now.
  std::vector<std::string> pending;  // Changes that take effect when a process restarts.
  std::vector<std::string> warnings;
  uint64_t revision = 0;  // This and `hosts` are set only if several hosts share the change.
  std::vector<HostOutcome> hosts = {};
};
using ChangeCallback = ResultCallback<ChangeSummary>;

/// Returns the edits for the cluster as the configuration file defines it when their turn has come.
/// It may be called several times.
using EditPlan = std::function<StatusOr<ConfigEdits>(const ClusterConfig& cluster)>;

struct EditPermissions {
  bool force = false;  // Allows the removal of the last cluster endpoint or of all instances.
  bool may_remove_writer = false;
  bool overwrite = false;  // Allows a file to undo changes that were made on other hosts.
};

/// Carries changes to all hosts of a cluster. The methods replace those of Reconfigurer.
class ChangeDistributor {
 public:
  virtual ~ChangeDistributor() = default;
  /// Makes the edits of `plan` or, if it is empty, applies the configuration file.
  virtual void Submit(const EditPlan& plan, EditPermissions permissions,
                      const ChangeCallback& done) = 0;
  virtual void DryRun(const Config& file, EditPermissions permissions,
                      const ChangeCallback& done) = 0;
  virtual void Reload(const ChangeCallback& done) = 0;
};

class Reconfigurer {
 public:
  struct Dependencies {
    const Clock& clock;
    ClusterConfig& config;
    ControlState& state;
    EndpointSockets& sockets;
    Supervisor& supervisor;
    FailoverCoordinator& failover;
    EtcdTopologyStore* etcd;  // Null on a single host.
    const ResourceStore& resources;
    EventHistory& events;
  };

  /// The dependencies must outlive the object. `config_path` is the configuration file.
  Reconfigurer(const Dependencies& dependencies, std::string config_path);
  Reconfigurer(const Reconfigurer&) = delete;

  /// Reads the configuration file and applies it.
  void Apply(EditPermissions permissions, const ChangeCallback& done);
  /// Does the same after a signal or a restart, when the file may well be unchanged.
  void Reload(const ChangeCallback& done);
  /// Reports what Apply() would do if the file contained `config`, without changing anything.
  void DryRun(const StatusOr<Config>& config, EditPermissions permissions,
              const ChangeCallback& done);
  /// Queues an edit of the configuration file. The edited file is written and applied, or neither.
  void Edit(const ConfigEdit& edit, bool force, const ChangeCallback& done);
  /// Queues several edits, which take effect together or not at all.
  void Edit(const EditPlan& plan, EditPermissions permissions, const ChangeCallback& done);
  /// `distributor` must outlive the last change.
  void set_distributor(ChangeDistributor* distributor) { distributor_ = distributor; }
  /// Does what DryRun() does, for this host only.
  void DryRunHere(const Config& config, EditPermissions permissions, const ChangeCallback& done);
  /// Returns an error if this host cannot apply a configuration that another host has checked.
  Status ValidateHere(const StatusOr<Config>& config) const;
  /// Applies such a configuration to this host only, without reading or writing the file.
  void ApplyHere(const Config& config, const ChangeCallback& done);

  /// Delivers parameters to the instances that lack them, and starts the next queued edit.
  void Poll(uint64_t now_ms);

  /// Replaces the readers that auto scaling has created. On several hosts this only stores them in
  /// etcd, and `done` receives Unavailable if this host is not the leader.
  void ProposeScaledReaders(const std::vector<InstanceConfig>& readers, const StatusCallback& done);
  /// Adds and removes readers to match those in etcd. Does nothing on a single host.
  void SyncScaledReaders(uint64_t now_ms);

  /// Decides whether the mounts of an AZ may change from the first argument to the second.
  using MountCheck = std::function<Status(const AzConfig& running, const AzConfig& wanted)>;
  void set_check_mounts(MountCheck check) { check_mounts_ = std::move(check); }
  /// Decides whether the storage nodes may change to those of `wanted`.
  using NodeCheck = std::function<Status(const ClusterConfig& wanted)>;
  void set_check_nodes(NodeCheck check) { check_nodes_ = std::move(check); }

  /// Prepares an encrypted cluster for the configuration `wanted`.
  struct EncryptionHooks {
    std::function<Status(const ClusterConfig& wanted)> check_directories;
    /// Wraps the data keys with the master key of `wanted`. This precedes the change, because the
    /// configuration must never name a key that does not open the cluster.
    std::function<void(const ClusterConfig& wanted, const StatusCallback& done)> change_master_key;
  };
  void set_encryption_hooks(EncryptionHooks hooks) { encryption_ = std::move(hooks); }

  /// Follows the parts of the configuration file that belong to no cluster. It runs after each
  /// successful change with the file as applied, and may add to the summary of the change.
  using FileObserver = std::function<void(const Config& file, ChangeSummary* summary)>;
  void AddFileObserver(FileObserver observer) { file_observers_.push_back(std::move(observer)); }
  /// Decides whether a change must wait for a paused cluster to resume. If so, it returns true and
  /// calls `resumed` later.
  using PauseCheck = std::function<bool(bool needs_processes, StatusCallback resumed)>;
  void set_check_pause(PauseCheck check) { check_pause_ = std::move(check); }

  const std::string& config_path() const { return config_path_; }
  InstanceParameters& parameters() { return parameters_; }
  Maintenance& maintenance() { return maintenance_; }

 private:
  struct PreparedChange;
  struct ChangeRequest {
    EditPlan plan;  // If empty, the file is applied as it is.
    ChangeCallback done;
    EditPermissions permissions;
    std::vector<ParameterChange> checked = {};  // The changes that an instance has validated.
    ParameterFindings findings = {};            // The result of that validation.
    std::optional<Config> agreed = {};          // Replaces the file in ApplyHere().
    EncryptionConfig rewrapped = {};            // The master key that the request has changed to.
  };

  void StartNextEdit();
  void Execute(ChangeRequest request);
  /// Returns true if the request has been put off until the cluster has resumed.
  bool AwaitsResume(const PreparedChange& prepared, const ChangeRequest& request);
  /// Returns true if the request has been put off until a new master key wraps the data keys.
  bool AwaitsMasterKey(const PreparedChange& prepared, ChangeRequest request);
  /// Validates a change. `own` is the configuration file that the operator edits, which does not
  /// list the readers created by auto scaling ("scaled readers").
  StatusOr<PreparedChange> PrepareChange(const StatusOr<Config>& own,
                                         EditPermissions permissions) const;
  StatusOr<PreparedChange> PrepareChange(ClusterConfig wanted, const std::string& text,
                                         bool may_remove_writer = false) const;
  StatusOr<Config> EditedByPlan(const Config& before, const EditPlan& plan) const;
  /// Adds the scaled readers to the configuration, as far as the limit on instances allows.
  StatusOr<Config> WithReaders(const StatusOr<Config>& own) const;
  void CommitChange(const PreparedChange& prepared, const ChangeCallback& done);
  /// Writes both the configuration file and its applied copy, or neither.
  Status WriteConfigFiles(const PreparedChange& prepared) const;
  /// Returns true if the applied copy has the same `rds_api` section as `file`.
  bool IsRdsApiApplied(const Config& file) const;
  void NotifyFileObservers(ChangeSummary* summary) const;
  /// Logs a change and records it in the event history.
  void Announce(const ConfigChange& change);
  void ChangeInstances(const ConfigChange& change);
  void RemoveInstance(const std::string& id);
  /// Replaces the scaled readers on this host and leaves the rest as it was last applied.
  void ApplyScaledReaders(const std::vector<InstanceConfig>& readers, const StatusCallback& done);
  /// Returns the scaled readers that etcd lists or, if there is no etcd or it has not been read
  /// yet, those of the running configuration. Omits readers whose host is not in `cluster`.
  StatusOr<std::vector<InstanceConfig>> AgreedReaders(const ClusterConfig& cluster) const;

  const Clock& clock_;
  ClusterConfig& config_;
  EndpointSockets& sockets_;
  Supervisor& supervisor_;
  FailoverCoordinator& failover_;
  EtcdTopologyStore* const etcd_;
  const ResourceStore& resources_;
  EventHistory& events_;
  const std::string config_path_;

  ChangeDistributor* distributor_ = nullptr;
  MountCheck check_mounts_;
  NodeCheck check_nodes_;
  EncryptionHooks encryption_;
  std::vector<FileObserver> file_observers_;
  PauseCheck check_pause_;
  InstanceParameters parameters_;
  Maintenance maintenance_;
  std::deque<ChangeRequest> edits_;  // Bounded by the number of API clients.
  bool editing_ = false;             // An edit that has left the queue is in progress.
  uint64_t next_reader_sync_ms_ = 0;
};

}  // namespace sixfold::control
