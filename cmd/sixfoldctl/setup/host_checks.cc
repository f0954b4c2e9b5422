#include "cmd/sixfoldctl/setup/host_checks.h"

#include <fmt/ranges.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <map>
#include <set>

#include "core/base/clock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/text_file.h"
#include "core/base/net/socket_address.h"
#include "core/cluster/config/endpoints/endpoint_addresses.h"
#include "core/cluster/config/network_range.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/host/enrollment/host_ports.h"
#include "core/control/host/enrollment/join_protocol.h"
#include "core/control/host/peers/host_report.h"

namespace sixfold::control {
namespace {

/// Returns a name that is equal for the partitions of one disk, or else for one file system.
std::string DiskHolding(const std::string& path) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return path;
  std::string device = fmt::format("/sys/dev/block/{}:{}", major(info.st_dev), minor(info.st_dev));
  if (!PathExists(device + "/partition").value_or(false)) return device;
  return ReadTextFile(device + "/../dev").value_or(device);
}

std::string IpAddressOf(const SocketAddress& address) {
  const std::string text = NumericAddress(address.storage, address.length);
  return text.substr(0, text.rfind(':'));
}

/// Instances accept relayed clients only from the configured addresses.
Status CheckSourceAddress(const HostConfig& self, const HostConfig& other) {
  ASSIGN_OR_RETURN(const SocketAddress own, ParseSocketAddress("tcp:" + HostAddress(self)));
  ASSIGN_OR_RETURN(SocketAddress peer, ParseSocketAddress("tcp:" + HostAddress(other)));
  const UniqueFd route(::socket(peer.family(), SOCK_DGRAM | SOCK_CLOEXEC, 0));
  SocketAddress source{.length = sizeof(sockaddr_storage)};
  if (::connect(route.get(), peer.get(), peer.length) != 0 ||
      ::getsockname(route.get(), source.get(), &source.length) != 0 ||
      IpAddressOf(source) == IpAddressOf(own) || other.address.starts_with("127."))
    return OkStatus();
  const std::string problem = fmt::format("host {} connects to host {} from the address {}",
                                          self.name, other.name, IpAddressOf(source));
  if (!NetworkRange::Parse(self.address))
    return FailedPrecondition("{}, but its name {} resolves to {} there. Correct /etc/hosts or DNS",
                              problem, self.address, IpAddressOf(own));
  return FailedPrecondition(
      "{0} instead of {1}, so its clients would be refused. Use that address for the host, or add "
      "a route with `src {1}`",
      problem, self.address);
}

/// Accepts and closes the waiting connections, and returns the IP addresses that they came from.
std::set<std::string> TakeCallers(int listener) {
  constexpr int kMaxCallers = 1000;
  std::set<std::string> callers;
  for (int i = 0; i < kMaxCallers; ++i) {
    SocketAddress peer{.length = sizeof(sockaddr_storage)};
    if (!UniqueFd(::accept(listener, peer.get(), &peer.length)).valid()) break;
    callers.insert(IpAddressOf(peer));
  }
  return callers;
}

}  // namespace

StatusOr<std::vector<UniqueFd>> OccupyInternalPorts(const ClusterConfig& cluster) {
  HostConfig self = *cluster.FindHost(cluster.this_host);
  std::vector<UniqueFd> sockets;
  for (const uint16_t port : InternalPortsOf(cluster, self)) {
    self.port = port;
    const std::string text = "tcp:" + HostAddress(self);
    ASSIGN_OR_RETURN(SocketAddress address, ParseSocketAddress(text));
    auto socket = OpenListeningSocket(address, text);
    if (!socket.ok())
      return FailedPrecondition(
          "{}. Run this command on host {}, which must have the address {}, and stop any program "
          "that uses port {}",
          MessageOf(socket.status()), self.name, self.address, port);
    sockets.push_back(std::move(socket->fd));
  }
  return sockets;
}

Status CheckEndpointsAreFree(const ClusterConfig& cluster) {
  for (const EndpointConfig& endpoint : EndpointListeners(cluster))
    if (endpoint.listen.unix_path.empty())
      RETURN_IF_ERROR(topology::OpenListener(endpoint).status());
  return OkStatus();
}

Status CheckReachesHost(const ClusterConfig& cluster, const HostConfig& host,
                        std::vector<std::string>* warnings) {
  if (host.name == cluster.this_host) return OkStatus();
  RETURN_IF_ERROR(CheckSourceAddress(*cluster.FindHost(cluster.this_host), host));
  const std::vector<uint16_t> ports = InternalPortsOf(cluster, host);
  ASSIGN_OR_RETURN(const PortProbe probe, ProbePorts(host, ports));
  if (probe.silent.empty()) return OkStatus();
  const std::string problem =
      fmt::format("host {} cannot connect to these TCP ports of host {}: {}", cluster.this_host,
                  host.name, fmt::join(probe.silent, ", "));
  if (probe.silent.size() < ports.size())
    return FailedPrecondition("{}. Open them in the firewall", problem);
  warnings->push_back(problem + ". Unless that host is down, check its address and the firewall");
  return OkStatus();
}

Status AwaitJoiningHosts(const ClusterConfig& cluster, uint32_t timeout_s) {
  HostConfig self = *cluster.FindHost(cluster.this_host);
  self.port += kJoinPortOffset;
  const std::string text = "tcp:" + HostAddress(self);
  ASSIGN_OR_RETURN(SocketAddress address, ParseSocketAddress(text));
  ASSIGN_OR_RETURN(const ListeningSocket listener, OpenListeningSocket(address, text));
  std::vector<std::string> missing = cluster.HostNames();
  std::erase(missing, self.name);
  for (uint32_t waited_s = 0; waited_s < timeout_s; ++waited_s) {
    ::sleep(1);
    const std::set<std::string> callers = TakeCallers(listener.fd.get());
    std::erase_if(missing, [&](const std::string& name) {
      const auto host = ParseSocketAddress("tcp:" + HostAddress(*cluster.FindHost(name)));
      return host.ok() && callers.contains(IpAddressOf(*host));
    });
    if (missing.empty()) return OkStatus();
  }
  return FailedPrecondition(
      "no cluster was created, because these hosts are not waiting to join: {}. If they already "
      "run a cluster, get a token there with `sixfoldctl host add`, and join it",
      fmt::join(missing, ", "));
}

Status CheckClockAgainst(const std::string& host, int64_t time_us) {
  const int64_t ahead_us = SystemClock().WallMicros() - time_us;
  if (std::abs(ahead_us) <= kToleratedClockSkewUs) return OkStatus();
  return FailedPrecondition(
      "the clock of this host is {} s {} that of host {}; synchronize the clocks, for example with "
      "NTP",
      std::abs(ahead_us) / 1'000'000, ahead_us > 0 ? "ahead of" : "behind", host);
}

void WarnOfSharedDisks(const ClusterConfig& cluster, std::vector<std::string>* warnings) {
  std::map<std::string, std::vector<std::string>> mounts_by_disk;  // One mount for each copy.
  for (const AzConfig& az : cluster.azs) {
    if (!cluster.IsLocal(az) || az.mounts.empty()) continue;
    for (const std::string& mount : {az.mounts[0], az.mounts[1 % az.mounts.size()]})
      mounts_by_disk[DiskHolding(mount)].push_back(mount);
  }
  for (const auto& [disk, mounts] : mounts_by_disk)
    if (mounts.size() > 1)
      warnings->push_back(
          fmt::format("{} of the 6 copies are on the same disk, and would be lost together: {}",
                      mounts.size(), fmt::join(mounts, ", ")));
}

}  // namespace sixfold::control
