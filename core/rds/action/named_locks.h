// NamedLocks serializes the actions that work on the same resource. It is thread-safe.
#pragma once

#include <set>
#include <string>

#include "core/base/mutex.h"

namespace sixfold::rds {

class NamedLocks {
 public:
  /// Holds the lock with one name until the end of the scope.
  class Guard {
   public:
    /// Waits for the lock. Throws ServiceUnavailable after 30 seconds, which also ends a deadlock.
    Guard(NamedLocks& locks, std::string name);
    ~Guard();
    Guard(const Guard&) = delete;
    Guard& operator=(const Guard&) = delete;

   private:
    NamedLocks& locks_;
    const std::string name_;
  };

  /// Locks a resource. `type` is the resource type of its ARN, such as "cluster".
  [[nodiscard]] Guard Lock(const std::string& type, const std::string& name) {
    return {*this, type + " " + name};
  }

 private:
  Mutex mutex_;
  ConditionVariable released_;
  std::set<std::string> held_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::rds
