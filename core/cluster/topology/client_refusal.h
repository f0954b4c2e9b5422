// Refuses clients before the MySQL handshake, and enforces the allow-lists of endpoints. The proxy
// does both, and so does sixfoldd while the cluster is paused and has no proxy.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/cluster/config/cluster_config.h"

struct sockaddr_storage;

namespace sixfold::topology {

/// Sends an ERR packet in place of the server's greeting, and shuts the socket down for writing.
void RefuseClient(int socket, uint16_t error_number, std::string_view text);

/// Returns "127.0.0.1:54321" or "[::1]:54321" for a TCP client, and otherwise "localhost".
std::string PeerName(const sockaddr_storage& peer);

/// Checks the clients of one endpoint against its allow-list, and counts those that it denies. It
/// logs at most one line every ten seconds.
class AllowListFilter {
 public:
  /// Returns true if `peer` may connect to the endpoint. Otherwise sends it ER_HOST_NOT_PRIVILEGED
  /// (1130) on `socket`, which the caller then closes. `now_ms` is a monotonic time.
  bool Admit(const EndpointConfig& endpoint, int socket, const sockaddr_storage& peer,
             uint64_t now_ms);
  uint64_t denied() const { return denied_; }

 private:
  uint64_t denied_ = 0;
  uint64_t next_log_ms_ = 0;
};

}  // namespace sixfold::topology
