// Turns the address on which an endpoint listens into the options of a client on the same host.
#pragma once

#include <string>

namespace sixfold {

struct ClientAddress {
  std::string socket;  // The path of a Unix socket, or empty for TCP.
  /// For a Unix socket, these are its directory and the last extension of its name, from which
  /// psql forms the path DIRECTORY/.s.PGSQL.PORT.
  std::string host;
  std::string port;

  /// Parses "host:port" or "unix:/path". A wildcard address becomes the loopback address.
  static ClientAddress Of(const std::string& address);
};

}  // namespace sixfold
