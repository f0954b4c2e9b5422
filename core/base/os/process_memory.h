// The memory that a process holds and the memory that it may use; see proc(5) and cgroups(7).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold {

/// Returns the resident memory of a process without mapped files and shared memory, or 0 if there
/// is no such process.
uint64_t PrivateMemoryBytes(uint64_t pid);

/// Returns the lowest memory limit of some control groups and their ancestors, or UINT64_MAX if
/// there is none. `membership` has the format of /proc/self/cgroup, and `root` is the directory at
/// which the hierarchies of version 1 or 2 are mounted.
uint64_t ControlGroupMemoryBytes(std::string_view membership, const std::string& root);

/// Returns the memory that this process shares with the others of its host or container: the
/// physical memory, or the limit of its control group if that is lower.
uint64_t UsableMemoryBytes();

/// Makes malloc return each buffer of 1 MiB or more to the kernel when it is freed. By
/// default, malloc raises that threshold to the largest buffer so far; see mallopt(3).
void MapLargeBuffersSeparately();

}  // namespace sixfold
