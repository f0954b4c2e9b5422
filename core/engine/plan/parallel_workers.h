// Defines ParallelWorkers, through which a statement borrows idle processor cores for parallel
// query (core/engine/exec/parallel). core/server implements it for each session.
#pragma once

#include <cstdint>
#include <functional>

namespace sixfold {
class MemoryAccount;
class WorkMonitor;
}  // namespace sixfold

namespace sixfold::plan {

/// The events that the Aurora_pq_* status variables count.
enum class ParallelEvent : uint8_t {
  kNotChosen,  // A large scan cannot be divided, or its transaction rules out parallel query.
  kThrottled,  // A large scan runs serially because no core is idle.
  kStarted,    // A scan was divided among threads.
  kExecuted,   // Such a scan has ended without a failure.
  kFailed,     // Such a scan was abandoned or completed serially.
};

/// Lends threads to the statements of one session. All methods except Count() are thread-safe.
class ParallelWorkers {
 public:
  virtual ~ParallelWorkers() = default;

  /// Returns the number of threads that may work on statements at the same time, at least 1.
  virtual uint32_t CoreLimit() const = 0;
  /// Returns that limit minus the running or queued statements and the lent threads. If the result
  /// is negative, lent threads must end their work as soon as they can.
  virtual int IdleCores() const = 0;
  /// Starts `work`, which must not throw, on another thread. Returns false if no core is idle.
  virtual bool TryStart(std::function<void()> work) = 0;

  /// Returns the account to which a lent thread must charge its memory.
  virtual MemoryAccount& memory_account() = 0;
  /// Returns the monitor that enforces KILL, the time limit and the memory limit of the statement.
  virtual WorkMonitor& monitor() = 0;

  /// Updates the status variables. Only the session's thread may call this.
  virtual void Count(ParallelEvent event) = 0;
};

}  // namespace sixfold::plan
