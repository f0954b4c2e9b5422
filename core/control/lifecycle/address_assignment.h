// Assigns the network addresses of a new run-time cluster.
//
// On a single host, each endpoint takes one address from `runtime_clusters.address_pool`, and all
// use the same port. On several hosts the cluster takes a range of 100 ports, and each endpoint
// listens on the same host address as the source's endpoint, so that it is reachable in the same
// way. The offsets in the range are those of the default ports from 7400:
//
// clang-format off
//   0, 4-10  sixfoldd      1-3  storage daemons      11-49  instances      50-99  endpoints
// clang-format on
//
// An address is assigned only if no record has it and this host can listen on it now.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/config/cluster_config.h"
#include "core/control/lifecycle/cluster_record.h"

namespace sixfold::control {

inline constexpr uint16_t kInstancePortOffset = 11;

struct AssignedAddresses {
  std::vector<std::string> endpoints;  // The "host:port" for each of the source's endpoints.
  uint16_t first_port = 0;             // The start of the range of ports; 0 on a single host.
};

/// Returns addresses for a cluster with the endpoints of `source`, or ResourceExhausted. `seed`
/// selects where the search in the pool begins. With a random seed, two sixfoldd processes on one
/// machine are unlikely to choose the same address before either of them listens on it.
StatusOr<AssignedAddresses> AssignAddresses(const RuntimeClustersConfig& pool,
                                            const ClusterConfig& source,
                                            const ClusterRecords& records, uint64_t seed);

/// Returns the port on which the sixfoldd of a host listens for the cluster's other hosts.
uint16_t HostPortInRange(uint16_t first_port, size_t host_index);

}  // namespace sixfold::control
