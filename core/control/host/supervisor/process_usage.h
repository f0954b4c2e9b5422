// Reads the resource usage of a process on this host from /proc; see proc(5).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace sixfold::control {

struct ProcessUsage {
  uint64_t cpu_ms = 0;  // User plus system time.
  uint64_t resident_bytes = 0;
  uint64_t virtual_bytes = 0;
  uint64_t parent = 0;  // The pid of the parent process.
};
/// Returns the usage of a process, or nullopt if there is no such process.
std::optional<ProcessUsage> UsageOf(uint64_t pid);

/// Returns a letter for the state of each thread, such as R for runnable and D for disk wait.
std::string ThreadStatesOf(uint64_t pid);

/// Returns the bytes that a process has read from disks, including those for page faults. Returns 0
/// if the kernel does not count them.
uint64_t DiskBytesReadBy(uint64_t pid);

}  // namespace sixfold::control
