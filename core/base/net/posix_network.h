// Implements Network over Unix sockets, TCP and TLS. It is used only on the thread of its event
// loop. Addresses have these forms:
//
//   unix:/path             A Unix socket.
//   tcp:host:port          Unencrypted TCP.
//   tls:host:port          For Listen(): TLS. The peer must be one of the cluster's hosts.
//   tls:name@host:port     For Connect(): TLS. The peer must be the host called `name`.
//
// Each message is sent as one frame. A body longer than kMaxBodyBytes closes the connection.
//
//   | body length (u32) | type (u16) | zero (u16) | body |
//
// A TLS connection is passed to OnAccept or OnConnect only after the peer has been authenticated
// (see tls_identity.h). Otherwise it is closed, and the peer and the reason are logged. A TCP peer
// that disappears without closing the connection is detected within seconds.
#pragma once

#include <map>

#include "core/base/clock.h"
#include "core/base/net/network.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold {

class TlsIdentity;

/// Logs refused connections, at most one per second.
class RefusalLog {
 public:
  /// Logs a warning, or only counts the failure if the last warning was less than a second ago.
  void Record(const std::string& peer, const Status& reason);

 private:
  const SystemClock clock_{};
  uint64_t logged_ms_ = 0;
  uint64_t suppressed_ = 0;
};

/// Creates listeners and connections on real sockets.
class PosixNetwork final : public Network {
 public:
  static constexpr uint32_t kMaxBodyBytes = 1u << 31;

  /// Creates a network on `loop`. `tls` must outlive it. If `tls` is null, "tls:" addresses fail
  /// with FailedPrecondition.
  explicit PosixNetwork(EventLoop& loop, const TlsIdentity* tls = nullptr);
  ~PosixNetwork() override;
  StatusOr<std::unique_ptr<Listener>> Listen(const std::string& address,
                                             OnAccept on_accept) override;
  void Connect(const std::string& address, OnConnect on_connect) override;

 private:
  class Attempt;

  EventLoop& loop_;
  const TlsIdentity* const tls_;
  RefusalLog refusals_;
  /// Connections that are being established.
  std::map<uint64_t, std::unique_ptr<Attempt>> attempts_;
  uint64_t next_attempt_ = 1;
};

}  // namespace sixfold
