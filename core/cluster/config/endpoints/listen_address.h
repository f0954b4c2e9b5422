// Defines the address of a listening socket, as the configuration file specifies it.
#pragma once

#include <cstdint>
#include <string>

namespace sixfold {

/// Holds an address of the form "host:port" or "unix:/path". With port 0 the system picks a free
/// port, which `sixfoldctl status` shows.
struct ListenAddress {
  std::string host;
  uint16_t port = 0;
  std::string unix_path;  // If set, the address is a Unix socket and `host` and `port` are unused.

  std::string ToString() const;
  /// Returns true if `host` is "localhost", "::1" or an IPv4 address in 127.0.0.0/8.
  bool IsLoopback() const;
  bool operator==(const ListenAddress&) const = default;
};

}  // namespace sixfold
