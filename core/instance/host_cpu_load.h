// Measures whether the host's CPUs are nearly saturated, by any processes.
#pragma once

#include <cstdint>
#include <istream>

namespace sixfold::instance {

/// Compares successive readings of /proc/stat (proc(5)). Not thread-safe.
class HostCpuLoad {
 public:
  /// Reads the first line of `proc_stat`. Returns true if the CPUs were idle for at most 30% of the
  /// last measured period. Returns false if the line is malformed.
  bool IsBusy(std::istream& proc_stat);

 private:
  uint64_t total_ticks_ = 0;  // The readings at the end of the last period.
  uint64_t idle_ticks_ = 0;
  bool busy_ = false;
};

}  // namespace sixfold::instance
