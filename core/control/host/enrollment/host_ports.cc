#include "core/control/host/enrollment/host_ports.h"

#include <poll.h>
#include <sys/socket.h>

#include "core/base/clock.h"
#include "core/base/net/socket_address.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/control/host/enrollment/join_protocol.h"

namespace sixfold::control {
namespace {

constexpr int64_t kPortProbeTimeoutMs = 3'000;

/// Waits for a connection in progress, and returns 0 or its error number.
int AwaitProbe(int socket, int64_t timeout_ms) {
  pollfd writable{socket, POLLOUT, 0};
  int error = ETIMEDOUT;
  socklen_t size = sizeof(error);
  if (::poll(&writable, 1, static_cast<int>(std::max<int64_t>(timeout_ms, 0))) == 1)
    ::getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size);
  return error;
}

}  // namespace

std::vector<uint16_t> InternalPortsOf(const ClusterConfig& cluster, const HostConfig& host) {
  std::vector<uint16_t> ports = {host.port};
  for (const uint16_t offset : {kEtcdClientPortOffset, kEtcdPeerPortOffset, kJoinPortOffset})
    if (RunsEtcdMember(cluster, host.name)) ports.push_back(host.port + offset);
  for (const StorageNodeConfig& node : cluster.StorageNodes())
    if (node.host == host.name) ports.insert(ports.end(), {node.port, node.read_port});
  for (const InstanceConfig& instance : cluster.instances)
    if (cluster.HostOf(instance) == host.name) ports.push_back(instance.port);
  return ports;
}

StatusOr<PortProbe> ProbePorts(HostConfig host, const std::vector<uint16_t>& ports) {
  std::map<uint16_t, StatusOr<UniqueFd>> sockets;
  for (const uint16_t port : ports) {
    host.port = port;
    ASSIGN_OR_RETURN(SocketAddress address, ParseSocketAddress("tcp:" + HostAddress(host)));
    sockets[port] = BeginConnect(address, HostAddress(host));
  }
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + kPortProbeTimeoutMs;
  PortProbe probe;
  for (const auto& [port, socket] : sockets) {
    const auto remaining_ms = static_cast<int64_t>(deadline_ms - clock.MonotonicMillis());
    const int error = socket.ok() ? AwaitProbe(socket->get(), remaining_ms) : ENETUNREACH;
    if (error != 0) probe.not_open.push_back(port);
    if (error != 0 && error != ECONNREFUSED) probe.silent.push_back(port);
  }
  return probe;
}

}  // namespace sixfold::control
