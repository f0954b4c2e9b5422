// Assigns the network addresses of endpoints.
//
// Each endpoint takes one address from `runtime_clusters.address_pool`, and all endpoints of a
// cluster use the same port. On several hosts a run-time cluster also takes a range of 100 ports
// (store/spec/port_assignment.h). Loopback addresses are of no use there, so unless the pool is
// routed, each endpoint takes a port of that range, on the address of the source's endpoint.
//
// With kPortPool, the endpoints on a single host take consecutive free ports instead.
//
// An address of the pool is assigned only if it can be claimed (AddressClaims).
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/unique_fd.h"
#include "core/cluster/config/address_pool.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/spec_catalog.h"

namespace sixfold::control {

/// Reserves addresses against all other sixfoldd processes on this machine, also while nothing
/// listens on them because their cluster is stopped or has not started yet. A claim is an abstract
/// Unix socket that is named after the address, so it has the scope of the network namespace and
/// ends with the process.
class AddressClaims {
 public:
  /// Returns false if the address is claimed already or this host cannot listen on it.
  bool Claim(const ListenAddress& address);
  /// Releases all claims except those on `addresses`, and acquires these where possible.
  void Retain(const std::set<std::string>& addresses);

 private:
  bool Acquire(const std::string& address);

  std::map<std::string, UniqueFd> sockets_;  // By "host:port".
};

struct AddressRequest {
  /// One entry for each endpoint: the host address that it gets if the cluster has several hosts.
  std::vector<std::string> hosts;
  bool multi_host = false;
  uint16_t port = 0;  // The required port. With 0, the preferred port or one after it is used.
  const EngineTraits* engine = &kDefaultEngine;
};

struct AssignedAddresses {
  std::vector<std::string> endpoints;  // The "host:port" for each requested endpoint.
  uint16_t first_port = 0;             // The start of the range of ports; 0 on a single host.
};

/// Returns true if the pool has addresses other than loopback ones. All hosts must accept them.
inline bool IsRouted(const RuntimeClustersConfig& pool) {
  return !pool.address_pool.starts_with("127.") && pool.address_pool != kPortPool;
}

/// Returns addresses for endpoints, or ResourceExhausted. The search in the pool begins at a random
/// address, which avoids the addresses of a sixfoldd that is not running with high probability.
StatusOr<AssignedAddresses> AssignAddresses(const RuntimeClustersConfig& pool,
                                            const AddressRequest& request,
                                            const std::set<uint16_t>& used_ports,
                                            AddressClaims& claims);
/// Returns the address for a further endpoint of a cluster on several hosts.
StatusOr<std::string> NextAddressInRange(const ClusterConfig& cluster, uint16_t first_port,
                                         const std::set<uint16_t>& used_ports);

/// Returns the ports of the hosts, storage nodes and endpoints of all clusters.
std::set<uint16_t> UsedPorts(const SpecCatalog& specs);

}  // namespace sixfold::control
