// Tunnel is one end of a connection between two gateways (docs/internals/formats/regions.md). Once
// a socket is attached, it carries the bytes of that socket in both directions.
//
// Invariants
// 1. An end sends at most kWindowBytes that the other end has not yet written to its socket. A slow
//    reader therefore slows down the sender, and the memory of a tunnel is bounded.
// 2. When one socket reaches its end, the other is closed after it has received all bytes.
//
// All methods run on the thread of the tunnel's event loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/net/network.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/unique_fd.h"
#include "core/cluster/config/network_range.h"
#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

/// A route has two ends. A listener is a listening socket in one region, and a target is a named
/// address in the same or another region. Each connection to the listener is tunneled to the
/// target.
struct TunnelListener {
  std::shared_ptr<const UniqueFd> socket;
  std::string region;  // The region of the target; empty while the listener leads nowhere.
  std::string target;
  uint64_t wait_ms = 0;  // How long a new connection waits for the target to appear.
  /// True if MySQL clients connect. The target is then told their addresses, and a client that
  /// cannot be served receives an error packet.
  bool for_clients = false;

  bool operator==(const TunnelListener&) const = default;
};

struct TunnelTarget {
  std::string address;  // "unix:/path" or "host:port".
  /// The addresses of the MySQL clients that may connect. Without a list, all may.
  std::optional<std::vector<NetworkRange>> allow = {};

  bool operator==(const TunnelTarget&) const = default;
};

/// A tunnel is closed when its listener or its target is removed or leads elsewhere.
struct GatewayRoutes {
  std::map<std::string, TunnelListener> listeners;  // By listening address.
  std::map<std::string, TunnelTarget> targets;      // By name.

  bool operator==(const GatewayRoutes&) const = default;
};

/// Maps the name of each region to the addresses of its gateways, as PosixNetwork takes them.
using RegionAddresses = std::map<std::string, std::vector<std::string>>;

enum class GatewayMessage : uint16_t {
  kRequest = 1,
  kReply = 2,
  kOpen = 3,
  kOpened = 4,
  kNoTarget = 5,  // The target does not exist at the moment.
  kDenied = 6,    // The client's address is not in the target's allow-list.
  kData = 7,
  kCredit = 8,
  kEnd = 9,
};

/// The body of kOpen. `client` is the address of a MySQL client, or empty.
struct TunnelRequest {
  std::string target;
  std::string client;
};
JSON_STRUCT(TunnelRequest) { JSON_REQUIRED(target, client); }

class Tunnel {
 public:
  /// It allows 80 MB/s at a round trip of 100 ms.
  static constexpr size_t kWindowBytes = 8 << 20;

  /// Receives the messages that are not part of the byte stream. It may destroy the tunnel.
  using OnMessage = std::function<void(GatewayMessage type, std::string_view body)>;

  /// `on_closed` runs when the tunnel has ended, and must destroy it.
  Tunnel(EventLoop& loop, std::unique_ptr<Connection> connection, OnMessage on_message,
         std::function<void()> on_closed);

  void Send(GatewayMessage type, std::string_view body = {});
  /// Starts carrying the bytes of a non-blocking socket, to which `preamble` is written first.
  void Attach(UniqueFd socket, std::string preamble = "");
  bool attached() const { return socket_.valid(); }

 private:
  void Receive(GatewayMessage type, std::string_view body);
  void OnSocketReady(unsigned ready);
  void ReadSocket();
  void WriteSocket();
  /// Watches the socket for what can be done next, or closes a tunnel that has ended.
  void Continue();
  void Close();

  EventLoop& loop_;
  const std::unique_ptr<Connection> connection_;
  const OnMessage on_message_;
  const std::function<void()> on_closed_;
  UniqueFd socket_;
  std::string pending_;  // The bytes for the socket, of which `written_` have been written.
  size_t written_ = 0;
  size_t in_flight_bytes_ = 0;     // Sent, and not yet confirmed by the other end.
  int64_t unconfirmed_bytes_ = 0;  // Written to the socket, and not yet confirmed by this end.
  bool socket_ended_ = false;
  bool peer_ended_ = false;
  unsigned interest_ = 0;
  EventLoop::Watch watch_;
};

}  // namespace sixfold::control
