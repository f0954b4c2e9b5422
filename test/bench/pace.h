// What a load driver measures.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <vector>

namespace sixfold::storage {

using SteadyClock = std::chrono::steady_clock;

inline double MillisSince(SteadyClock::time_point start) {
  return std::chrono::duration<double, std::milli>(SteadyClock::now() - start).count();
}

/// What was measured, in one turn or several.
struct Pace {
  std::vector<double> waits_ms;
  double rows = 0;
  double seconds = 0;

  double per_s() const { return rows / seconds; }
  double PercentileMs(size_t percent) {
    const auto nth = waits_ms.begin() + static_cast<ptrdiff_t>(waits_ms.size() * percent / 100);
    std::ranges::nth_element(waits_ms, nth);
    return *nth;
  }
};

struct Load {
  size_t clients;
  size_t bytes;  // a row
};

}  // namespace sixfold::storage
