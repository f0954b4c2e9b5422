#include "core/cluster/topology/client_refusal.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/log.h"

namespace sixfold::topology {
namespace {

constexpr uint16_t kConCountError = 1040;      // ER_CON_COUNT_ERROR, which clients retry.
constexpr uint16_t kHostNotPrivileged = 1130;  // ER_HOST_NOT_PRIVILEGED
constexpr uint32_t kSslRequest = 80877103;
constexpr uint32_t kGssEncryptionRequest = 80877104;
constexpr size_t kStartupHeaderBytes = 8;
constexpr size_t kMaxStartupBytes = 10'000;
constexpr uint64_t kStartupTimeoutUs = 5'000'000;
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

/// Returns an ErrorResponse with the SQLSTATE cannot_connect_now or
/// invalid_authorization_specification.
std::string ErrorResponse(Refusal reason, std::string_view text) {
  const std::string fields = fmt::format("SFATAL{0}VFATAL{0}C{1}{0}M{2}{0}{0}", '\0',
                                         reason == Refusal::kHostDenied ? "28000" : "57P03", text);
  std::string message = "E";
  PutBigEndian32(&message, static_cast<uint32_t>(sizeof(uint32_t) + fields.size()));
  return message + fields;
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

void ClientRefuser::Refuse(UniqueFd socket, Refusal reason, std::string_view text) {
  if (engine_.protocol == ClientProtocol::kMysql)
    return RefuseClient(socket.get(),
                        reason == Refusal::kHostDenied ? kHostNotPrivileged : kConCountError, text);
  if (pending_.size() == kMaxPending) pending_.pop_front();
  const auto client =
      pending_.insert(pending_.end(), {std::move(socket), ErrorResponse(reason, text)});
  client->readable =
      loop_.WatchFd(client->socket.get(), EventLoop::kRead, [this, client](unsigned) {
        if (!Advance(*client)) pending_.erase(client);
      });
  client->timeout = loop_.After(kStartupTimeoutUs, [this, client] { pending_.erase(client); });
}

bool ClientRefuser::Advance(Pending& client) {
  char bytes[kMaxStartupBytes];
  const ssize_t count = ::recv(client.socket.get(), bytes, sizeof(bytes), MSG_DONTWAIT);
  if (count <= 0) return count < 0 && (errno == EAGAIN || errno == EINTR);
  client.input.append(bytes, static_cast<size_t>(count));
  if (client.input.size() < kStartupHeaderBytes) return true;
  const uint32_t length = LoadBigEndian32(client.input.data());
  if (length > kMaxStartupBytes) return false;
  if (client.input.size() < length) return true;
  const uint32_t code = LoadBigEndian32(client.input.data() + sizeof(length));
  const bool asks_for_encryption = code == kSslRequest || code == kGssEncryptionRequest;
  const std::string_view reply = asks_for_encryption ? "N" : std::string_view(client.error);
  (void)::send(client.socket.get(), reply.data(), reply.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  client.input.clear();
  return asks_for_encryption;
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

bool AllowListFilter::Admit(const EndpointConfig& endpoint, UniqueFd& socket,
                            const sockaddr_storage& peer, uint64_t now_ms, ClientRefuser& refuser) {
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
  refuser.Refuse(std::move(socket), Refusal::kHostDenied,
                 fmt::format("Host '{}' is not allowed to connect to this {} server", host,
                             refuser.engine().title));
  return false;
}

}  // namespace sixfold::topology
