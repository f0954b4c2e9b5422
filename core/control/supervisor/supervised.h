// Supervised keeps one child process running. It adopts the recorded process if that is still
// alive, and otherwise starts a new one. When the process exits, it is restarted after a delay. The
// delay doubles up to `restart_delay_ms_max`, and returns to `restart_delay_ms_min` once a process
// has run for a second. A process that exits with kRestartExitStatus is restarted at once.
//
//   idle -> running <-> waiting (backoff)
//           running -> stopping -> stopped
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/supervisor/process.h"

namespace sixfold::control {

class Supervised {
  /// Holds the callbacks that run after each start and each exit of the process.
 public:
  struct Events {
    std::function<void(bool adopted)> started;
    std::function<void(const ProcessEnd&)> ended;
  };

  /// Starts nothing. `make_spec` is called before each start of the process.
  Supervised(EventLoop& loop, const Clock& clock, ControlState& state,
             const ClusterSettings& settings, std::string name,
             std::function<ProcessSpec()> make_spec, Events events);

  /// Adopts `recorded` if that process is still running, and otherwise starts a new one.
  void Start(std::optional<ProcessIdentity> recorded);
  /// Stops the process until the next Start() with SIGTERM, followed by SIGKILL after
  /// `stop_timeout_ms`. `done` runs when the process has exited, or immediately if it is not
  /// running.
  void Stop(std::function<void()> done);
  /// Sends SIGKILL to the process, which is then restarted.
  void Kill();
  /// Sends SIGTERM to the process, which is then restarted.
  void Terminate();
  /// Marks the exit of the current process as planned. The next process then starts at once, and
  /// the exit does not count as a restart.
  void ExpectExit() { exit_expected_ = running(); }
  /// Starts the next process while the current one keeps running as a predecessor. A predecessor is
  /// not restarted. It receives SIGTERM from Stop(), or from the next sixfoldd.
  Status StartSuccessor();
  void SignalPredecessors(int signal_number);

  const std::string& name() const { return name_; }
  bool running() const { return process_ != nullptr; }
  ProcessIdentity identity() const { return process_ ? process_->identity() : ProcessIdentity{}; }
  uint64_t restarts() const { return restarts_; }
  /// Returns how the most recent process ended, or nullopt if none has ended yet.
  const std::optional<ProcessEnd>& last_end() const { return last_end_; }

 private:
  void Spawn();
  void OnEnd(const ProcessEnd& end);
  void Started(std::unique_ptr<Process> process, bool adopted);

  EventLoop& loop_;
  const Clock& clock_;
  ControlState& state_;
  const ClusterSettings& settings_;
  std::string name_;
  std::function<ProcessSpec()> make_spec_;
  Events events_;
  std::unique_ptr<Process> process_;
  std::unique_ptr<Process> ended_process_;  // Retained until its callback has returned.
  std::map<uint64_t, std::unique_ptr<Process>> predecessors_;  // By pid.
  bool exit_expected_ = false;
  bool stopping_ = false;
  std::vector<std::function<void()>> stopped_;
  uint64_t started_ms_ = 0;
  uint64_t delay_ms_ = 0;
  uint64_t restarts_ = 0;
  std::optional<ProcessEnd> last_end_;
  EventLoop::Watch timer_;  // The backoff delay or the stop timeout.
};

/// Returns the last non-empty line of a log, to explain why a child process failed to start.
/// Returns an empty string if there is none.
std::string LastLogLine(const std::string& path);

}  // namespace sixfold::control
