// Supervised keeps one child process running for as long as it is wanted. It adopts the recorded
// process if that is still alive, and otherwise starts a new one. When the process exits, it is
// restarted after a delay. The delay doubles up to `restart_delay_ms_max`, and returns to
// `restart_delay_ms_min` once a process has run for a second. A process that exits with
// kRestartExitStatus is restarted at once. An auxiliary process has delays from 100 ms to 10 s.
//
//   idle -> running <-> waiting (backoff)
//           running -> stopping -> idle, or running if it is wanted by then
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/process.h"

namespace sixfold::control {

/// A kind depends only on those before it. An upgrade replaces the processes in this order.
enum class ProcessKind {
  kStorage,      // The storage daemon of an AZ.
  kStorageNode,  // The daemon of an additional storage node.
  kReadServer,
  kBackup,
  kReplicator,
  kInstance,
  kProxy,
  kRdsApi,
  kPublisher,
  kEtcd,  // It is not a program of Sixfold, so an upgrade leaves it running.
};

/// The subject of a process is the AZ, storage node or instance that it serves. It is empty for a
/// kind of which a cluster has only one process on each host.
struct ProcessTraits {
  std::string_view program;
  std::string_view name_prefix;  // The name of a process is this, followed by its subject.
  std::string_view subject_option;
  /// False if the process exits with sixfoldd, and so is neither adopted nor upgraded by itself.
  bool outlives_daemon = true;
  /// True if the cluster works without the process, which is therefore restarted less eagerly.
  bool is_auxiliary = false;
};

const ProcessTraits& TraitsOf(ProcessKind kind);

/// Returns the name under which a process is recorded and shown, such as "storage-az-a".
std::string ProcessName(ProcessKind kind, std::string_view subject = "");

class Supervised {
 public:
  struct Context {
    EventLoop& loop;
    const Clock& clock;
    ControlState& state;
    const ClusterSettings& settings;
  };
  /// Holds the callbacks that run before and after each start, and after each exit. Any may be
  /// null.
  struct Hooks {
    std::function<void(const Supervised&, ProcessSpec*)> complete_spec;
    std::function<void(bool adopted)> started;
    std::function<void(const ProcessEnd&)> ended;
  };

  /// Starts nothing. `recorded` is the process that an earlier sixfoldd has started.
  Supervised(const Context& context, ProcessKind kind, std::string subject, ProcessSpec spec,
             Hooks hooks, std::optional<ProcessIdentity> recorded = {});

  /// Starts or stops the process if that differs from its current state. A new process starts only
  /// after the previous one has exited.
  void SetWanted(bool wanted);
  /// Makes the process wanted if the recorded one is still running.
  void AdoptIfRunning() {
    if (has_survivor()) SetWanted(true);
  }
  /// Makes the process unwanted, and stops it with SIGTERM, followed by SIGKILL after
  /// `stop_timeout_ms`. `done` runs when it has exited, or immediately if it is not running.
  void Stop(std::function<void()> done);
  /// Stops a wanted process like Stop(), and then starts another one without a delay.
  void Replace();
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

  ProcessKind kind() const { return kind_; }
  const std::string& subject() const { return subject_; }
  const std::string& name() const { return spec_.name; }
  const std::string& log_file() const { return spec_.log_file; }
  bool wanted() const { return wanted_; }
  /// Returns true if the process has been told to stop and has not exited yet.
  bool stopping() const { return stopping_; }
  /// Returns true if the recorded process is running and has not been adopted yet.
  bool has_survivor() const;
  /// Returns the pid, or 0 if no process is running.
  uint64_t pid() const { return identity().pid; }
  /// Returns why the wanted process last exited or could not be started, or an empty string.
  const std::string& failure() const { return failure_; }
  bool running() const { return process_ != nullptr; }
  ProcessIdentity identity() const { return process_ ? process_->identity() : ProcessIdentity{}; }
  uint64_t restarts() const { return restarts_; }
  /// Returns how the most recent process ended, or nullopt if none has ended yet.
  const std::optional<ProcessEnd>& last_end() const { return last_end_; }

 private:
  void Spawn();
  void SpawnAfter(uint64_t delay_ms);
  /// Returns the next delay before a restart.
  uint64_t BackOff();
  void OnEnd(const ProcessEnd& end);
  void Started(std::unique_ptr<Process> process, bool adopted);

  const Context context_;
  const ProcessKind kind_;
  const std::string subject_;
  const ProcessSpec spec_;
  const Hooks hooks_;
  std::optional<ProcessIdentity> recorded_;
  std::unique_ptr<Process> process_;
  std::unique_ptr<Process> ended_process_;  // Retained until its callback has returned.
  std::map<uint64_t, std::unique_ptr<Process>> predecessors_;  // By pid.
  bool exit_expected_ = false;
  bool wanted_ = false;
  bool stopping_ = false;
  std::string failure_;
  std::vector<std::function<void()>> stopped_;
  uint64_t started_ms_ = 0;
  uint64_t delay_ms_ = 0;  // The previous delay, or 0 to start with the shortest one.
  uint64_t restarts_ = 0;
  std::optional<ProcessEnd> last_end_;
  EventLoop::Watch timer_;  // The backoff delay or the stop timeout.
};

/// Returns the last non-empty line of a log, to explain why a child process failed to start.
/// Returns an empty string if there is none.
std::string LastLogLine(const std::string& path);

}  // namespace sixfold::control
