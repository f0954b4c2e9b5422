// Where a client comes from, as accounts and the process list see it.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::server {

struct ClientAddress {
  std::string host = "localhost";  // its name where it is known, else its IP address
  std::string ip;                  // empty for a Unix socket
  std::string port;

  /// "10.0.0.1:4711", "[::1]:4711"; "" or "localhost" for a Unix socket. Nobody is asked for names:
  /// only this host's own addresses have one.
  static ClientAddress Parse(std::string_view text);
  static ClientAddress Of(std::string ip, std::string port);

  /// "localhost:4711"
  std::string HostAndPort() const { return port.empty() ? host : host + ":" + port; }
};

}  // namespace sixfold::server
