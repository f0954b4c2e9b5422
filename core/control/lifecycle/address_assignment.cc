#include "core/control/lifecycle/address_assignment.h"

#include <algorithm>
#include <set>

#include "core/config/address_pool.h"
#include "core/topology/listeners.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kPortsPerCluster = 100;
constexpr uint64_t kEndpointPortOffset = 50;
constexpr uint64_t kMaxFallbackPorts = 20;
constexpr uint64_t kMaxProbesPerPort = 512;

bool CanListenOn(const std::string& host, uint64_t port) {
  return topology::OpenListener({.listen = {host, static_cast<uint16_t>(port)}}).ok();
}

/// Returns up to `count` free addresses with this port.
std::vector<std::string> FreePoolAddresses(const AddressPool& pool, uint64_t port, size_t count,
                                           const std::set<std::string>& taken, uint64_t seed) {
  std::vector<std::string> addresses;
  const uint64_t probes = std::min<uint64_t>(pool.size(), kMaxProbesPerPort);
  for (uint64_t i = 0; i < probes && addresses.size() < count; ++i) {
    const std::string host = pool.At(seed % pool.size() + i);
    const std::string address = fmt::format("{}:{}", host, port);
    if (!taken.contains(address) && CanListenOn(host, port)) addresses.push_back(address);
  }
  return addresses;
}

StatusOr<AssignedAddresses> AssignFromPool(const RuntimeClustersConfig& config, size_t count,
                                           const ClusterRecords& records, uint64_t seed) {
  const auto pool = AddressPool::Parse(config.address_pool);
  if (!pool) return InvalidArgument("the address pool {} is invalid", config.address_pool);
  std::set<std::string> taken;
  for (const auto& [id, record] : records)
    taken.insert(record.addresses.begin(), record.addresses.end());
  const uint64_t last_port = std::min<uint64_t>(config.port + kMaxFallbackPorts, UINT16_MAX);
  for (uint64_t port = config.port; port <= last_port; ++port) {
    auto addresses = FreePoolAddresses(*pool, port, count, taken, seed);
    if (addresses.size() == count) return AssignedAddresses{std::move(addresses)};
  }
  return ResourceExhausted(
      "the pool {} does not have {} free addresses of this host on any port from {} to {}. Change "
      "runtime_clusters.address_pool or runtime_clusters.port, or delete a cluster",
      config.address_pool, count, config.port, last_port);
}

bool IsPortRangeFree(uint64_t first, const ClusterRecords& records) {
  for (const auto& [id, record] : records)
    if (record.first_port < first + kPortsPerCluster &&
        first < record.first_port + kPortsPerCluster)
      return false;
  for (uint64_t port = first; port < first + kPortsPerCluster; ++port)
    if (!CanListenOn("0.0.0.0", port)) return false;
  return true;
}

StatusOr<AssignedAddresses> AssignPortRange(const RuntimeClustersConfig& config,
                                            const std::vector<EndpointConfig>& endpoints,
                                            const ClusterRecords& records) {
  if (endpoints.size() > kPortsPerCluster - kEndpointPortOffset)
    return ResourceExhausted("a run-time cluster on several hosts can inherit at most {} endpoints",
                             kPortsPerCluster - kEndpointPortOffset);
  for (uint64_t first = config.first_internal_port; first + kPortsPerCluster <= UINT16_MAX;
       first += kPortsPerCluster) {
    if (!IsPortRangeFree(first, records)) continue;
    AssignedAddresses assigned{.first_port = static_cast<uint16_t>(first)};
    auto port = static_cast<uint16_t>(first + kEndpointPortOffset);
    for (const EndpointConfig& endpoint : endpoints) {
      const std::string& host = endpoint.listen.host;
      assigned.endpoints.push_back(
          ListenAddress{host.empty() ? "127.0.0.1" : host, port++}.ToString());
    }
    return assigned;
  }
  return ResourceExhausted(
      "there is no free range of {} ports from {} on. Lower runtime_clusters.first_internal_port, "
      "or delete a cluster",
      kPortsPerCluster, config.first_internal_port);
}

}  // namespace

StatusOr<AssignedAddresses> AssignAddresses(const RuntimeClustersConfig& pool,
                                            const ClusterConfig& source,
                                            const ClusterRecords& records, uint64_t seed) {
  if (source.is_multi_host()) return AssignPortRange(pool, source.endpoints, records);
  return AssignFromPool(pool, source.endpoints.size(), records, seed);
}

uint16_t HostPortInRange(uint16_t first_port, size_t host_index) {
  return static_cast<uint16_t>(first_port + (host_index == 0 ? 0 : 4 + (host_index - 1) % 7));
}

}  // namespace sixfold::control
