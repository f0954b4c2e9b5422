// Instance is sixfoldd's view of one DB instance: whether its process is running, what its status
// page (core/cluster/topology/instance_status.h) says, and whether it is hung. LocalInstance
// observes a process on this host directly. RemoteInstance relies on the reports of another host's
// sixfoldd.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/topology/epoch_routing.h"
#include "core/cluster/topology/instance_prober.h"
#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/topology.h"
#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

/// Holds a sample of a process's CPU usage.
struct CpuTime {
  uint64_t used_ms = 0;  // The CPU time used since the process started.
  uint64_t cpus = 0;     // The number of CPUs on its host.
};

class Instance {
 public:
  explicit Instance(InstanceConfig config) : instance_(std::move(config)) {}
  virtual ~Instance() = default;

  /// Refreshes the state that the accessors return.
  virtual void Poll(uint64_t now_ms) = 0;
  virtual bool running() const = 0;
  /// Returns true if there is no current report from the sixfoldd of the instance's host.
  virtual bool unknown() const = 0;
  virtual uint64_t pid() const = 0;
  virtual uint64_t start_time() const = 0;
  virtual uint64_t restarts() const = 0;
  /// Returns a monotonic time at or after which the current state was observed.
  virtual uint64_t seen_ms() const = 0;
  /// Returns the CPU usage as of seen_ms(), or nullopt if it is unknown.
  virtual std::optional<CpuTime> cpu_time() const { return std::nullopt; }
  /// Sends a request to the instance's control socket.
  virtual Call SendRequest(std::string_view request, uint64_t timeout_ms, Call::Done done) = 0;
  /// Tells the instance to drain its connections before a shutdown. `done` runs when the process
  /// can exit without disturbing clients, or after `drain_timeout_ms`.
  Call Drain(uint64_t drain_timeout_ms, Call::Done done) {
    constexpr uint64_t kReplyMarginMs = 1'000;
    return SendRequest(EncodeCommand(messages::DrainCommand{drain_timeout_ms}),
                       drain_timeout_ms + kReplyMarginMs, std::move(done));
  }
  /// Sends SIGKILL to the process, which is then restarted. Does nothing for a remote instance.
  virtual void Kill() = 0;
  /// Sends SIGTERM to the process, which is then restarted. Does nothing for a remote instance.
  virtual void Terminate() = 0;

  const InstanceConfig& config() const { return instance_; }
  /// Sets the AZ whose copies the instance's next process will read.
  void SetAz(const std::string& az) { instance_.az = az; }
  void SetTier(uint32_t tier) { instance_.tier = tier; }
  const std::string& id() const { return instance_.id; }
  /// Returns the status page of the running process, or nullopt if it has not published one.
  const std::optional<topology::InstanceStatus>& page() const { return page_; }
  /// Returns page() or the answer to the last probe of a remote instance, whichever is newer.
  const std::optional<topology::InstanceStatus>& latest() const {
    return latest_ms() > seen_ms() ? probe_result_->status : page_;
  }
  /// Returns a monotonic time at or after which latest() was observed.
  uint64_t latest_ms() const {
    return std::max(seen_ms(), probe_result_ ? probe_result_->answered_ms : 0);
  }
  /// Returns true if a client of this host's proxy would reach the process.
  bool reachable() const { return (probe_result_ ? probe_result_->status : page_).has_value(); }
  bool ready() const { return page_ && page_->state == topology::InstanceState::kReady && !hung_; }
  bool writer() const { return page_ && page_->role == topology::InstanceRole::kWriter; }
  /// Returns true if the instance was the writer and storage now rejects its writes.
  bool fenced() const { return page_ && page_->state == topology::InstanceState::kFenced; }
  bool hung() const { return hung_; }
  /// Returns true if the global variable `super_read_only` is on, so that no account can write.
  bool super_read_only() const { return super_read_only_; }
  /// Returns true for the writer of a cluster that is the standby of a blue/green deployment.
  bool standby() const { return standby_; }
  /// Returns true if a backtrack keeps the instance from serving clients, or has ended its process.
  bool backtracking() const { return backtracking_; }
  /// Returns true if the engine's own server is not running, although the instance is.
  bool engine_down() const { return page_ && page_->engine_down; }
  /// Returns true if the instance is ready and no backtrack or seeding keeps clients away from it.
  bool serves_clients() const { return ready() && !engine_down() && !backtracking_; }
  /// Returns the configuration changes that take effect at the next restart: parameter names,
  /// "class" and "az".
  const std::vector<std::string>& pending_reboot() const { return pending_reboot_; }
  /// Returns the state with which the instance appears in the topology record.
  topology::MemberState member_state() const {
    return hung_ ? topology::MemberState::kDown
                 : topology::MemberStateOf(unknown() ? latest() : page_);
  }

 protected:
  InstanceConfig instance_;
  std::optional<topology::InstanceStatus> page_;
  std::optional<topology::ProbeResult> probe_result_;  // It is empty for a local instance.
  bool hung_ = false;
  bool super_read_only_ = false;
  bool standby_ = false;
  bool backtracking_ = false;
  std::vector<std::string> pending_reboot_;
};

}  // namespace sixfold::control
