// Refuses clients before they log in, and enforces the allow-lists of endpoints. The proxy
// does both, and so does sixfoldd while the cluster is paused and has no proxy.
#pragma once

#include <cstdint>
#include <list>
#include <string>
#include <string_view>

#include "core/base/runtime/event_loop.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/cluster_config.h"

struct sockaddr_storage;

namespace sixfold::topology {

/// Sends an ERR packet in place of the server's greeting, and shuts the socket down for writing.
void RefuseClient(int socket, uint16_t error_number, std::string_view text);

enum class Refusal { kUnavailable, kHostDenied };

/// Refuses clients in the protocol of their engine. All methods run on the loop's thread.
///
/// A client of PostgreSQL shows an error only after it has sent its startup message, so its
/// requests for encryption are declined first. See "Message Flow" in the PostgreSQL manual.
class ClientRefuser {
 public:
  /// A further client displaces the oldest one that has not sent its startup message.
  static constexpr size_t kMaxPending = 32;

  ClientRefuser(EventLoop& loop, const EngineTraits& engine) : loop_(loop), engine_(engine) {}

  const EngineTraits& engine() const { return engine_; }
  /// Sends the error on a non-blocking socket, and closes the socket.
  void Refuse(UniqueFd socket, Refusal reason, std::string_view text);

 private:
  struct Pending {
    UniqueFd socket;
    std::string error;
    std::string input = {};
    EventLoop::Watch readable = {};
    EventLoop::Watch timeout = {};
  };

  /// Reads from the socket, and answers a complete message. Returns false if the exchange is over.
  static bool Advance(Pending& client);

  EventLoop& loop_;
  const EngineTraits& engine_;
  std::list<Pending> pending_;  // In order of arrival.
};

/// Returns "127.0.0.1:54321" or "[::1]:54321" for a TCP client, and otherwise "localhost".
std::string PeerName(const sockaddr_storage& peer);

/// Checks the clients of one endpoint against its allow-list, and counts those that it denies. It
/// logs at most one line every ten seconds.
class AllowListFilter {
 public:
  /// Returns true if `peer` may connect to the endpoint. Otherwise gives `socket` to `refuser`.
  /// `now_ms` is a monotonic time.
  bool Admit(const EndpointConfig& endpoint, UniqueFd& socket, const sockaddr_storage& peer,
             uint64_t now_ms, ClientRefuser& refuser);
  uint64_t denied() const { return denied_; }

 private:
  uint64_t denied_ = 0;
  uint64_t next_log_ms_ = 0;
};

}  // namespace sixfold::topology
