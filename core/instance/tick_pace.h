// TickPace chooses the period of an instance's tick, which publishes its status and watches the
// volume. The period is short while clients work or the volume changes, and long otherwise.
#pragma once

#include <cstdint>
#include <tuple>
#include <utility>

#include "core/cluster/topology/instance_status.h"

namespace sixfold::instance {

class TickPace {
 public:
  static constexpr uint64_t kBusyPeriodUs = 10'000;
  static constexpr uint64_t kIdlePeriodUs = 200'000;

  /// Returns the time until the next tick. Call it after each tick has published `page`.
  uint64_t NextPeriodUs(const topology::InstanceStatusPage& page) {
    const Progress progress{page.worker_progress, page.epoch, page.durable_lsn, page.applied_lsn};
    const bool changed = std::exchange(progress_, progress) != progress;
    // A reader that has lost the writer's heartbeat must soon show that a new writer is there.
    const bool active = changed || page.busy > 0 || page.replica_lag_us > kIdlePeriodUs;
    quiet_ticks_ = active ? 0 : quiet_ticks_ + 1;
    return quiet_ticks_ < kQuietTicks ? kBusyPeriodUs : kIdlePeriodUs;
  }

 private:
  static constexpr uint64_t kQuietTicks = 50;
  using Progress = std::tuple<uint64_t, uint64_t, uint64_t, uint64_t>;

  Progress progress_;
  uint64_t quiet_ticks_ = 0;
};

}  // namespace sixfold::instance
