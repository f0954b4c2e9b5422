// InstanceCounters turns the successive replies of one process to the command `counters` into
// samples of metrics.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/control/monitoring/metering/metric.h"

namespace sixfold::control {

class InstanceCounters {
 public:
  struct Interval {
    /// The metrics that the reply has counters for. Rates need a previous reply.
    std::vector<MetricSample> samples;
    double read_bytes = 0;  // The bytes that the process has read from disks.
  };

  /// Returns the activity between the previous reply and `reply`, which arrived at the monotonic
  /// time `at_ms`. A malformed reply yields nothing.
  Interval Add(std::string_view reply, uint64_t at_ms);

 private:
  std::map<std::string, double> previous_;  // By JSON pointer, such as "/queries".
  uint64_t previous_ms_ = 0;
};

}  // namespace sixfold::control
