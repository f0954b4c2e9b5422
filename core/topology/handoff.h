// Handing client sockets between the proxy and a compute on the same host, both ways:
// D/run/<id>.handoff.sock, SOCK_SEQPACKET. The proxy connects once per instance and keeps the
// connection; hand-offs are told apart by id, so many are in flight at once
// (docs/formats/handoff.md).
//
//   giver -> taker   HandoffMessage, fixed size, with the client's descriptor, and a second one
//                    where the client goes on with a session it has: the file with its state
//   taker -> giver   HandoffReply, once per message, in any order
//
// The proxy gives the clients it accepted; an instance about to end gives its own back. The giver
// keeps its own descriptor of the client until the reply: accepted, it closes it; refused, or the
// connection broken, or no reply in time, the client is still its own. Therefore a taker must not
// touch the client's connection before it has replied, and a compute counts the session in its
// status page before it replies. A giver that gives up waiting shuts the hand-off connection down
// and reads the replies already queued; what is unanswered then is its own for good. So a taker
// whose SendReply fails must drop that client's descriptor unused.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "core/base/disk/unique_fd.h"
#include "core/base/status.h"

namespace sixfold::topology {

using sixfold::ToString;  // of a Status

inline constexpr uint32_t kHandoffMagic = 0x36464f48;  // "HOF6"
inline constexpr uint16_t kHandoffVersion = 1;

enum class HandoffVerdict : uint16_t {
  kAccepted = 0,
  kNotReady = 1,     // starting, draining or fenced
  kTooMany = 2,      // max_connections of the instance reached
  kBadMessage = 3,   // unknown version or no descriptor
  kNotRestored = 4,  // the client's session cannot go on here, now or later
};
std::string_view ToString(HandoffVerdict verdict);

/// One client on its way.
struct Handoff {
  uint64_t id = 0;             // chosen by the giver, distinct on its connection and direction
  std::string endpoint;        // name of the endpoint it came by
  std::string client_address;  // "127.0.0.1:54321"; "localhost" for a Unix socket
  bool expects_writer =
      false;         // came by the cluster endpoint: a reader must refuse it with kNotReady
  UniqueFd client;   // received side only
  UniqueFd session;  // the same; not valid: a new client, which has not been greeted
};

struct HandoffReply {
  uint64_t id = 0;
  HandoffVerdict verdict = HandoffVerdict::kAccepted;
};

/// Sends a client, and where it has one the file of its session (else -1). ResourceExhausted when
/// the socket is full right now (try another target or later), other errors mean the connection is
/// broken. The descriptors in `handoff` are not used: what is sent stays the caller's, too.
Status SendClient(int socket, const Handoff& handoff, int client, int session = -1);
Status SendReply(int socket, const HandoffReply& reply);

using HandoffEvent = std::variant<Handoff, HandoffReply>;
/// The next message, nothing when none waits now; an error means the connection ended or speaks
/// nonsense: close it. Descriptors are close-on-exec; their flags (O_NONBLOCK) are the sender's.
StatusOr<std::optional<HandoffEvent>> ReceiveHandoff(int socket);

/// A file in memory, without a name, that holds the state of a session and changes no more.
StatusOr<UniqueFd> MakeSessionFile(std::string_view state);
/// What such a file holds; an error beyond `bytes_max`.
StatusOr<std::string> ReadSessionFile(int file, size_t bytes_max);

}  // namespace sixfold::topology
