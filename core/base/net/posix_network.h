// Network over Unix sockets, TCP, and TLS over TCP, on an EventLoop. One loop's thread.
//
//   unix:/path             Unix socket
//   tcp:host:port          plain TCP
//   tls:host:port          to listen: TLS, the peer must be one of the identity's hosts
//   tls:name@host:port     to connect: TLS, the peer must be the host of that name
//
// Frame: u32 body length, u16 type, u16 zero, body. A length over kMaxBodyBytes closes.
//
// Over TLS, neither OnAccept nor OnConnect hears of a connection before its peer is believed
// (tls_identity.h); one that is not is closed, and a line in the log says who and why (at most one
// a second). A TCP peer that is gone without a word is noticed within seconds.
#pragma once

#include <map>

#include "core/base/clock.h"
#include "core/base/net/network.h"
#include "core/base/runtime/event_loop.h"

namespace sixfold {

class TlsIdentity;

/// Log lines about peers that are not believed, however often they try.
class RefusalLog {
 public:
  void Note(const std::string& peer, const Status& why);

 private:
  const SystemClock clock_{};
  uint64_t logged_ms_ = 0;
  uint64_t left_out_ = 0;
};

class PosixNetwork final : public Network {
 public:
  static constexpr uint32_t kMaxBodyBytes = 1u << 31;

  /// `tls` may be null: then addresses of TLS are refused. It outlives the network.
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
  std::map<uint64_t, std::unique_ptr<Attempt>> attempts_;  // connections under way
  uint64_t next_attempt_ = 1;
};

}  // namespace sixfold
