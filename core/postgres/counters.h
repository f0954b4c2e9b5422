// Answers the command `counters` of the control socket, from which sixfoldd derives the metrics of
// an instance (docs/reference/metrics.md).
#pragma once

#include <string>

#include "core/postgres/instance.h"

namespace sixfold::postgres {

/// Blocks. The result lacks the statistics of PostgreSQL if that does not answer.
std::string DescribeCounters(const Instance& instance, uint64_t uptime_s);

}  // namespace sixfold::postgres
