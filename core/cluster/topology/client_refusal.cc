#include "core/cluster/topology/client_refusal.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/log.h"

namespace sixfold::topology {
namespace {

constexpr uint16_t kHostNotPrivileged = 1130;  // ER_HOST_NOT_PRIVILEGED
constexpr uint64_t kDenialLogIntervalMs = 10'000;

std::string PeerHost(const sockaddr_storage& peer) {
  char text[INET6_ADDRSTRLEN] = "localhost";
  if (peer.ss_family == AF_INET)
    ::inet_ntop(AF_INET, &reinterpret_cast<const sockaddr_in&>(peer).sin_addr, text, sizeof(text));
  if (peer.ss_family == AF_INET6)
    ::inet_ntop(AF_INET6, &reinterpret_cast<const sockaddr_in6&>(peer).sin6_addr, text,
                sizeof(text));
  return text;
}

}  // namespace

void RefuseClient(int socket, uint16_t error_number, std::string_view text) {
  // No capabilities have been negotiated before the handshake, so the packet has no SQLSTATE.
  std::string body(1, static_cast<char>(0xff));
  PutFixed<uint16_t>(&body, error_number);
  body.append(text);
  std::string packet;
  // The header is a 3-byte length and the sequence number 0.
  PutFixed<uint32_t>(&packet, static_cast<uint32_t>(body.size()));
  packet += body;
  (void)::send(socket, packet.data(), packet.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  ::shutdown(socket, SHUT_WR);
}

std::string PeerName(const sockaddr_storage& peer) {
  if (peer.ss_family == AF_INET)
    return fmt::format("{}:{}", PeerHost(peer),
                       ntohs(reinterpret_cast<const sockaddr_in&>(peer).sin_port));
  if (peer.ss_family == AF_INET6)
    return fmt::format("[{}]:{}", PeerHost(peer),
                       ntohs(reinterpret_cast<const sockaddr_in6&>(peer).sin6_port));
  return PeerHost(peer);
}

bool AllowListFilter::Admit(const EndpointConfig& endpoint, int socket,
                            const sockaddr_storage& peer, uint64_t now_ms) {
  const auto contains_peer = [&peer](const NetworkRange& range) {
    return range.Contains(reinterpret_cast<const sockaddr&>(peer));
  };
  if (!endpoint.allow || std::ranges::any_of(*endpoint.allow, contains_peer)) return true;
  ++denied_;
  const std::string host = PeerHost(peer);
  if (now_ms >= next_log_ms_) {
    next_log_ms_ = now_ms + kDenialLogIntervalMs;
    log::Warning(
        "endpoint {}: denied a connection from {}, which is not in its allow-list ({} so far)",
        endpoint.name, host, denied_);
  }
  RefuseClient(socket, kHostNotPrivileged,
               fmt::format("Host '{}' is not allowed to connect to this MySQL server", host));
  return false;
}

}  // namespace sixfold::topology
