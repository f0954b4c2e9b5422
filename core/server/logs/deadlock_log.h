// The latest deadlock of this instance's transactions, told as InnoDB's monitor tells it: SHOW
// ENGINE INNODB STATUS has it, and with innodb_print_all_deadlocks each one goes to the instance's
// log. Thread-safe.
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
  void Note(const txn::Deadlock& deadlock);
  /// Empty: there was none.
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
