// What a process of this host has taken so far, proc(5).
#pragma once

#include <cstdint>
#include <optional>

namespace sixfold::control {

struct ProcessUsage {
  uint64_t cpu_ms = 0;  // user and system time
  uint64_t resident_bytes = 0;
  uint64_t virtual_bytes = 0;
  uint64_t parent = 0;  // its number
};
/// Nothing: there is no such process.
std::optional<ProcessUsage> UsageOf(uint64_t pid);

}  // namespace sixfold::control
