#include "core/instance/relay_port.h"

#include <sys/socket.h>

#include <algorithm>

#include "core/base/net/socket_address.h"
#include "core/base/net/tcp_options.h"
#include "core/cluster/topology/instance_prober.h"
#include "core/cluster/topology/listeners.h"
#include "core/instance/server_state.h"
#include "core/instance/volume_role.h"
#include "core/protocol/proxy_header.h"

namespace sixfold::instance {
namespace {

/// A peer that sends nothing for this long is greeted like any client.
constexpr uint64_t kFirstBytesWaitUs = 2'000'000;

}  // namespace

RelayPort::RelayPort(EventLoop& loop, const VolumeRole& instance, ServerState& state, Events events)
    : loop_(loop),
      instance_(instance),
      state_(state),
      events_(std::move(events)),
      peers_(loop, instance.cluster()) {}

Status RelayPort::Listen(uint16_t port) {
  const ClusterConfig& cluster = instance_.cluster();
  const EndpointConfig address{.name = instance_.id(),
                               .listen = {cluster.FindHost(cluster.this_host)->address, port}};
  auto listener = topology::OpenListener(address);
  // The host's address or its name may become available later, so the next start may succeed.
  if (!listener.ok()) return Unavailable("{}", MessageOf(listener.status()));
  listener_ = *std::move(listener);
  accepting_ = loop_.WatchFd(listener_.get(), EventLoop::kRead, [this](unsigned) { Accept(); });
  return OkStatus();
}

void RelayPort::Accept() {
  for (;;) {
    sockaddr_storage peer{};
    socklen_t length = sizeof(peer);
    UniqueFd socket(::accept4(listener_.get(), reinterpret_cast<sockaddr*>(&peer), &length,
                              SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) return events_.accept_failed();
    Admit(std::move(socket), peer);
  }
}

void RelayPort::Admit(UniqueFd socket, const sockaddr_storage& peer) {
  if (!peers_.Contains(peer)) {
    refusals_.Record(NumericAddress(peer, sizeof(peer)),
                     FailedPrecondition("it is not the address of a host of the cluster"));
    return events_.peer_refused();
  }
  const auto arrival = arrivals_.insert(arrivals_.end(), {std::move(socket)});
  arrival->readable = loop_.WatchFd(arrival->socket.get(), EventLoop::kRead,
                                    [this, arrival](unsigned) { Classify(arrival); });
  arrival->timeout = loop_.After(kFirstBytesWaitUs, [this, arrival] { Classify(arrival); });
}

void RelayPort::Classify(std::list<Arrival>::iterator arrival) {
  UniqueFd socket = std::move(arrival->socket);
  arrivals_.erase(arrival);
  char buffer[protocol::kMaxProxyHeaderBytes];
  const ssize_t count = ::recv(socket.get(), buffer, sizeof(buffer), MSG_PEEK);
  if (count == 0 || (count < 0 && errno != EAGAIN)) return;
  const std::string_view first(buffer, static_cast<size_t>(std::max<ssize_t>(count, 0)));
  if (first == topology::kStatusProbe) return AnswerProbe(socket.get());
  const auto header = protocol::ParseProxyHeader(first);
  const bool is_writer = instance_.is_writer() && !state_.shutting_down() && !state_.fenced();
  if (header.ok() && header->expects_writer && !is_writer) return;
  SetTcpPeerOptions(socket.get());
  events_.adopt(std::move(socket));
}

/// The empty socket buffer has room for the answer.
void RelayPort::AnswerProbe(int socket) {
  // Closing a socket with unread bytes would discard the answer.
  char request[topology::kStatusProbe.size()];
  if (::recv(socket, request, sizeof(request), 0) < 0) return;
  const std::string answer = topology::EncodeProbeAnswer(
      instance_.cluster().storage_id(), topology::InstanceStatus::Of(state_.status_page().page()));
  (void)::send(socket, answer.data(), answer.size(), MSG_NOSIGNAL);
}

}  // namespace sixfold::instance
