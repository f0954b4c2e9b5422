#include "core/postgres/client_port.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include "core/cluster/topology/instance_prober.h"
#include "core/cluster/topology/listeners.h"
#include "core/cluster/topology/unix_socket.h"
#include "core/postgres/postmaster/settings.h"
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

std::string ReaderPeerName() { return fmt::format("{}:0", kReaderAddress); }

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
  RETURN_IF_ERROR(ListenForStandby());
  if (!cluster.is_multi_host()) return OkStatus();
  instance::RelayPort::Events events{[this](UniqueFd socket) { AdoptRelayed(std::move(socket)); }};
  return relay_port_.emplace(loop_, instance_, state_, std::move(events))
      .Listen(cluster.FindInstance(instance_.id())->port);
}

Status ClientPort::ListenForStandby() {
  ASSIGN_OR_RETURN(replication_listener_,
                   topology::OpenListener({.name = "replication", .listen = {"127.0.0.1", 0}}));
  const int listener = replication_listener_.get();
  sockaddr_in address{};
  socklen_t length = sizeof(address);
  if (::getsockname(listener, reinterpret_cast<sockaddr*>(&address), &length) != 0)
    return ErrnoStatus(errno, "getsockname");
  replication_port_ = ntohs(address.sin_port);
  accepting_standby_ = loop_.WatchFd(listener, EventLoop::kRead, [this, listener](unsigned) {
    standby_connection_.Reset(::accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    ForwardStandby();
  });
  return OkStatus();
}

/// If the handoff fails, the connection is closed, and the standby opens another one.
void ClientPort::ForwardStandby() {
  if (!standby_connection_.valid() || proxies_.empty()) return;
  const UniqueFd socket = std::move(standby_connection_);
  const topology::Handoff handoff{.id = next_handoff_++,
                                  .endpoint = std::string(topology::kInternalEndpoint),
                                  .client_address = ReaderPeerName()};
  topology::SendClient(proxies_.back().socket.get(), handoff, socket.get()).IgnoreError();
}

void ClientPort::AcceptProxy() {
  UniqueFd socket(::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!socket.valid()) return;
  const auto proxy = proxies_.insert(proxies_.end(), {std::move(socket)});
  proxy->readable = loop_.WatchFd(proxy->socket.get(), EventLoop::kRead, [this, proxy](unsigned) {
    if (!ReceiveClient(proxy->socket.get())) proxies_.erase(proxy);
  });
  ForwardStandby();
}

HandoffVerdict ClientPort::CheckAdmission(bool expects_writer) const {
  // A reader keeps serving during a promotion, which may be refused, until its standby is stopped.
  const bool is_writer = instance_.is_writer();
  if (!state_.accepts_clients() || !instance_.is_serving() ||
      (is_writer ? state_.promoting() : expects_writer))
    return HandoffVerdict::kNotReady;
  return sessions_.has_room() ? HandoffVerdict::kAccepted : HandoffVerdict::kTooMany;
}

bool ClientPort::ReceiveClient(int proxy) {
  auto event = topology::ReceiveHandoff(proxy);
  if (!event.ok() || !event->has_value()) return event.ok();
  auto* const handoff = std::get_if<topology::Handoff>(&**event);
  if (handoff == nullptr) return true;  // It is the reply to ForwardStandby().
  const HandoffVerdict verdict = handoff->session.valid() ? HandoffVerdict::kNotRestored
                                                          : CheckAdmission(handoff->expects_writer);
  if (verdict != HandoffVerdict::kAccepted)
    return topology::SendReply(proxy, {handoff->id, verdict}).ok();
  topology::InstanceStatusWriter& status = state_.status_page();
  const bool is_reader = handoff->client_address == ReaderPeerName();
  NewClient client{.socket = std::move(handoff->client),
                   .origin = {.address_bytes = sizeof(sockaddr_storage)}};
  if (is_reader) client.origin = OriginOf({.address = kReaderAddress});
  if (!is_reader) client.endpoint_index = status.BeginSession(handoff->endpoint);
  const bool is_confirmed = topology::SendReply(proxy, {handoff->id, verdict}).ok();
  if (is_confirmed) ++status.page().confirmed_handoffs;
  auto* const address = reinterpret_cast<sockaddr*>(&client.origin.address);
  if (is_confirmed &&
      (is_reader || ::getpeername(client.socket.get(), address, &client.origin.address_bytes) == 0))
    sessions_.Add(std::move(client));
  else if (client.endpoint_index)
    status.EndSession(*client.endpoint_index);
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
  NewClient client{.socket = std::move(socket), .origin = OriginOf(*header), .is_relayed = true};
  if (header->address != kReaderAddress)
    client.endpoint_index = state_.status_page().BeginSession("");
  sessions_.Add(std::move(client));
}

}  // namespace sixfold::postgres
