#include "core/postgres/client_port.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include "core/cluster/topology/instance_prober.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/protocol/proxy_header.h"

namespace sixfold::postgres {
namespace {

using topology::HandoffVerdict;

/// A header without an address stands for the client of a Unix socket.
ClientMessage OriginOf(const protocol::ProxyHeader& header) {
  ClientMessage origin{};
  auto& v4 = reinterpret_cast<sockaddr_in&>(origin.address);
  auto& v6 = reinterpret_cast<sockaddr_in6&>(origin.address);
  if (::inet_pton(AF_INET, header.address.c_str(), &v4.sin_addr) == 1) {
    v4.sin_family = AF_INET;
    v4.sin_port = htons(header.port);
    origin.address_bytes = sizeof(v4);
  } else if (::inet_pton(AF_INET6, header.address.c_str(), &v6.sin6_addr) == 1) {
    v6.sin6_family = AF_INET6;
    v6.sin6_port = htons(header.port);
    origin.address_bytes = sizeof(v6);
  } else {
    origin.address.ss_family = AF_UNIX;
    origin.address_bytes = sizeof(sa_family_t);
  }
  return origin;
}

}  // namespace

ClientPort::ClientPort(EventLoop& loop, const Instance& instance, instance::ServerState& state,
                       ClientSessions& sessions)
    : loop_(loop), instance_(instance), state_(state), sessions_(sessions) {}

Status ClientPort::Listen() {
  const ClusterConfig& cluster = instance_.cluster();
  ASSIGN_OR_RETURN(listener_,
                   topology::ListenUnix(cluster.HandoffSocket(instance_.id()), SOCK_SEQPACKET));
  accepting_ =
      loop_.WatchFd(listener_.get(), EventLoop::kRead, [this](unsigned) { AcceptProxy(); });
  if (!cluster.is_multi_host()) return OkStatus();
  instance::RelayPort::Events events{[this](UniqueFd socket) { AdoptRelayed(std::move(socket)); }};
  return relay_port_.emplace(loop_, instance_, state_, std::move(events))
      .Listen(cluster.FindInstance(instance_.id())->port);
}

void ClientPort::AcceptProxy() {
  UniqueFd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!socket.valid()) return;
  const auto proxy = proxies_.insert(proxies_.end(), {std::move(socket)});
  proxy->readable = loop_.WatchFd(proxy->socket.get(), EventLoop::kRead, [this, proxy](unsigned) {
    if (!ReceiveClient(proxy->socket.get())) proxies_.erase(proxy);
  });
}

HandoffVerdict ClientPort::CheckAdmission(bool expects_writer) const {
  if (!state_.accepts_clients() || state_.promoting() || (expects_writer && !instance_.is_writer()))
    return HandoffVerdict::kNotReady;
  return sessions_.has_room() ? HandoffVerdict::kAccepted : HandoffVerdict::kTooMany;
}

bool ClientPort::ReceiveClient(int proxy) {
  auto event = topology::ReceiveHandoff(proxy);
  if (!event.ok() || !event->has_value()) return event.ok();
  auto* const handoff = std::get_if<topology::Handoff>(&**event);
  if (handoff == nullptr) return false;  // This process hands no client back.
  const HandoffVerdict verdict = handoff->session.valid() ? HandoffVerdict::kNotRestored
                                                          : CheckAdmission(handoff->expects_writer);
  if (verdict != HandoffVerdict::kAccepted)
    return topology::SendReply(proxy, {handoff->id, verdict}).ok();
  topology::InstanceStatusWriter& status = state_.status_page();
  NewClient client{.socket = std::move(handoff->client),
                   .origin = {.address_bytes = sizeof(sockaddr_storage)},
                   .endpoint_index = status.BeginSession(handoff->endpoint)};
  const bool is_confirmed = topology::SendReply(proxy, {handoff->id, verdict}).ok();
  if (is_confirmed) ++status.page().confirmed_handoffs;
  auto* const address = reinterpret_cast<sockaddr*>(&client.origin.address);
  if (is_confirmed &&
      ::getpeername(client.socket.get(), address, &client.origin.address_bytes) == 0)
    Serve(std::move(client));
  else
    status.EndSession(client.endpoint_index);
  return is_confirmed;
}

/// The relay sends nothing after its header until it has received kRelayAccepted.
void ClientPort::AdoptRelayed(UniqueFd socket) {
  char bytes[protocol::kMaxProxyHeaderBytes];
  const ssize_t count = ::recv(socket.get(), bytes, sizeof(bytes), 0);
  if (count <= 0) return;
  const auto header = protocol::ParseProxyHeader({bytes, static_cast<size_t>(count)});
  if (!header.ok() || CheckAdmission(header->expects_writer) != HandoffVerdict::kAccepted ||
      ::send(socket.get(), &topology::kRelayAccepted, 1, MSG_NOSIGNAL) != 1)
    return;
  Serve({std::move(socket), OriginOf(*header), state_.status_page().BeginSession(""),
         /*is_relayed=*/true});
}

void ClientPort::Serve(NewClient client) {
  if (const Postmaster* const postmaster = instance_.postmaster())
    return sessions_.Add(std::move(client), postmaster->channel());
  state_.status_page().EndSession(client.endpoint_index);
  refuser_.Refuse(std::move(client.socket), topology::Refusal::kUnavailable,
                  fmt::format("instance {} is a reader, and the readers of a PostgreSQL cluster "
                              "serve no clients; connect to the cluster endpoint",
                              instance_.id()));
}

}  // namespace sixfold::postgres
