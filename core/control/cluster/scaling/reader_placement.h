// The rule that chooses the host of a reader that auto scaling adds. It is a pure function, so that
// it can be tested in isolation.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/control/host/peers/host_report.h"

namespace sixfold::control {

/// Describes a reachable host for PlaceReader().
struct PlacementCandidate {
  std::string name;
  HostResources resources;
  bool has_storage = false;
  bool storage_down = false;  // It stores an AZ whose daemon is unreachable.
  size_t instances = 0;
  /// The sum of the memory limits of its instances that have one.
  uint64_t promised_memory_bytes = 0;
};

/// Returns the host for a reader that needs `memory_bytes`, or null if no host has that much to
/// spare. Memory is spare if it is both available and not promised to another instance. A host that
/// has not reported its memory is assumed to have enough.
///
/// Among those hosts it prefers, in this order: working storage, a load below the number of CPUs,
/// no storage to disturb, fewer instances, and a lower load per CPU.
const PlacementCandidate* PlaceReader(const std::vector<PlacementCandidate>& hosts,
                                      uint64_t memory_bytes);

}  // namespace sixfold::control
