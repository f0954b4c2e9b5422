// Types that describe the load of a storage benchmark and collect its results.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <vector>

namespace sixfold::storage {

using SteadyClock = std::chrono::steady_clock;

/// Returns the milliseconds that have passed since `start`.
inline double MillisSince(SteadyClock::time_point start) {
  return std::chrono::duration<double, std::milli>(SteadyClock::now() - start).count();
}

/// The throughput and latencies measured during one or more intervals.
struct Measurement {
  std::vector<double> latencies_ms;
  double rows = 0;
  double seconds = 0;

  double per_s() const { return rows / seconds; }
  /// Returns the given percentile (0 to 99) of the latencies. There must be at least one sample.
  double PercentileMs(size_t percent) {
    const auto nth =
        latencies_ms.begin() + static_cast<ptrdiff_t>(latencies_ms.size() * percent / 100);
    std::ranges::nth_element(latencies_ms, nth);
    return *nth;
  }
};

/// The shape of a commit load.
struct Load {
  /// The number of concurrent clients.
  size_t clients;
  size_t bytes;  // The size of a row.
};

}  // namespace sixfold::storage
