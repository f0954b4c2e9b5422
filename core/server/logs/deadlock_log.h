// DeadlockLog retains the latest deadlock on this instance, in the format of the InnoDB monitor,
// for SHOW ENGINE INNODB STATUS. If innodb_print_all_deadlocks is on, every deadlock is also
// written to the instance's log.
//
// DeadlockLog is thread-safe.
#pragma once

#include <string>

#include "core/base/clock.h"
#include "core/base/mutex.h"

namespace sixfold::txn {
struct Deadlock;
}

namespace sixfold::server {

class ConnectionRegistry;
class GlobalVariables;
class Instance;

class DeadlockLog {
 public:
  DeadlockLog(const Clock& clock, Instance& instance, const GlobalVariables& globals,
              const ConnectionRegistry& connections)
      : clock_(clock), instance_(instance), globals_(globals), connections_(connections) {}
  /// Stores a description of `deadlock` as the latest one, and logs it if
  /// innodb_print_all_deadlocks is on.
  void Record(const txn::Deadlock& deadlock);
  /// Returns the description of the latest deadlock, or an empty string if none has occurred.
  std::string latest() const;

 private:
  std::string Describe(const txn::Deadlock& deadlock) const;

  const Clock& clock_;
  Instance& instance_;
  const GlobalVariables& globals_;
  const ConnectionRegistry& connections_;
  mutable Mutex mutex_;
  std::string latest_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
