// ClusterUpgrade replaces the outdated processes of one cluster on this host, one at a time, and
// then raises the cluster's feature level (docs/how-to/upgrade.md).
//
//   current --programs are installed--> pending --policy, or Start()--> running --> current
//                                          ^--- programs are installed --- failed <--'
//
// Invariants
// 1. Progress is not recorded but observed: a process is outdated if it does not run the installed
//    file. Only the states running and failed are durable, so the next sixfoldd resumes the first
//    and respects the second.
// 2. Processes other than sixfoldd are replaced only while this host has the turn (HostTurn).
// 3. The level rises only if no upgrade is running or has failed, and all processes and installed
//    programs of all hosts support it. Until then, the previous release can be installed again.
// 4. sixfoldd is not replaced while a master key is unusable, because it then holds the only usable
//    form of a data key.
//
// After an AZ has moved to another host, the processes that know its former address are outdated
// too, and are replaced regardless of the policy. The storage daemons come last then, and only they
// need the turn: none can stop before a new writer process has admitted the copies of that AZ.
//
// The object has no timer while there is nothing to do. All methods run on the event loop's thread.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/release/release.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/host/supervisor/process_table.h"
#include "core/control/host/upgrade/host_upgrade.h"
#include "core/control/host/upgrade/replacement.h"

namespace sixfold::control {

class ControlState;
class EndpointSockets;
class PeerHosts;

enum class UpgradeState {
  kCurrent,  // All processes run the installed programs.
  kPending,  // Some do not, and no upgrade has been started.
  kRunning,
  kFailed,  // An upgrade has stopped, and does not continue by itself.
};
inline std::string_view NameOf(UpgradeState state) {
  constexpr std::string_view kNames[] = {"current", "pending", "running", "failed"};
  return kNames[static_cast<size_t>(state)];
}

struct UpgradeStatus {
  struct ProcessRelease {
    UpgradedProcess process;
    Release release;
  };

  std::string cluster;
  UpgradeState state = UpgradeState::kCurrent;
  UpgradePolicy policy = UpgradePolicy::kImmediate;
  uint32_t feature_level = 1;
  std::optional<Release> installed;  // Empty if the installed programs are not one release.
  std::string step;                  // What a running upgrade is doing.
  std::string problem;               // Why the upgrade has failed or cannot start.
  std::vector<ProcessRelease> processes;
  SessionCounts sessions;  // The totals since sixfoldd started.

  size_t CountOutdated() const {
    return std::ranges::count_if(processes, [](const auto& each) { return each.process.outdated; });
  }
};

/// Returns the feature level of the cluster, and stores it if none is stored. Returns an error if
/// this sixfoldd does not support it.
StatusOr<uint32_t> OpenFeatureLevel(const ClusterConfig& config, bool has_copies);

/// Records durably that these processes were started before an AZ moved to another host.
Status RecordOutdatedAddresses(ControlState& state, const RecordedProcesses& processes);

struct UpgradeEvent {
  std::string message;
  bool failure = false;
  std::string instance;  // Empty if the event concerns the cluster.
};

class ClusterUpgrade {
 public:
  struct Dependencies {
    ReplacementContext cluster;
    HostUpgrade& host;
    ControlState& state;
    const PeerHosts& peers;
    const EndpointSockets& sockets;
    std::function<void(const UpgradeEvent&)> record_event;
    /// Returns a token that keeps the cluster from pausing for as long as it exists.
    std::function<std::shared_ptr<const void>()> prevent_pause = [] { return nullptr; };
    std::function<bool()> master_key_is_usable = [] { return true; };
  };

  /// The dependencies must outlive the object. `level` is the result of OpenFeatureLevel().
  /// `adopted` is true if the cluster continues with the processes of an earlier sixfoldd.
  ClusterUpgrade(const Dependencies& dependencies, uint32_t level, bool adopted);
  ~ClusterUpgrade();

  /// Starts an upgrade regardless of the policy, or repeats one that has failed. Does nothing if
  /// one is running or no process is outdated. Returns an error, and changes nothing, if the
  /// installed programs cannot be used.
  Status Start();
  /// Upgrades now or in the maintenance window, according to the policy.
  void OnProgramsInstalled();
  /// Stops the running upgrade and reports `reason`.
  void Fail(const Status& reason);

  UpgradeStatus Describe() const;
  /// Returns this cluster's part of the host report.
  UpgradeReport Report() const { return {turn_.claims(), level_, supported_level_, failed()}; }
  /// Returns true if a process that RecordOutdatedAddresses() has named is still running.
  bool HasOutdatedAddresses() const;
  bool running() const { return running_; }
  bool failed() const { return !failure_.empty(); }
  bool master_key_is_usable() const { return master_key_is_usable_(); }
  uint32_t level() const { return level_; }
  const std::string& cluster_id() const { return cluster_.config.id; }
  HostUpgrade& host() const { return host_; }
  const EndpointSockets& sockets() const { return sockets_; }

 private:
  void SchedulePoll();
  void Poll();
  bool IsDueByPolicy() const;
  /// Polls the current step, or chooses the next.
  void Advance(uint64_t now_ms);
  void ChooseStep(uint64_t now_ms);
  void FinishStep();
  void Finish();
  void RaiseLevel();
  /// Returns the highest level that this host's processes and installed programs all support.
  uint32_t FindSupportedLevel() const;

  std::vector<UpgradedProcess> Processes() const;
  bool AnyOutdated() const;
  bool HasOutdatedAddresses(const Supervised& process) const;
  /// Stores the state durably. An empty `failure` with `running` false removes the record.
  Status Record(bool running, const std::string& failure);
  void Announce(const std::string& message, bool failure = false);

  const ReplacementContext cluster_;
  HostUpgrade& host_;
  ControlState& state_;
  const PeerHosts& peers_;
  const EndpointSockets& sockets_;
  const std::function<void(const UpgradeEvent&)> record_event_;
  const std::function<std::shared_ptr<const void>()> prevent_pause_;
  const std::function<bool()> master_key_is_usable_;

  TextMap outdated_starts_;    // The start times of those processes, by name.
  bool follows_move_ = false;  // The running upgrade has found one of them.
  uint32_t level_;
  uint32_t supported_level_;  // The last result of FindSupportedLevel().
  bool awaits_policy_ = false;
  bool running_ = false;
  std::string failure_;
  std::shared_ptr<const void> pause_prevention_;  // Set while an upgrade is running.
  HostTurn turn_;
  std::unique_ptr<Replacement> step_;
  std::string activity_;  // What a running upgrade is doing.
  SessionCounts sessions_;
  EventLoop::Watch poll_;
};

}  // namespace sixfold::control
