// Reads the resource usage of a process on this host from /proc; see proc(5).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sixfold {

struct ProcessUsage {
  uint64_t cpu_ms = 0;  // User plus system time.
  uint64_t ended_children_cpu_ms = 0;
  uint64_t resident_bytes = 0;
  uint64_t virtual_bytes = 0;
  uint64_t parent = 0;  // The pid of the parent process.
};
/// Returns the usage of a process, or nullopt if there is no such process.
std::optional<ProcessUsage> UsageOf(uint64_t pid);

/// Returns the pid and those of all its descendants.
std::vector<uint64_t> ProcessTreeOf(uint64_t pid);
/// Returns the CPU time of a process and all its descendants, including those that have ended. The
/// result can lack a process that ends during the call.
uint64_t TreeCpuMs(uint64_t pid);

/// Returns a letter for the state of each thread, such as R for runnable and D for disk wait.
std::string ThreadStatesOf(uint64_t pid);

/// Returns the bytes that a process has read from disks, including those for page faults. Returns 0
/// if the kernel does not count them.
uint64_t DiskBytesReadBy(uint64_t pid);

}  // namespace sixfold
