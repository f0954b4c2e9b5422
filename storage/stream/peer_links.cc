#include "storage/stream/peer_links.h"

#include <algorithm>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/log.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kReconnectMs = 500;

}  // namespace

PeerLinks::PeerLinks(Network& network, const Clock& clock, Hello hello,
                     std::function<Uuid()> volume, const std::vector<std::string>& addresses)
    : network_(network), clock_(clock), hello_(std::move(hello)), volume_(std::move(volume)) {
  for (const std::string& address : addresses) {
    peers_.push_back(std::make_unique<Peer>());
    peers_.back()->address = address;
  }
}

size_t PeerLinks::greeted() const {
  return std::count_if(peers_.begin(), peers_.end(),
                       [](const auto& peer) { return peer->greeted; });
}

PeerLinks::Peer* PeerLinks::Next(size_t* turn) const {
  for (size_t i = 0; i < peers_.size(); ++i) {
    Peer* const peer = peers_[(*turn)++ % peers_.size()].get();
    if (peer->greeted) return peer;
  }
  return nullptr;
}

void PeerLinks::KeepConnected() {
  for (const auto& peer : peers_) ConnectIfDue(*peer);
}

PeerLinks::Peer* PeerLinks::Reach(const std::string& address) {
  Peer* peer = nullptr;
  for (const auto* known : {&peers_, &additional_nodes_}) {
    for (const auto& each : *known) {
      if (each->address == address) peer = each.get();
    }
  }
  if (peer == nullptr) peer = additional_nodes_.emplace_back(new Peer{.address = address}).get();
  ConnectIfDue(*peer);
  return peer->greeted ? peer : nullptr;
}

void PeerLinks::RefreshReports() {
  for (const auto& peer : peers_) {
    if (!peer->greeted || std::exchange(peer->awaits_hello, true)) continue;
    SendRequest(*peer, MessageType::kHello, hello_);
  }
}

void PeerLinks::ConnectIfDue(Peer& peer) {
  if (peer.connection != nullptr || peer.connecting || clock_.MonotonicMillis() < peer.retry_at_ms)
    return;
  peer.connecting = true;
  network_.Connect(peer.address, [this, &peer, alive = alive_](auto made) {
    if (!*alive) return;
    peer.connecting = false;
    peer.retry_at_ms = clock_.MonotonicMillis() + kReconnectMs;
    if (!made.ok()) return;
    peer.connection = std::move(*made);
    peer.connection->Start(
        [this, &peer](uint16_t type, std::string_view body) { OnMessage(peer, type, body); },
        [this, &peer](const Status&) {
          peer.connection.reset();
          peer.greeted = false;
          for (Client* client : clients_) client->OnDisconnect(peer);
        });
    SendRequest(peer, MessageType::kHello, hello_);
  });
}

void PeerLinks::OnMessage(Peer& peer, uint16_t type, std::string_view body) {
  const auto kind = static_cast<MessageType>(type);
  if (kind == MessageType::kHelloReply) return OnHello(peer, body);
  const bool answers = kind == MessageType::kFetchReply || kind == MessageType::kFetchBaseReply ||
                       kind == MessageType::kCompareReply || kind == MessageType::kFollowLogReply;
  if (!answers || body.size() < sizeof(uint64_t))
    return log::Warning("peer {} sent an unexpected message of type {}; ignoring it", peer.address,
                        type);
  const auto tag = LoadFixed<uint64_t>(body.data());
  for (Client* client : clients_) {
    if (client->OnReply(peer, kind, tag, body)) return;
  }
}

void PeerLinks::OnHello(Peer& peer, std::string_view body) {
  peer.awaits_hello = false;
  auto reply = HelloReply::Decode(body);
  const Uuid volume = volume_();
  if (reply.ok() && reply->error.empty() &&
      (volume.IsNil() || reply->volume.IsNil() || reply->volume == volume)) {
    peer.hello = std::move(*reply);
    peer.greeted = true;
    return;
  }
  log::Warning("cannot use peer {}: {}", peer.address,
               !reply.ok()            ? ToString(reply.status())
               : reply->error.empty() ? "it holds another volume, " + reply->volume.ToString()
                                      : reply->error);
}

}  // namespace sixfold::storage
