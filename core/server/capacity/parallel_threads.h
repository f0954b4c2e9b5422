// ParallelThreads runs the workers of parallel queries on the cores that statements leave idle.
//
// Invariants
// 1. Work starts only while the running and queued statements and the busy threads of this class
//    together are fewer than the instance's workers. Work is never queued.
// 2. Statements never wait for these threads. If too many statements arrive, IdleCores() becomes
//    negative, and the work ends itself after its current key range.
//
// Threads are created on demand and are kept until the object is destroyed. The class is
// thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>

namespace sixfold::server {

class ParallelThreads {
 public:
  /// `statements` counts the statements that are queued or running, and must outlive the object.
  ParallelThreads(const std::atomic<uint32_t>& statements, uint32_t cores);
  /// Waits for the work that is running.
  ~ParallelThreads();

  /// Returns the number of threads that may work on statements at the same time.
  uint32_t cores() const { return cores_.load(std::memory_order_relaxed); }
  void set_cores(uint32_t cores) { cores_.store(cores, std::memory_order_relaxed); }
  /// Returns cores() minus the statements and the busy threads of this class.
  int IdleCores() const;

  /// Starts `work`, which must not throw, on another thread. Returns false if no core is idle.
  bool TryStart(std::function<void()> work);

 private:
  struct Shared;

  void RunThread();

  const std::atomic<uint32_t>& statements_;
  std::atomic<uint32_t> cores_;
  std::atomic<uint32_t> busy_{0};  // The work that has started and not ended.
  const std::unique_ptr<Shared> shared_;
};

}  // namespace sixfold::server
