// LocalInstance supervises the process of an instance on this host, reads its status page and
// detects hangs.
//
// An instance is hung in any of these cases:
// - Its main thread has exited `hang_after_ms` ago, but another one still waits for a disk.
// - The status page shows busy sessions, but no worker has made progress for `hang_after_ms`.
// - The control socket does not answer a probe on a new connection within `hang_after_ms`. This
//   detects a stopped process, which may have no busy sessions.
//
// A process that is using CPU time is not hung, because a long statement is no reason for a
// failover. Time during which sixfoldd itself was not running does not count.
#pragma once

#include <string>

#include "core/control/host/supervisor/instance.h"
#include "core/control/host/supervisor/process_table.h"

namespace sixfold::control {

class LocalInstance final : public Instance {
 public:
  /// Adds a row to `table`, which must outlive the instance.
  LocalInstance(EventLoop& loop, ProcessTable& table, const ClusterConfig& config,
                const InstanceConfig& instance, const Supervised::Hooks& hooks);
  ~LocalInstance() override { table_.Remove(process_); }

  /// Reads the status page and checks for a hang. An unusually long gap since the previous poll
  /// means that sixfoldd was not running, and is not counted against the instance.
  void Poll(uint64_t now_ms) override;
  bool running() const override { return process_.running(); }
  bool unknown() const override { return false; }
  uint64_t pid() const override { return process_.identity().pid; }
  uint64_t start_time() const override { return process_.identity().start_time; }
  uint64_t restarts() const override { return process_.restarts(); }
  uint64_t seen_ms() const override { return polled_ms_; }
  std::optional<CpuTime> cpu_time() const override;
  Call SendRequest(std::string_view request, uint64_t timeout_ms, Call::Done done) override;
  void Kill() override { process_.Kill(); }
  void Terminate() override { process_.Terminate(); }

  /// Identifies a start of the engine by the PID and InstanceStatus::engine_starts.
  using EngineRun = std::pair<uint64_t, uint32_t>;
  EngineRun engine_run() const { return {pid(), page_ ? page_->engine_starts : 0}; }
  /// Records that `run` has received the request `configuration` (see InstanceParameters), and that
  /// the changes in `pending` need a restart. Does nothing if that run has ended.
  void RecordConfigured(EngineRun run, std::string configuration, std::vector<std::string> pending);
  /// Returns true if `configuration` is the last one that the current run has received.
  bool IsConfigured(const std::string& configuration) const {
    return configuration_ == configuration && configured_run_ == engine_run();
  }

  Supervised& process() { return process_; }
  const Supervised& process() const { return process_; }

 private:
  /// Discards what is known about a process that has exited.
  void ForgetProcess(const ProcessEnd& end);
  /// Updates hung() from the status page. `asleep_ms` is the time for which sixfoldd itself was not
  /// running.
  void CheckProgress(uint64_t now_ms, uint64_t asleep_ms);
  void CheckStuckInExit(uint64_t now_ms);
  void Probe(uint64_t now_ms);
  /// Returns true if a process that has made no progress for `stalled_ms` is only waiting for a CPU
  /// or, within limits, for a disk.
  bool IsWaitingForHost(uint64_t stalled_ms) const;

  struct Effort {
    uint64_t cpu_ms = 0;
    uint64_t read_bytes = 0;
  };
  Effort MeasureEffort() const;
  /// Returns true if the process has worked since `before`, which was measured `elapsed_ms` ago.
  bool HasWorked(const Effort& before, uint64_t elapsed_ms) const;

  EventLoop& loop_;
  const ClusterConfig& config_;
  ProcessTable& table_;
  Supervised& process_;
  std::string configuration_;  // The last one sent to the process; empty if none.
  EngineRun configured_run_;
  topology::InstanceStatusReader reader_;
  uint64_t polled_ms_ = 0;
  uint64_t alive_ms_ = 0;
  uint64_t progress_ = 0;
  std::optional<Effort> progressed_effort_;  // Measured when progress stopped.
  uint64_t progressed_ms_ = 0;               // When it last made progress or was idle.
  bool probe_failed_ = false;
  uint64_t probed_ms_ = 0;
  uint64_t unanswered_ms_ = 0;  // The total timeout of the probes since the last answer.
  topology::PendingCall probe_;
};

}  // namespace sixfold::control
