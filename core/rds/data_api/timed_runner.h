// TimedRunner runs the statements of a request on a thread of their own, so that the request can
// end at its deadline whatever the database does. The class is thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>

#include "core/base/mutex.h"
#include "core/rds/protocol/json.h"

namespace sixfold::rds {

class DatabaseConnection;

class TimedRunner {
 public:
  /// The limit on statements that continue after their requests have timed out.
  static constexpr size_t kMaxContinuing = 32;

  struct Task {
    std::shared_ptr<DatabaseConnection> connection;
    /// Uses the connection. It may outlast the request, so it must own what it refers to.
    std::function<Json()> run;
    uint64_t timeout_ms = 0;
    bool continue_after_timeout = false;
  };

  TimedRunner();
  /// Disconnects the statements that are still running, and waits for their threads.
  ~TimedRunner();

  /// Returns the result of the task, or throws its exception. After the timeout, interrupts the
  /// connection unless the task continues, and throws StatementTimeoutException.
  Json Run(Task task);

 private:
  struct Running;

  /// Takes over `running` if there is room for it.
  bool TryContinue(Running& running);

  Mutex mutex_;
  std::list<Running> continuing_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::rds
