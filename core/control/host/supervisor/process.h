// Process tracks one child process through a pidfd. The process is either spawned here or adopted
// from a previous sixfoldd; in both cases its exit is noticed immediately. Each child runs in its
// own session, so that it survives Ctrl-C in a terminal and a crash of sixfoldd.
#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/runtime/blocking_call.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/control/store/state/control_state.h"

namespace sixfold::control {

/// Describes how to start a child process.
struct ProcessSpec {
  void AddArguments(std::initializer_list<std::string> more) {
    arguments.insert(arguments.end(), more);
  }

  std::string name;                      // For example "storage-az-a", "db-1" or "proxy".
  std::vector<std::string> arguments;    // The first is the program's path.
  std::string log_file;                  // Standard output and error are appended here.
  std::vector<std::string> environment;  // "NAME=value", added to sixfoldd's environment.
  std::vector<int> inherited;            // These become the child's descriptors 3, 4 and so on.
  std::string control_group;             // The group's directory; empty to stay in sixfoldd's.
};

/// Describes how a process ended. `exit_status` is -1 if the process was killed by `signal` or if
/// its status is unknown, as it is for an adopted process.
struct ProcessEnd {
  int exit_status = -1;
  int signal = 0;
  std::string ToString() const;
};

class Process {
 public:
  using OnEnd = std::function<void(const ProcessEnd&)>;

  /// Starts a child process. The program runs only after `state` has recorded the child durably, so
  /// a crash of sixfoldd cannot leave an unrecorded process behind. If that fails or the program
  /// cannot be executed, the child exits with status 127.
  static StatusOr<std::unique_ptr<Process>> Spawn(EventLoop& loop, ControlState& state,
                                                  const ProcessSpec& spec, OnEnd on_end);
  /// Starts tracking an existing process. Returns NotFound if it is no longer running.
  static StatusOr<std::unique_ptr<Process>> Adopt(EventLoop& loop, const ProcessIdentity& identity,
                                                  OnEnd on_end);

  const ProcessIdentity& identity() const { return identity_; }
  void Signal(int signal_number);

 private:
  Process(EventLoop& loop, const ProcessIdentity& identity, UniqueFd pidfd, OnEnd on_end);

  ProcessIdentity identity_;
  UniqueFd pidfd_;
  OnEnd on_end_;
  EventLoop::Watch ended_;
};

/// Kills a process. The returned call ends when it has exited, or after five seconds.
BlockingCall KillProcess(const ProcessIdentity& process);

/// Works like fork(2), but the child has the default action for the signals that sixfoldd handles
/// or ignores, and blocks none. A plain fork() leaves a moment in which the child runs the event
/// loop's handler. That writes to a pipe which the parent reads, so a SIGTERM for the child would
/// shut down sixfoldd.
pid_t ForkChild();

/// Redirects the standard error of a forked child to a log, or exits with status 127. The parent
/// must not open the log, because its disk may hang.
void OpenLogInChild(const char* path);

}  // namespace sixfold::control
