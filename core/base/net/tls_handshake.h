// Runs the TLS handshake on a connected TCP socket without blocking.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/net/tls_identity.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/unique_fd.h"

namespace sixfold {

/// Performs one handshake on an event loop and authenticates the peer. It fails with
/// DeadlineExceeded after 5 seconds.
class TlsHandshake {
 public:
  /// Receives the result. It is called once, from the loop, and may destroy the handshake. On
  /// success, the caller takes over the connection with TakeFd() and TakeStream().
  using Done = std::function<void(const Status&)>;

  TlsHandshake(EventLoop& loop, UniqueFd fd, std::unique_ptr<TlsStream> stream, Done done);

  UniqueFd TakeFd() { return std::move(fd_); }
  std::unique_ptr<TlsStream> TakeStream() { return std::move(stream_); }

 private:
  void OnReady();
  /// Feeds received bytes to the stream. Returns true once the handshake is complete.
  StatusOr<bool> Advance();
  Status SendOut();
  void Watch();
  void Finish(const Status& status);

  EventLoop& loop_;
  UniqueFd fd_;
  std::unique_ptr<TlsStream> stream_;
  Done done_;
  std::string out_;
  EventLoop::Watch watch_;
  EventLoop::Watch timeout_;
};

}  // namespace sixfold
