// Options of a TCP connection to another host of the cluster.
#pragma once

namespace sixfold {

/// Small messages leave at once, and a peer that vanished without a word ends the connection
/// within seconds: bytes unanswered for 5 s, or silence and three unanswered probes.
void SetTcpPeerOptions(int fd);

}  // namespace sixfold
