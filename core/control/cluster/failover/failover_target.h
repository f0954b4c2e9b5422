// The rule for choosing the reader to promote in a failover. It is a pure function, so that it can
// be tested in isolation.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/topology/topology.h"

namespace sixfold::control {

/// Describes a reader that could be promoted.
struct Candidate {
  std::string id;
  /// The promotion priority; the lowest number is preferred.
  uint32_t tier = 0;
  uint64_t lag_bytes = 0;  // The bytes of durable log that its AZ has not made readable yet.
  uint64_t lag_us = 0;
  uint32_t failures = 0;  // Its failed promotions since the last successful one.
  /// True if no AZ on its host applies the log (makes new commits readable).
  bool cannot_read = false;
  bool accepts_writes = false;  // True for a writer of a multi-master cluster.
};

/// Returns the id of the best candidate, or nullopt if there is none. The criteria are, in order:
/// 1. An AZ on its host applies the log.
/// 2. It has the fewest failed promotions.
/// 3. It is a writer of a multi-master cluster.
/// 4. It is within 8 MiB of the durable LSN.
/// 5. It has the lowest tier, then the lowest replica lag, then the lowest id.
std::optional<std::string> ChooseFailoverTarget(const std::vector<Candidate>& candidates);

class Instance;

/// Returns the highest epoch that the record or any of the instances knows.
Epoch NewestEpoch(const topology::Topology& record, const std::vector<Instance*>& instances);

}  // namespace sixfold::control
