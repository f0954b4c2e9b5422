// TunnelTargets serves the connections from other gateways. It connects tunnels to their targets,
// and passes requests on to a handler. All methods run on the gateway's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/control/fleet/gateway/tunnel.h"

namespace sixfold::control {

class TunnelTargets {
 public:
  /// Receives a request, which is answered by a call of Reply() with the same `connection`.
  using OnRequest = std::function<void(uint64_t connection, std::string request)>;

  TunnelTargets(EventLoop& loop, OnRequest on_request)
      : loop_(loop), on_request_(std::move(on_request)) {}

  void Set(std::map<std::string, TunnelTarget> targets);
  /// Takes over a connection whose peer has been authenticated.
  void Accept(std::unique_ptr<Connection> connection);
  /// Sends a reply. It is dropped if the connection has been closed.
  void Reply(uint64_t connection, const std::string& reply);

 private:
  struct Incoming {
    std::unique_ptr<Tunnel> tunnel;
    std::string target;  // Empty unless the tunnel is open.
    EventLoop::Watch slow_reader_check;
  };

  void Open(Incoming& incoming, std::string_view request);

  EventLoop& loop_;
  const OnRequest on_request_;
  std::map<std::string, TunnelTarget> targets_;
  std::map<uint64_t, Incoming> incoming_;
  uint64_t next_id_ = 1;
};

}  // namespace sixfold::control
