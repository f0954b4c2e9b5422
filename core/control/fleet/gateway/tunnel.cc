#include "core/control/fleet/gateway/tunnel.h"

#include <sys/socket.h>

#include <cerrno>

#include "core/base/bytes.h"

namespace sixfold::control {
namespace {

constexpr size_t kTunnelReadBytes = 64 << 10;
constexpr int64_t kTunnelCreditBytes = 256 << 10;

}  // namespace

Tunnel::Tunnel(EventLoop& loop, std::unique_ptr<Connection> connection, OnMessage on_message,
               std::function<void()> on_closed)
    : loop_(loop),
      connection_(std::move(connection)),
      on_message_(std::move(on_message)),
      on_closed_(std::move(on_closed)) {
  connection_->Start(
      [this](uint16_t type, std::string_view body) {
        Receive(static_cast<GatewayMessage>(type), body);
      },
      [this](const Status&) { Close(); });
}

void Tunnel::Send(GatewayMessage type, std::string_view body) {
  connection_->Send(static_cast<uint16_t>(type), body);
}

void Tunnel::Attach(UniqueFd socket, std::string preamble) {
  socket_ = std::move(socket);
  unconfirmed_bytes_ = -static_cast<int64_t>(preamble.size());
  pending_ = std::move(preamble);
  Continue();
}

void Tunnel::Receive(GatewayMessage type, std::string_view body) {
  if (!attached()) return OnMessage(on_message_)(type, body);  // The call may destroy the member.
  if (type == GatewayMessage::kData) {
    if (pending_.size() - written_ + body.size() > 2 * kWindowBytes) return Close();
    if (!socket_ended_) pending_.append(body);
    WriteSocket();
  } else if (type == GatewayMessage::kCredit && body.size() == sizeof(uint64_t)) {
    in_flight_bytes_ -= std::min<uint64_t>(in_flight_bytes_, LoadFixed<uint64_t>(body.data()));
  } else if (type == GatewayMessage::kEnd) {
    peer_ended_ = true;
  } else {
    return Close();
  }
  Continue();
}

void Tunnel::OnSocketReady(unsigned ready) {
  if (ready & EventLoop::kWrite) WriteSocket();
  if (ready & EventLoop::kRead) ReadSocket();
  Continue();
}

void Tunnel::ReadSocket() {
  char buffer[kTunnelReadBytes];
  const size_t room = std::min(sizeof(buffer), kWindowBytes - in_flight_bytes_);
  const ssize_t count = ::recv(socket_.get(), buffer, room, MSG_DONTWAIT);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return;
  if (count > 0) {
    in_flight_bytes_ += static_cast<size_t>(count);
    return Send(GatewayMessage::kData, {buffer, static_cast<size_t>(count)});
  }
  socket_ended_ = true;
  pending_.clear();
  written_ = 0;
  Send(GatewayMessage::kEnd);
}

void Tunnel::WriteSocket() {
  const size_t left = pending_.size() - written_;
  if (left == 0) return;
  ssize_t count =
      ::send(socket_.get(), pending_.data() + written_, left, MSG_NOSIGNAL | MSG_DONTWAIT);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return;
  // After an error the bytes are dropped. Reading finds the socket's last bytes, and then its end.
  if (count < 0) count = static_cast<ssize_t>(left);
  written_ += static_cast<size_t>(count);
  if (written_ > pending_.size() / 2) pending_.erase(0, std::exchange(written_, 0));
  unconfirmed_bytes_ += count;
  if (unconfirmed_bytes_ < kTunnelCreditBytes) return;
  char credit[sizeof(uint64_t)];
  StoreFixed(credit, static_cast<uint64_t>(std::exchange(unconfirmed_bytes_, 0)));
  Send(GatewayMessage::kCredit, {credit, sizeof(credit)});
}

void Tunnel::Continue() {
  if (peer_ended_ && pending_.empty()) return Close();
  const bool reads = !socket_ended_ && in_flight_bytes_ < kWindowBytes;
  const unsigned interest =
      (reads ? EventLoop::kRead : 0u) | (pending_.empty() ? 0u : EventLoop::kWrite);
  if (std::exchange(interest_, interest) == interest) return;
  watch_.Cancel();
  if (interest != 0)
    watch_ =
        loop_.WatchFd(socket_.get(), interest, [this](unsigned ready) { OnSocketReady(ready); });
}

void Tunnel::Close() {
  const auto on_closed = on_closed_;  // The call destroys the member.
  on_closed();
}

}  // namespace sixfold::control
