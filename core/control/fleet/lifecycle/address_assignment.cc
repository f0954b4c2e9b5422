#include "core/control/fleet/lifecycle/address_assignment.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>

#include "core/base/random.h"
#include "core/cluster/config/address_pool.h"
#include "core/cluster/config/endpoints/endpoint_addresses.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/store/spec/member_edits.h"
#include "core/control/store/spec/port_assignment.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kMaxFallbackPorts = 20;
constexpr uint64_t kMaxProbesPerPort = 512;
constexpr uint64_t kPortPoolSize = 40;

bool CanListenOn(const std::string& host, uint64_t port) {
  return topology::OpenListener({.listen = {host, static_cast<uint16_t>(port)}}).ok();
}

/// Claims up to `count` addresses with this port.
std::vector<std::string> ClaimPoolAddresses(const AddressPool& pool, uint64_t port, size_t count,
                                            AddressClaims& claims) {
  std::vector<std::string> addresses;
  const uint64_t first = SystemRandom().Uniform(pool.size());
  const uint64_t probes = std::min<uint64_t>(pool.size(), kMaxProbesPerPort);
  for (uint64_t i = 0; i < probes && addresses.size() < count; ++i) {
    const ListenAddress address{pool.At(first + i), static_cast<uint16_t>(port)};
    if (claims.Claim(address)) addresses.push_back(address.ToString());
  }
  return addresses;
}

/// Gives the required port, if there is one, to the first endpoint.
StatusOr<AssignedAddresses> AssignFromPortPool(uint64_t first_port, const AddressRequest& request,
                                               AddressClaims& claims) {
  AssignedAddresses assigned;
  const auto claim = [&](uint64_t port) {
    const ListenAddress address{"0.0.0.0", static_cast<uint16_t>(port)};
    const bool is_free = claims.Claim(address);
    if (is_free) assigned.endpoints.push_back(address.ToString());
    return is_free;
  };
  const uint64_t last_port = std::min<uint64_t>(first_port + kPortPoolSize - 1, UINT16_MAX);
  if (request.port != 0 && !claim(request.port))
    return FailedPrecondition(
        "port {} is in use. Omit the port, or choose a free one from {} to {}", request.port,
        first_port, last_port);
  for (uint64_t port = first_port; assigned.endpoints.size() < request.hosts.size(); ++port) {
    if (port > last_port)
      return ResourceExhausted(
          "too few ports from {} to {} are free. Delete a cluster, or change runtime_clusters.port",
          first_port, last_port);
    claim(port);
  }
  return assigned;
}

StatusOr<AssignedAddresses> AssignFromPool(const RuntimeClustersConfig& config,
                                           const AddressRequest& request, AddressClaims& claims) {
  if (config.address_pool == kPortPool) return AssignFromPortPool(config.port, request, claims);
  const auto pool = AddressPool::Parse(config.address_pool);
  if (!pool) return InvalidArgument("the address pool {} is invalid", config.address_pool);
  const size_t count = request.hosts.size();
  if (request.port != 0) {
    auto addresses = ClaimPoolAddresses(*pool, request.port, count, claims);
    if (addresses.size() == count) return AssignedAddresses{std::move(addresses)};
    return FailedPrecondition(
        "the pool {} does not have {} free addresses of this host on port {}, or a program listens "
        "on that port on all addresses. Choose another port, or change "
        "runtime_clusters.address_pool",
        config.address_pool, count, request.port);
  }
  const uint64_t last_port = std::min<uint64_t>(config.port + kMaxFallbackPorts, UINT16_MAX);
  for (uint64_t port = config.port; port <= last_port; ++port) {
    auto addresses = ClaimPoolAddresses(*pool, port, count, claims);
    if (addresses.size() == count) return AssignedAddresses{std::move(addresses)};
  }
  return ResourceExhausted(
      "the pool {} does not have {} free addresses of this host on any port from {} to {}. Change "
      "runtime_clusters.address_pool or runtime_clusters.port, or delete a cluster",
      config.address_pool, count, config.port, last_port);
}

std::string AddressInRange(const std::string& host, uint16_t port) {
  return ListenAddress{host.empty() ? "127.0.0.1" : host, port}.ToString();
}

bool IsPortRangeFree(uint64_t first, const std::set<uint16_t>& used_ports) {
  for (uint64_t port = first; port < first + kPortsPerCluster; ++port)
    if (used_ports.contains(static_cast<uint16_t>(port)) || !CanListenOn("0.0.0.0", port))
      return false;
  return true;
}

StatusOr<AssignedAddresses> AssignPortRange(const RuntimeClustersConfig& config,
                                            const std::vector<std::string>& hosts,
                                            const std::set<uint16_t>& used_ports) {
  if (hosts.size() > kPortsPerCluster - kEndpointPortOffset)
    return ResourceExhausted("a run-time cluster on several hosts can have at most {} endpoints",
                             kPortsPerCluster - kEndpointPortOffset);
  for (uint64_t first = config.first_internal_port; first + kPortsPerCluster <= UINT16_MAX;
       first += kPortsPerCluster) {
    if (!IsPortRangeFree(first, used_ports)) continue;
    AssignedAddresses assigned{.first_port = static_cast<uint16_t>(first)};
    auto port = static_cast<uint16_t>(first + kEndpointPortOffset);
    for (const std::string& host : hosts)
      assigned.endpoints.push_back(AddressInRange(host, port++));
    return assigned;
  }
  return ResourceExhausted(
      "there is no free range of {} ports from {} on. Lower runtime_clusters.first_internal_port, "
      "or delete a cluster",
      kPortsPerCluster, config.first_internal_port);
}

}  // namespace

bool AddressClaims::Claim(const ListenAddress& address) {
  const std::string text = address.ToString();
  if (sockets_.contains(text) || !Acquire(text)) return false;
  if (CanListenOn(address.host, address.port)) return true;
  sockets_.erase(text);
  return false;
}

void AddressClaims::Retain(const std::set<std::string>& addresses) {
  std::erase_if(sockets_, [&](const auto& claim) { return !addresses.contains(claim.first); });
  for (const std::string& address : addresses)
    if (!sockets_.contains(address)) Acquire(address);
}

bool AddressClaims::Acquire(const std::string& address) {
  sockaddr_un name{.sun_family = AF_UNIX, .sun_path = {}};
  const size_t bytes =
      ("sixfold/address/" + address).copy(name.sun_path + 1, sizeof(name.sun_path) - 1);
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + bytes);
  UniqueFd claim(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!claim.valid() || ::bind(claim.get(), reinterpret_cast<sockaddr*>(&name), length) != 0)
    return false;
  sockets_[address] = std::move(claim);
  return true;
}

StatusOr<AssignedAddresses> AssignAddresses(const RuntimeClustersConfig& pool,
                                            const AddressRequest& request,
                                            const std::set<uint16_t>& used_ports,
                                            AddressClaims& claims) {
  if (!request.multi_host) return AssignFromPool(pool, request, claims);
  if (IsRouted(pool)) {
    ASSIGN_OR_RETURN(const AssignedAddresses range, AssignPortRange(pool, {}, used_ports));
    ASSIGN_OR_RETURN(const AssignedAddresses pooled, AssignFromPool(pool, request, claims));
    return AssignedAddresses{pooled.endpoints, range.first_port};
  }
  if (request.port != 0)
    return InvalidArgument(
        "port: on several hosts, the endpoints of a run-time cluster take their "
        "ports from its range; omit the port, or set runtime_clusters.address_pool");
  return AssignPortRange(pool, request.hosts, used_ports);
}

StatusOr<std::string> NextAddressInRange(const ClusterConfig& cluster, uint16_t first_port,
                                         const std::set<uint16_t>& used_ports) {
  const EndpointConfig* const writer = WriterEndpointOf(cluster);
  for (uint64_t offset = kEndpointPortOffset; offset < kPortsPerCluster; ++offset) {
    const auto port = static_cast<uint16_t>(first_port + offset);
    if (!used_ports.contains(port))
      return AddressInRange(writer != nullptr ? writer->listen.host : "", port);
  }
  return ResourceExhausted("cluster {} has no port left for another endpoint; delete one first",
                           cluster.id);
}

std::set<uint16_t> UsedPorts(const SpecCatalog& specs) {
  std::set<uint16_t> ports;
  for (const std::string& id : specs.Ids()) {
    const auto cluster = specs.Find(id);
    if (!cluster.ok()) continue;
    const ClusterConfig& config = (*cluster)->config;
    for (const HostConfig& host : config.hosts) ports.insert(host.port);
    for (const StorageNodeConfig& node : config.StorageNodes())
      ports.insert({node.port, node.read_port});
    for (const EndpointConfig& endpoint : EndpointListeners(config))
      ports.insert(endpoint.listen.port);
  }
  return ports;
}

}  // namespace sixfold::control
