#include "core/server/mysql/relay_port.h"

#include <sys/socket.h>

#include <algorithm>

#include "core/base/net/socket_address.h"
#include "core/base/net/tcp_options.h"
#include "core/cluster/topology/instance_prober.h"
#include "core/protocol/proxy_header.h"
#include "core/server/instance.h"
#include "core/server/server_state.h"

namespace sixfold::server {
namespace {

/// A peer that sends nothing for this long is greeted like any client.
constexpr uint64_t kFirstBytesWaitUs = 2'000'000;

}  // namespace

RelayPort::RelayPort(EventLoop& loop, const Instance& instance, ServerState& state, Adopt adopt)
    : loop_(loop),
      instance_(instance),
      state_(state),
      adopt_(std::move(adopt)),
      peers_(loop, instance.cluster()) {}

bool RelayPort::Admit(UniqueFd socket, const sockaddr_storage& peer) {
  if (!peers_.Contains(peer)) {
    refusals_.Record(NumericAddress(peer, sizeof(peer)),
                     FailedPrecondition("it is not the address of a host of the cluster"));
    return false;
  }
  const auto arrival = arrivals_.insert(arrivals_.end(), {std::move(socket)});
  arrival->readable = loop_.WatchFd(arrival->socket.get(), EventLoop::kRead,
                                    [this, arrival](unsigned) { Classify(arrival); });
  arrival->timeout = loop_.After(kFirstBytesWaitUs, [this, arrival] { Classify(arrival); });
  return true;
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
  adopt_(std::move(socket));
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

}  // namespace sixfold::server
