// Reads the state and start time of a process from /proc; see proc_pid_stat(5).
#pragma once

#include <cstdint>

#include "core/base/status.h"

namespace sixfold {

struct ProcessStat {
  char state = 0;  // The state of the main thread, such as 'R', 'T' (stopped) or 'Z' (zombie).
  /// Clock ticks since boot. With the pid, it identifies a process even if pids are reused.
  uint64_t start_time = 0;
};

/// Returns NotFound if there is no such process. After any other error, it may still exist.
StatusOr<ProcessStat> ReadProcessStat(uint64_t pid);

}  // namespace sixfold
