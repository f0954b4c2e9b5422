#include "core/instance/host_cpu_load.h"

#include <array>
#include <numeric>
#include <string>

namespace sixfold::instance {

bool HostCpuLoad::IsBusy(std::istream& proc_stat) {
  constexpr size_t kIdleColumn = 3, kIoWaitColumn = 4;
  constexpr uint64_t kPeriodTicksMin = 40;  // Fewer ticks give too coarse a percentage.
  constexpr uint64_t kIdlePercentMax = 30;
  std::string label;
  std::array<uint64_t, 8> columns{};
  proc_stat >> label;
  for (uint64_t& ticks : columns) proc_stat >> ticks;
  if (!proc_stat || label != "cpu") return false;

  const uint64_t total = std::accumulate(columns.begin(), columns.end(), uint64_t{0});
  const uint64_t idle = columns[kIdleColumn] + columns[kIoWaitColumn];
  if (total - total_ticks_ < kPeriodTicksMin) return busy_;
  busy_ = idle <= idle_ticks_ + (total - total_ticks_) * kIdlePercentMax / 100;
  total_ticks_ = total;
  idle_ticks_ = idle;
  return busy_;
}

}  // namespace sixfold::instance
