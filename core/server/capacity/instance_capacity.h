// InstanceCapacity applies the resources of an instance while it runs: those of its class, or those
// of the capacity that CapacityPolicy chooses for a serverless instance. It sets the limits on
// workers and memory, and publishes them in the status page.
//
// Invariants
// 1. A statement fails for lack of memory only at the limits of the maximum capacity. If it needs
//    more than the current capacity allows, the capacity grows before the statement continues.
// 2. A change closes no session and ends no transaction.
//
// The class is thread-safe.
#pragma once

#include <cstdint>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/cluster/config/instance_resources.h"
#include "core/server/capacity/capacity_policy.h"
#include "core/server/capacity/parallel_threads.h"
#include "core/server/limits/session_limits.h"

namespace sixfold::topology {
struct InstanceStatusPage;
}

namespace sixfold::server {

class WorkerPool;

/// Holds what this process has consumed since it started.
struct ProcessConsumption {
  uint64_t cpu_us = 0;
  uint64_t read_bytes = 0;  // The bytes that it read from disks rather than from the page cache.

  static ProcessConsumption Measure();
};

/// Returns the number of CPUs of this host, which is at least 1.
uint64_t HostCpus();

class InstanceCapacity final : private MemoryProvider {
 public:
  /// Describes the resources that the instance has now.
  struct State {
    double acu = 0;  // 0 for a provisioned instance.
    uint64_t workers = 0;
    uint64_t memory_bytes = 0;
  };

  /// Applies `resources`. The other arguments must outlive the object.
  InstanceCapacity(const Clock& clock, const InstanceResources& resources, MemoryLimits& memory,
                   WorkerPool& pool, topology::InstanceStatusPage& page);

  /// Applies a new class or range.
  void Resize(const InstanceResources& resources);
  /// Keeps the capacity at or above `acu`, as far as the range allows. 0 ends that.
  void Follow(double acu);
  /// Measures the load since the previous call and adjusts the capacity of a serverless instance.
  /// Call it once a second, from one thread.
  void Sample();

  State state() const;
  InstanceResources resources() const;
  /// Returns the threads for parallel query, whose number follows that of the workers.
  ParallelThreads& parallel_threads() { return parallel_threads_; }

 private:
  void ProvideMemory(int64_t session_bytes) override;
  CapacitySample MeasureLoad();
  uint64_t MeasureMemory();
  CapacityBounds bounds() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Sets the capacity, or the closest one in the range, and the limits that follow from it. It
  /// does not allocate, because ProvideMemory() runs inside the allocator.
  void Apply(double acu) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const Clock& clock_;
  MemoryLimits& memory_;
  WorkerPool& pool_;
  topology::InstanceStatusPage& page_;
  const uint64_t host_cpus_ = HostCpus();
  ParallelThreads parallel_threads_;

  // Only Sample() uses these values of its previous call.
  uint64_t sampled_ns_ = clock_.MonotonicNanos();
  uint64_t sampled_cpu_us_ = ProcessConsumption::Measure().cpu_us;
  uint64_t sampled_wait_ns_ = 0;
  int64_t peak_session_bytes_ = 0;  // The peak since free memory was returned to the kernel.

  mutable Mutex mutex_;
  InstanceResources resources_ ABSL_GUARDED_BY(mutex_);
  double followed_acu_ ABSL_GUARDED_BY(mutex_) = 0;
  CapacityPolicy policy_ ABSL_GUARDED_BY(mutex_);
  State state_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
