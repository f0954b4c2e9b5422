// Shares the checkpoint thread between the checkpointer and the background jobs that need it to
// themselves, such as scrubs and moves of protection groups. A job works in short steps. It starts
// one from its tick if a step is due and the thread is free, so the order of the ticks decides
// whose step runs.
//
// Invariants:
// 1. The checkpointer goes first, unless it has kept the jobs waiting for kMaxWaitMs. The jobs then
//    get one step, so a checkpoint never waits for more than that.
// 2. The jobs take turns among themselves.
// 3. Every job is ticked once per Tick(), even while the thread is busy.
//
// Must be used only on the home thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/clock.h"

namespace sixfold::storage {

class JobScheduler {
 public:
  using TickFunction = std::function<void()>;

  static constexpr uint64_t kMaxWaitMs = 250;

  /// `is_busy` returns true while the checkpoint thread is taken. `clock` must outlive this object.
  JobScheduler(const Clock& clock, std::function<bool()> is_busy, TickFunction tick_checkpointer,
               std::vector<TickFunction> jobs)
      : clock_(clock),
        is_busy_(std::move(is_busy)),
        tick_checkpointer_(std::move(tick_checkpointer)),
        jobs_(std::move(jobs)) {}

  /// Ticks the checkpointer and all jobs.
  void Tick();

 private:
  void TickCheckpointer();
  void TickJobs();
  /// Calls `tick`, and returns true if it has taken the thread.
  bool TakesThread(const TickFunction& tick) const;

  const Clock& clock_;
  const std::function<bool()> is_busy_;
  const TickFunction tick_checkpointer_;
  const std::vector<TickFunction> jobs_;
  size_t next_job_ = 0;
  /// The time at which the checkpointer first took the thread after the jobs last found it free.
  std::optional<uint64_t> waiting_since_ms_;
};

}  // namespace sixfold::storage
