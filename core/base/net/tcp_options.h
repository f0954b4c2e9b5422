// Sets the socket options of TCP connections between the hosts of a cluster.
#pragma once

#include <cstdint>

namespace sixfold {

/// Disables Nagle's algorithm and enables keepalive, so that a dead peer is detected within
/// seconds. The connection fails if sent data is unacknowledged for 5 s, or if it has been idle for
/// 2 s and three keepalive probes go unanswered.
void SetTcpPeerOptions(int fd);

/// Suspends that timeout while the peer responds but does not read, and restores it otherwise.
/// Linux applies it to both cases; see TCP_USER_TIMEOUT in tcp(7). Call this function once in each
/// kSlowReaderCheckUs for a socket that carries a client's session. It ignores Unix sockets.
void TolerateSlowReader(int fd);
inline constexpr uint64_t kSlowReaderCheckUs = 1'000'000;

}  // namespace sixfold
