// StandbyRunner keeps a Standby running on a reader. It starts one when the volume has had a
// writer, and a new one whenever that ends. A failure of the standby never keeps the instance from
// becoming the writer. Thread-safe.
#pragma once

#include <functional>

#include "core/postgres/roles/standby.h"

namespace sixfold::postgres {

class StandbyRunner {
 public:
  /// Writes the configuration files for a new run of PostgreSQL. It is called on another thread.
  using PrepareLaunch = std::function<StatusOr<Launch>()>;

  /// Starts the first standby after `delay_us`.
  StandbyRunner(const Standby::Dependencies& dependencies, PrepareLaunch prepare, int64_t delay_us);
  ~StandbyRunner();

  /// Blocks until PostgreSQL has been killed. No standby starts until Resume().
  void Suspend();
  void Resume();
  /// Blocks until PostgreSQL has been killed. The reason completes "restarting PostgreSQL: ".
  void Restart(const Status& reason);
  void Signal(int number);

  /// Returns the last measured lag. It grows with the time if that measurement is not recent.
  uint64_t LagMicros() const;
  /// Returns true if a standby is expected to serve clients soon, for the first time.
  bool is_first_start() const { return is_first_start_ && !parts_.status.is_serving; }

 private:
  /// Returns the time to wait before the next call.
  int64_t RunOnce();
  bool Register(Standby* standby);

  const Standby::Dependencies parts_;
  const PrepareLaunch prepare_;
  std::atomic<bool> is_first_start_ = true;
  EndLatch stop_;
  Mutex mutex_;
  bool is_suspended_ ABSL_GUARDED_BY(mutex_) = false;
  Standby* standby_ ABSL_GUARDED_BY(mutex_) = nullptr;
  BackgroundThread thread_;
};

}  // namespace sixfold::postgres
