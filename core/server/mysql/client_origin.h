// Defines ClientOrigin, which the acceptor or the handoff port passes to a new connection.
#pragma once

#include <string>

namespace sixfold::server {

/// Describes how a client reached this instance.
struct ClientOrigin {
  std::string endpoint;        // The name of the endpoint, or empty for the instance's own sockets.
  std::string address;         // For example "10.0.0.1:4711", or "localhost" for a Unix socket.
  bool local_socket = false;   // True if passwords may be sent in clear text.
  bool accepts_proxy = false;  // True if a PROXY v2 header may precede the first packet.
  int endpoint_index = -1;     // The index of the endpoint in the status page.
  /// True if the session began in another process, which may still own it.
  bool has_session = false;
  /// True if the peer has opened the private socket for write forwarding.
  bool forwarding_socket = false;
};

}  // namespace sixfold::server
