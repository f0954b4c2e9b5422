// Defines a mutex, a scoped lock and a condition variable that Clang's thread safety analysis
// understands (https://clang.llvm.org/docs/ThreadSafetyAnalysis.html). They wrap the standard
// library's types, which have no annotations in libstdc++.
//
// Declare the data that a mutex protects with ABSL_GUARDED_BY(mutex_). Declare a function that
// needs the caller to hold it with ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_).
#pragma once

#include <absl/base/thread_annotations.h>

#include <condition_variable>
#include <cstdint>
#include <mutex>

// Clang 14 recognizes a scoped unlock only with this attribute, for which Abseil has no macro.
#if defined(__clang__)
#define SIXFOLD_RELEASES_EXCLUSIVE(mutex) __attribute__((release_capability(mutex)))
#else
#define SIXFOLD_RELEASES_EXCLUSIVE(mutex)
#endif

namespace sixfold {

/// Provides mutual exclusion between the threads of one process. It is not recursive.
class ABSL_LOCKABLE Mutex {
 public:
  void Lock() ABSL_EXCLUSIVE_LOCK_FUNCTION() { mutex_.lock(); }
  void Unlock() ABSL_UNLOCK_FUNCTION() { mutex_.unlock(); }

  /// Returns true and holds the mutex if it was free. Never blocks.
  bool TryLock() ABSL_EXCLUSIVE_TRYLOCK_FUNCTION(true) { return mutex_.try_lock(); }

  /// Tells the analysis that the caller holds the mutex, where it cannot see that, as in a lambda.
  /// Checks nothing at run time.
  void AssertHeld() const ABSL_ASSERT_EXCLUSIVE_LOCK() {}

 private:
  friend class ConditionVariable;

  std::mutex mutex_;
};

/// Holds a mutex from construction to destruction, except between Unlock() and Lock().
class ABSL_SCOPED_LOCKABLE MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) ABSL_EXCLUSIVE_LOCK_FUNCTION(mutex) : mutex_(mutex) {
    mutex_.Lock();
  }
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;
  ~MutexLock() ABSL_UNLOCK_FUNCTION() {
    if (held_) mutex_.Unlock();
  }

  /// Releases the mutex before the end of the scope.
  void Unlock() ABSL_UNLOCK_FUNCTION() {
    held_ = false;
    mutex_.Unlock();
  }

  /// Acquires the mutex again after Unlock().
  void Lock() ABSL_EXCLUSIVE_LOCK_FUNCTION() {
    mutex_.Lock();
    held_ = true;
  }

 private:
  Mutex& mutex_;
  bool held_ = true;
};

/// Releases a mutex that the caller holds, and acquires it again at the end of the scope, also when
/// an exception is thrown.
class ABSL_SCOPED_LOCKABLE MutexUnlock {
 public:
  explicit MutexUnlock(Mutex& mutex) SIXFOLD_RELEASES_EXCLUSIVE(mutex) : mutex_(mutex) {
    mutex_.Unlock();
  }
  MutexUnlock(const MutexUnlock&) = delete;
  MutexUnlock& operator=(const MutexUnlock&) = delete;
  ~MutexUnlock() ABSL_UNLOCK_FUNCTION() { mutex_.Lock(); }

 private:
  Mutex& mutex_;
};

/// Lets a thread sleep until another thread changes state that a Mutex protects. A wait can end
/// spuriously, so the caller tests its condition in a loop.
class ConditionVariable {
 public:
  /// Releases `mutex`, sleeps until notified, and acquires `mutex` again.
  void Wait(Mutex& mutex) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex);

  /// Waits like Wait(), but for at most `timeout_us` microseconds. Returns false on timeout.
  bool WaitFor(Mutex& mutex, int64_t timeout_us) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex);

  void NotifyOne() { condition_.notify_one(); }
  void NotifyAll() { condition_.notify_all(); }

 private:
  std::condition_variable condition_;
};

}  // namespace sixfold
