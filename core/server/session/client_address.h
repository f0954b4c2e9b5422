// Defines the address of a client, as used for matching accounts and in the process list.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::server {

struct ClientAddress {
  std::string host = "localhost";  // "localhost" for a local client, otherwise the IP address.
  std::string ip;                  // Empty for a Unix socket.
  std::string port;

  /// Parses an address such as "10.0.0.1:4711" or "[::1]:4711". An empty string or "localhost"
  /// means a Unix socket. No DNS lookup is made, so only loopback addresses get a host name.
  static ClientAddress Parse(std::string_view text);
  /// Returns the address with this IP address and port. A loopback address gets the name
  /// "localhost".
  static ClientAddress Of(std::string ip, std::string port);

  /// Returns the address as the process list shows it, such as "localhost:4711".
  std::string HostAndPort() const { return port.empty() ? host : host + ":" + port; }
};

}  // namespace sixfold::server
