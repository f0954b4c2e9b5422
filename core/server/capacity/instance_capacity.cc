#include "core/server/capacity/instance_capacity.h"

#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "core/base/os/process_memory.h"
#include "core/cluster/topology/instance_status.h"
#include "core/instance/instance_memory.h"
#include "core/server/worker_pool.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kRusageBlockBytes = 512;
/// Free memory is returned to the kernel when the sessions have released this much.
constexpr int64_t kTrimAfterBytes = 128 << 20;

uint64_t MicrosOfTimeval(const timeval& time) {
  return static_cast<uint64_t>(time.tv_sec) * 1'000'000 + static_cast<uint64_t>(time.tv_usec);
}

}  // namespace

ProcessConsumption ProcessConsumption::Measure() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  return {MicrosOfTimeval(usage.ru_utime) + MicrosOfTimeval(usage.ru_stime),
          static_cast<uint64_t>(usage.ru_inblock) * kRusageBlockBytes};
}

uint64_t HostCpus() { return std::max(1u, std::thread::hardware_concurrency()); }

InstanceCapacity::InstanceCapacity(const Clock& clock, const InstanceResources& resources,
                                   MemoryLimits& memory, WorkerPool& pool,
                                   topology::InstanceStatusPage& page)
    : clock_(clock), memory_(memory), pool_(pool), page_(page), parallel_threads_(page.busy, 1) {
  memory_.provider = this;
  Resize(resources);
}

void InstanceCapacity::Resize(const InstanceResources& resources) {
  // An instance with a class spreads its connections over all loops, because it may grow later and
  // a connection never changes its loop.
  pool_.UseLoops(resources.has_class || resources.workers == 0 ? pool_.loop_count()
                                                               : resources.workers);
  MutexLock lock(mutex_);
  resources_ = resources;
  memory_.SetMaximum(resources.memory_bytes);
  Apply(std::max(state_.acu, CapacityForMemory(static_cast<uint64_t>(memory_.pool->bytes()))));
}

void InstanceCapacity::Follow(double acu) {
  MutexLock lock(mutex_);
  followed_acu_ = acu;
  Apply(state_.acu);
}

void InstanceCapacity::ProvideMemory(int64_t session_bytes) {
  MutexLock lock(mutex_);
  Apply(std::max(state_.acu, CapacityForMemory(static_cast<uint64_t>(session_bytes))));
}

void InstanceCapacity::Sample() {
  if (!resources().range) return;
  const CapacitySample sample = MeasureLoad();
  MutexLock lock(mutex_);
  if (resources_.range) Apply(policy_.Next(state_.acu, sample, bounds()));
}

CapacitySample InstanceCapacity::MeasureLoad() {
  const uint64_t now_ns = clock_.MonotonicNanos();
  const uint64_t cpu_us = ProcessConsumption::Measure().cpu_us;
  const uint64_t wait_ns = pool_.limit().waited_ns();
  const auto elapsed_ns =
      static_cast<double>(std::max<uint64_t>(1, now_ns - std::exchange(sampled_ns_, now_ns)));
  const auto used_us = static_cast<double>(cpu_us - std::exchange(sampled_cpu_us_, cpu_us));
  const auto waited_ns = static_cast<double>(wait_ns - std::exchange(sampled_wait_ns_, wait_ns));
  return {.seconds = elapsed_ns / 1e9,
          .cpus = used_us * 1000 / elapsed_ns,
          .memory_bytes = MeasureMemory(),
          .queue_length = waited_ns / elapsed_ns};
}

uint64_t InstanceCapacity::MeasureMemory() {
  const int64_t session_bytes = std::max<int64_t>(0, memory_.pool->bytes());
  peak_session_bytes_ = std::max(peak_session_bytes_, session_bytes);
  // The allocator retains freed memory, which would count as in use.
  if (peak_session_bytes_ - session_bytes >= kTrimAfterBytes) {
    ::malloc_trim(0);
    peak_session_bytes_ = session_bytes;
  }
  return std::max(static_cast<uint64_t>(session_bytes),
                  PrivateMemoryBytes(static_cast<uint64_t>(::getpid())));
}

CapacityBounds InstanceCapacity::bounds() const {
  return {resources_.range->min_acu, resources_.range->max_acu, followed_acu_};
}

void InstanceCapacity::Apply(double acu) {
  if (resources_.range) {
    acu = bounds().Clamp(acu);
    state_ = {acu, WorkersOfCapacity(acu), MemoryBytesOfCapacity(acu)};
  } else {
    state_ = {0, resources_.workers == 0 ? host_cpus_ : resources_.workers,
              instance::EffectiveMemoryBytes(resources_.memory_bytes)};
  }
  // The host itself enforces a limit that is not below its number of CPUs.
  const bool limited = resources_.has_class && state_.workers < host_cpus_;
  pool_.limit().SetLimit(limited ? state_.workers : WorkerLimit::kUnlimited);
  parallel_threads_.set_cores(static_cast<uint32_t>(std::min(state_.workers, host_cpus_)));
  memory_.SetCurrent(state_.memory_bytes);
  page_.capacity_steps.store(static_cast<uint32_t>(state_.acu / kAcuStep));
  page_.workers.store(static_cast<uint32_t>(state_.workers));
  page_.memory_bytes.store(state_.memory_bytes);
}

InstanceCapacity::State InstanceCapacity::state() const {
  MutexLock lock(mutex_);
  return state_;
}

InstanceResources InstanceCapacity::resources() const {
  MutexLock lock(mutex_);
  return resources_;
}

}  // namespace sixfold::server
