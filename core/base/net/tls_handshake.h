// The way from a connected TCP socket to one whose peer has shown a certificate that is believed.
// Bounded in time: a peer that says nothing is given up.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/disk/unique_fd.h"
#include "core/base/net/tls_identity.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold {

class TlsHandshake {
 public:
  /// Runs once, from the loop; may destroy the handshake. OK: TakeFd() and TakeStream() have the
  /// connection.
  using Done = std::function<void(const Status&)>;

  TlsHandshake(EventLoop& loop, UniqueFd fd, std::unique_ptr<TlsStream> stream, Done done);

  UniqueFd TakeFd() { return std::move(fd_); }
  std::unique_ptr<TlsStream> TakeStream() { return std::move(stream_); }

 private:
  void OnReady();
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
  EventLoop::Watch limit_;
};

}  // namespace sixfold
