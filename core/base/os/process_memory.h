// Measures the memory that a process holds and that the kernel cannot reclaim; see proc(5).
#pragma once

#include <cstdint>

namespace sixfold {

/// Returns the resident memory of a process without mapped files and shared memory, or 0 if there
/// is no such process.
uint64_t PrivateMemoryBytes(uint64_t pid);

}  // namespace sixfold
