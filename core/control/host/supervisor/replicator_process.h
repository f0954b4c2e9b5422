// ReplicatorProcess runs `sixfold-replicator` on this host while the cluster is a member of a
// global cluster, writes its settings, polls its status and sends it commands
// (docs/internals/formats/global.md). It makes no decisions; fleet/global/local_member.h does.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/replicator.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/process_table.h"

namespace sixfold::control {

/// Describes a member's replication for the health check.
struct ReplicationHealth {
  std::string problem;    // Empty if there is none.
  bool unseeded = false;  // True until a new secondary has the rows of the primary.
};

class ReplicatorProcess {
 public:
  /// Reads the settings, and adopts the process of an earlier sixfoldd. The references must outlive
  /// the object.
  ReplicatorProcess(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                    ProcessTable& table);

  /// Starts or stops the process, and polls its status. It runs if the cluster has settings and
  /// `on_this_host` is set. Call it periodically.
  void Poll(bool on_this_host);

  /// Stores the settings durably if they differ, or removes them.
  Status Configure(const std::optional<topology::ReplicatorSettings>& settings);
  const std::optional<topology::ReplicatorSettings>& settings() const { return settings_; }
  /// Sends a command, in place of any other that is pending. Repeating the pending command, or one
  /// that has just failed, does nothing.
  void Command(const std::string& request);
  /// Returns the last command if the current process has carried it out, or an empty string.
  const std::string& completed_command() const { return completed_; }
  /// Returns why the last command was refused, or an empty string.
  const std::string& refusal() const { return refusal_; }
  /// Returns the last status of the current process.
  const std::optional<topology::ReplicatorStatus>& status() const { return status_; }
  /// Returns FailedPrecondition while the volume is being seeded, and so has no consistent rows.
  Status CheckNotSeeding() const;
  /// Sets the function that runs when the state, the role or the generation has changed.
  void set_observer(std::function<void()> observer) { observer_ = std::move(observer); }

  const ReplicationHealth& health() const { return health_; }
  void set_health(ReplicationHealth health) { health_ = std::move(health); }
  /// Returns true if this host is responsible for the process, even if it is not running.
  bool wanted() const { return child_.wanted(); }
  const Supervised& process() const { return child_; }

 private:
  void RequestStatus();
  void OnReply(const topology::ReplicatorStatus& status);
  void OnExit();

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  Supervised& child_;
  std::optional<topology::ReplicatorSettings> settings_;
  bool reload_due_ = false;

  std::optional<topology::ReplicatorStatus> status_;
  Call status_call_;
  uint64_t next_status_ms_ = 0;
  std::string command_;
  Call command_call_;
  uint64_t retry_command_ms_ = 0;
  std::string completed_;
  std::string refusal_;
  ReplicationHealth health_;
  std::function<void()> observer_;
};

}  // namespace sixfold::control
