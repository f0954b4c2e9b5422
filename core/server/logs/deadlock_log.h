// The latest deadlock of this instance's transactions, told as InnoDB's monitor tells it: SHOW
// ENGINE INNODB STATUS has it, and with innodb_print_all_deadlocks each one goes to the instance's
// log. Thread-safe.
#pragma once

#include <string>

#include "core/base/mutex.h"

namespace sixfold::txn {
struct Deadlock;
}

namespace sixfold::server {

class Server;

class DeadlockLog {
 public:
  explicit DeadlockLog(Server& server) : server_(server) {}
  void Note(const txn::Deadlock& deadlock);
  /// Empty: there was none.
  std::string latest() const;

 private:
  std::string Describe(const txn::Deadlock& deadlock) const;

  Server& server_;
  mutable Mutex mutex_;
  std::string latest_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
