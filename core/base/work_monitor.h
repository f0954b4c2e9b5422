// Lets code that does not know its session honor KILL, timeouts and the memory limit.
//
// A loop or recursion whose length a client controls calls CountWork(). After a few thousand units,
// or after the thread's memory account has grown, the thread's WorkMonitor runs and may throw.
// Without a monitor CountWork() has no effect. Do not call it from a destructor, or while a shared
// structure is inconsistent.
#pragma once

#include <cstddef>
#include <cstdint>

namespace sixfold {

/// Decides whether the work of a thread may continue.
class WorkMonitor {
 public:
  virtual ~WorkMonitor() = default;
  /// Throws if the work must stop.
  virtual void Check() = 0;
  /// Returns true if a large allocation may proceed. It must not allocate.
  virtual bool AllowsAllocation(size_t bytes) const = 0;
};

namespace internal {
inline constinit thread_local WorkMonitor* work_monitor = nullptr;
inline constinit thread_local int64_t work_until_check = 0;
void RunWorkMonitor();
}  // namespace internal

/// Records work of the calling thread. One unit is about one token, tree node or character.
inline void CountWork(size_t units = 1) {
  internal::work_until_check -= static_cast<int64_t>(units);
  if (internal::work_until_check < 0) [[unlikely]]
    internal::RunWorkMonitor();
}

/// Installs the calling thread's monitor until the end of the scope.
class WorkMonitorScope {
 public:
  explicit WorkMonitorScope(WorkMonitor* monitor);
  ~WorkMonitorScope() { internal::work_monitor = outer_; }
  WorkMonitorScope(const WorkMonitorScope&) = delete;
  WorkMonitorScope& operator=(const WorkMonitorScope&) = delete;

 private:
  WorkMonitor* const outer_;
};

/// Marks work that must not stop halfway, such as a commit. Its memory is counted, never refused.
class UninterruptibleScope : WorkMonitorScope {
 public:
  UninterruptibleScope() : WorkMonitorScope(nullptr) {}
};

}  // namespace sixfold
