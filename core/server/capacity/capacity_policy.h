// CapacityPolicy chooses the capacity of a serverless instance from one sample of its load per
// second. It uses no clock and has no side effects.
//
// The demand of a sample is the highest of these capacities:
//  - the one at which the CPU time used would be 80% of what the capacity provides;
//  - the one of whose memory three quarters are in use;
//  - the one with twice as many workers, if statements had to wait for a worker;
//  - the minimum of the range, and the capacity of the writer for a reader that follows it.
//
// The capacity rises to the demand at once. After the demand has been lower for ten seconds, the
// capacity falls by a tenth, or by one step if that is more, every two seconds. It never falls
// below the demand, and it never leaves the range.
#pragma once

#include <cstdint>

namespace sixfold::server {

/// Describes the load of an instance during one interval.
struct CapacitySample {
  double seconds = 1;         // The length of the interval.
  double cpus = 0;            // The CPU time used, divided by the length of the interval.
  uint64_t memory_bytes = 0;  // The memory in use at the end of the interval.
  double queue_length = 0;    // The average number of statements that waited for a worker.
};

struct CapacityBounds {
  double min_acu = 0;
  double max_acu = 0;
  double followed_acu = 0;  // The capacity of the writer if the instance follows it, otherwise 0.

  /// Returns the capacity of an idle instance, which is at least one step.
  double lowest() const;
  /// Returns the valid capacity that is closest to `acu` from above, or else the maximum.
  double Clamp(double acu) const;
};

/// Returns the lowest capacity that has room for this much memory in use.
double CapacityForMemory(uint64_t memory_bytes);

class CapacityPolicy {
 public:
  /// Returns the capacity for the next interval. `acu` is the current one.
  double Next(double acu, const CapacitySample& sample, const CapacityBounds& bounds);

 private:
  double low_seconds_ = 0;  // The time for which the demand has been below the capacity.
};

}  // namespace sixfold::server
