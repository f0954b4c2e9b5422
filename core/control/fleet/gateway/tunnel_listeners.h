// TunnelListeners accepts connections on the listeners of a gateway and opens a tunnel for each.
// While the target is absent or its region is unreachable, a connection waits and is retried,
// always toward the target that its listener names at that moment. Nothing is read from a
// connection before its tunnel is open, so a retry loses no bytes.
//
// All methods run on the gateway's thread.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/control/fleet/gateway/tunnel.h"

namespace sixfold::control {

class TunnelListeners {
 public:
  /// The references must outlive the object.
  TunnelListeners(EventLoop& loop, Network& network, const RegionAddresses& addresses)
      : loop_(loop), network_(network), addresses_(addresses) {}

  void Set(std::map<std::string, TunnelListener> listeners);

 private:
  struct Caller {
    std::string listener;
    std::string address;  // "host:port" for a MySQL client, and otherwise empty.
    UniqueFd socket;      // It moves to the tunnel when that is open.
    uint64_t deadline_ms = 0;
    size_t failures = 0;
    uint64_t attempt = 0;  // Identifies the current attempt to connect.
    std::unique_ptr<Tunnel> tunnel;
    EventLoop::Watch retry;
  };

  void Listen(const std::string& listener);
  void Accept(const std::string& listener);
  void Connect(uint64_t id);
  void OnConnected(uint64_t id, std::unique_ptr<Connection> connection);
  void OnAnswer(uint64_t id, GatewayMessage answer);
  /// Schedules the next attempt, or gives up at the deadline.
  void Retry(uint64_t id);
  void Refuse(uint64_t id, uint16_t error, std::string_view text);

  EventLoop& loop_;
  Network& network_;
  const RegionAddresses& addresses_;
  const SystemClock clock_{};
  std::map<std::string, TunnelListener> listeners_;
  std::map<std::string, EventLoop::Watch> accepting_;  // By listener.
  std::map<std::string, size_t> preferred_;  // For each region, the address that last had a target.
  std::map<uint64_t, Caller> callers_;
  uint64_t next_id_ = 1;
};

}  // namespace sixfold::control
