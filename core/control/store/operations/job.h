// Job runs a program as a child of sixfoldd and reads its progress and result, which are JSON lines
// on its standard output (docs/internals/formats/backup-jobs.md).
//
// Invariants
// 1. The child is killed when sixfoldd exits or the Job object is destroyed.
// 2. Two attempts with the same lock file never run at once, even across a restart of sixfoldd. The
//    child waits for the lock before it executes the program.
// 3. A child that ends without printing a result or an error is started again, until
//    `max_attempts` is reached.
// 4. The completion callback runs once, after the child has ended, and never from within a method
//    of Job. It may destroy the Job.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/base/unique_fd.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/operations/operation_record.h"

namespace sixfold::control {

struct JobSpec {
  std::vector<std::string> arguments;  // The first is the program's path.
  std::string log_file;                // Standard error is appended here.
  std::string lock_file;               // Empty if attempts may overlap.
  uint64_t timeout_ms = 0;             // The limit for all attempts together; 0 means none.
  std::string input = {};              // Standard input. Unlike the arguments, it may hold secrets.
  int max_attempts = 3;                // It must be 1 for a job that is not safe to repeat.
};

class Job {
 public:
  using OnProgress = std::function<void(const OperationProgress& progress)>;

  /// Starts the job in the loop's next round. `done` receives the result or the
  /// error. `on_progress` may be empty, and must not destroy the Job.
  Job(EventLoop& loop, JobSpec spec, OnProgress on_progress, ResultCallback<JsonObject> done);
  /// Kills the child, without waiting for it or running the callback.
  ~Job();
  Job(const Job&) = delete;

  /// Kills the child. The callback receives kCancelled, unless the child had printed its outcome.
  void Cancel();

 private:
  void StartAttempt();
  Status Spawn();
  void Abort(const Status& reason);
  void ReadOutput();
  void HandleLine(const std::string& line);
  void OnExit();
  void Finish(StatusOr<JsonObject> outcome);

  EventLoop& loop_;
  const JobSpec spec_;
  const OnProgress on_progress_;
  ResultCallback<JsonObject> done_;
  int attempts_ = 0;
  int pid_ = 0;  // The running child, or 0.
  UniqueFd pidfd_;
  UniqueFd output_;
  std::string partial_line_;
  std::optional<StatusOr<JsonObject>> outcome_;  // The result or error that the child printed.
  Status abort_reason_;
  EventLoop::Watch next_attempt_;
  EventLoop::Watch timeout_;
  EventLoop::Watch readable_;
  EventLoop::Watch exited_;
};

}  // namespace sixfold::control
