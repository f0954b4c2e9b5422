#include "core/rds/data_api/timed_runner.h"

#include <chrono>
#include <future>

#include "core/rds/data_api/data_api_errors.h"
#include "core/rds/data_api/database_connection.h"

namespace sixfold::rds {

struct TimedRunner::Running {
  /// It is weak, so that the connection closes as soon as the task has finished.
  std::weak_ptr<DatabaseConnection> connection;
  std::future<Json> result;  // Its destructor waits for the thread.

  bool Finishes(uint64_t timeout_ms) const {
    return result.wait_for(std::chrono::milliseconds(timeout_ms)) == std::future_status::ready;
  }
};

TimedRunner::TimedRunner() = default;

TimedRunner::~TimedRunner() {
  for (const Running& running : continuing_)
    if (const auto connection = running.connection.lock()) connection->Disconnect();
}

Json TimedRunner::Run(Task task) {
  // std::async() would keep what the function owns for as long as the future exists.
  auto run_once = [run = std::move(task.run)]() mutable { return std::exchange(run, nullptr)(); };
  Running running{task.connection, std::async(std::launch::async, std::move(run_once))};
  if (running.Finishes(task.timeout_ms)) return running.result.get();
  if (task.continue_after_timeout && TryContinue(running))
    throw AwsError(kStatementTimeout, "The request timed out. The statement continues to run.");
  task.connection->Interrupt();
  throw AwsError(
      kStatementTimeout,
      "The request timed out, and its session was ended. If the statement commits, it "
      "may or may not have taken effect. All other uncommitted changes were rolled back.");
}

bool TimedRunner::TryContinue(Running& running) {
  MutexLock lock(mutex_);
  continuing_.remove_if([](const Running& other) { return other.Finishes(0); });
  if (continuing_.size() >= kMaxContinuing) return false;
  continuing_.push_back(std::move(running));
  return true;
}

}  // namespace sixfold::rds
