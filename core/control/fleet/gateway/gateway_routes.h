// Defines the routes of a region's gateway. A route has two ends. A listener is a listening socket
// in one region, and a target is a named address in the same or another region. Each connection to
// the listener is tunneled to the target.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/unique_fd.h"
#include "core/cluster/config/network_range.h"

namespace sixfold::control {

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

}  // namespace sixfold::control
