#include "core/base/net/tls_handshake.h"

#include <sys/socket.h>

#include <cerrno>

namespace sixfold {

namespace {

constexpr uint64_t kHandshakeTimeoutUs = 5'000'000;
constexpr size_t kHandshakeReadBytes = 16 << 10;

}  // namespace

TlsHandshake::TlsHandshake(EventLoop& loop, UniqueFd fd, std::unique_ptr<TlsStream> stream,
                           Done done)
    : loop_(loop), fd_(std::move(fd)), stream_(std::move(stream)), done_(std::move(done)) {
  timeout_ = loop_.After(kHandshakeTimeoutUs, [this] {
    Finish(
        DeadlineExceeded("TLS handshake: timed out after {} s", kHandshakeTimeoutUs / 1'000'000));
  });
  // The connecting side sends first. The accepting side finds nothing to read and waits.
  watch_ = loop_.After(0, [this] { OnReady(); });
}

void TlsHandshake::OnReady() {
  const auto complete = Advance();
  // Send even after a failure, because the TLS alert gives the peer the reason.
  const Status sent = SendOut();
  if (!complete.ok()) return Finish(complete.status());
  if (!sent.ok()) return Finish(sent);
  if (*complete && out_.empty()) return Finish(OkStatus());
  Watch();
}

StatusOr<bool> TlsHandshake::Advance() {
  char bytes[kHandshakeReadBytes];
  const ssize_t count = recv(fd_.get(), bytes, sizeof(bytes), MSG_DONTWAIT);
  if (count == 0) return Unavailable("TLS handshake: connection closed by the peer");
  if (count < 0 && errno != EAGAIN && errno != EINTR)
    return ErrnoStatus(errno, "TLS handshake: receive");
  if (count > 0) stream_->Received({bytes, static_cast<size_t>(count)});
  auto complete = stream_->Handshake();
  stream_->TakeCiphertext(&out_);
  return complete;
}

Status TlsHandshake::SendOut() {
  while (!out_.empty()) {
    const ssize_t sent = send(fd_.get(), out_.data(), out_.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent < 0 && (errno == EAGAIN || errno == EINTR)) return OkStatus();
    if (sent < 0) return ErrnoStatus(errno, "TLS handshake: send");
    out_.erase(0, static_cast<size_t>(sent));
  }
  return OkStatus();
}

void TlsHandshake::Watch() {
  const unsigned interest = EventLoop::kRead | (out_.empty() ? 0u : EventLoop::kWrite);
  watch_ = loop_.WatchFd(fd_.get(), interest, [this](unsigned) { OnReady(); });
}

void TlsHandshake::Finish(const Status& status) {
  watch_.Cancel();
  timeout_.Cancel();
  const Done done = std::move(done_);  // The callback may destroy this handshake.
  done(status);
}

}  // namespace sixfold
