// The memory and the load of a host, from which auto scaling chooses where to add a reader.
#pragma once

#include <cstdint>

namespace sixfold::control {

/// All members are 0 if they are unknown, as they are for a host with an older release.
struct HostResources {
  uint64_t memory_bytes = 0;
  uint64_t available_memory_bytes = 0;  // The kernel's estimate, which includes the page cache.
  uint64_t cpus = 0;
  double load = 0;  // The load average over one minute.
};

/// Measures the resources of this host.
HostResources MeasureHostResources();

}  // namespace sixfold::control
