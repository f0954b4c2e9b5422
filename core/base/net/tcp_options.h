// Sets the socket options of TCP connections between the hosts of a cluster.
#pragma once

namespace sixfold {

/// Disables Nagle's algorithm and enables keepalive, so that a dead peer is detected within
/// seconds. The connection fails if sent data is unacknowledged for 5 s, or if it has been idle for
/// 2 s and three keepalive probes go unanswered.
void SetTcpPeerOptions(int fd);

}  // namespace sixfold
