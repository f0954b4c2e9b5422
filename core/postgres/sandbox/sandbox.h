// Sandbox runs one program of PostgreSQL in namespaces that hide the host's files and processes,
// because a database superuser can run any command. sandbox_init.h describes the inside.
//
// A thread of the object reads the program's output. All methods are thread-safe. If this process
// dies, the program is killed.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/runtime/background_thread.h"
#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold::postgres {

struct SandboxSpec {
  std::string directory;             // The instance's working directory (sandbox_layout.h).
  std::vector<std::string> command;  // The absolute path of the program, and its arguments.
  int client_channel = -1;           // If it is valid, the program gets the handoff library too.
  // These two are called on the sandbox's thread.
  std::function<void(std::string_view line)> on_output = [](std::string_view) {};
  std::function<void(const Status& outcome)> on_exit = [](const Status&) {};
};

class Sandbox {
 public:
  /// Blocks until the sandbox exists. Returns InvalidArgument, with the remedy, if the host does
  /// not permit one.
  static StatusOr<std::unique_ptr<Sandbox>> Start(SandboxSpec spec);
  /// Runs a program that does not use the data directory, and returns as Wait() does.
  static Status Run(SandboxSpec spec);
  /// Kills the program and waits for it. Its FUSE requests must be answered meanwhile.
  ~Sandbox();

  /// Returns the descriptor with which the data directory was mounted. Call it once.
  UniqueFd TakeFuseDevice() { return std::move(fuse_device_); }
  /// Sends a signal to the program. SIGSTOP and SIGCONT go to all its processes.
  void Signal(int number);
  /// Blocks until all processes have been sent SIGKILL, so that none acts again.
  void Kill();
  /// Returns the result of Wait(), or nothing while a process is left.
  std::optional<Status> outcome() const;
  /// Blocks until all processes have ended. Unless the program's exit status is 0, returns
  /// FailedPrecondition with its last lines of output.
  Status Wait() const;

 private:
  explicit Sandbox(SandboxSpec spec) : spec_(std::move(spec)) {}
  Status Spawn();
  Status ReceiveFuseDevice();
  void Watch(pid_t pid, int output);
  void AddLine(std::string_view line);

  const SandboxSpec spec_;
  UniqueFd control_;
  UniqueFd fuse_device_;
  std::deque<std::string> last_lines_;  // Only the thread uses it.
  mutable Mutex mutex_;
  mutable ConditionVariable ended_;
  std::optional<Status> outcome_ ABSL_GUARDED_BY(mutex_);
  BackgroundThread thread_;
};

}  // namespace sixfold::postgres
