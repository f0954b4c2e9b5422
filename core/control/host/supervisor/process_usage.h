// Reads the resource usage of a process on this host from /proc; see proc(5).
#pragma once

#include <cstdint>
#include <optional>

namespace sixfold::control {

struct ProcessUsage {
  uint64_t cpu_ms = 0;  // User plus system time.
  uint64_t resident_bytes = 0;
  uint64_t virtual_bytes = 0;
  uint64_t parent = 0;  // The pid of the parent process.
};
/// Returns the usage of a process, or nullopt if there is no such process.
std::optional<ProcessUsage> UsageOf(uint64_t pid);

}  // namespace sixfold::control
