// Passes client sockets in both directions between the proxy and an instance on the same host. See
// docs/internals/formats/handoff.md.
//
// The proxy keeps one SOCK_SEQPACKET connection to each instance, at
// <data_dir>/run/<id>.handoff.sock. Each handoff has an ID, so many can be in flight at once. The
// proxy sends the clients that it accepts, and an instance that is shutting down sends its clients
// back.
//
//   sender -> receiver   HandoffMessage (fixed size) with the client's descriptor and, if the
//                        client has a session, the descriptor of a file with its state.
//   receiver -> sender   HandoffReply, once for each message, in any order.
//
// These rules ensure that exactly one process serves a client:
// 1. The sender keeps its own descriptor until the reply, and closes it if the client is accepted.
//    After a refusal, a broken connection or a timeout, the client still belongs to the sender.
// 2. The receiver must not use the client's socket before it has replied. An instance counts the
//    session in its status page before it replies.
// 3. On a timeout, the sender shuts the handoff connection down and reads the replies that are
//    already queued. It keeps every client that is then unanswered.
// 4. If SendReply() fails, the receiver must therefore close the client's descriptor unused.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "core/base/status.h"
#include "core/base/unique_fd.h"

namespace sixfold::topology {

using sixfold::ToString;  // The overload for Status.

inline constexpr uint32_t kHandoffMagic = 0x36464f48;  // "HOF6"
inline constexpr uint16_t kHandoffVersion = 1;

/// Describes the receiver's response to a handoff.
enum class HandoffVerdict : uint16_t {
  kAccepted = 0,
  kNotReady = 1,     // The instance is starting, draining connections or fenced.
  kTooMany = 2,      // The instance has reached max_connections.
  kBadMessage = 3,   // The message is invalid or lacks a descriptor.
  kNotRestored = 4,  // The client's session cannot be restored here, now or later.
};
std::string_view ToString(HandoffVerdict verdict);

/// Describes one client that is being handed off.
struct Handoff {
  uint64_t id = 0;             // Chosen by the sender; unique for its connection and direction.
  std::string endpoint;        // The name of the endpoint that the client connected to.
  std::string client_address;  // "127.0.0.1:54321", or "localhost" for a Unix socket.
  /// True if the client came through the cluster endpoint. A reader must refuse it with kNotReady.
  bool expects_writer = false;
  /// True if a returned client should wait for the next process of the instance that returned it.
  /// Its `endpoint` is empty if it was connected to one of the instance's own sockets.
  bool same_instance = false;
  UniqueFd client;  // The client's socket. Set only on the receiving side.
  /// The file with the session's state. It is set only on the receiving side, and is invalid for a
  /// new client that has not been greeted yet.
  UniqueFd session;
};

struct HandoffReply {
  uint64_t id = 0;
  HandoffVerdict verdict = HandoffVerdict::kAccepted;
};

/// Sends the descriptor `client` and, unless it is -1, the session file `session`. The caller keeps
/// its own descriptors, and those in `handoff` are ignored. Returns ResourceExhausted if the socket
/// is full, in which case the caller may retry or choose another instance. Any other error means
/// that the connection is broken.
Status SendClient(int socket, const Handoff& handoff, int client, int session = -1);
/// Sends the reply to a handoff without blocking. If it fails, the client must not be used.
Status SendReply(int socket, const HandoffReply& reply);

using HandoffEvent = std::variant<Handoff, HandoffReply>;
/// Returns the next message, or nullopt if none is waiting. An error means that the connection has
/// ended or sent an invalid message, and must be closed. Received descriptors are close-on-exec and
/// share their status flags, such as O_NONBLOCK, with the sender's.
StatusOr<std::optional<HandoffEvent>> ReceiveHandoff(int socket);

/// Returns an anonymous in-memory file that contains `state` and is sealed against changes.
StatusOr<UniqueFd> MakeSessionFile(std::string_view state);
/// Returns the contents of a session file. Returns InvalidArgument if it is not a regular file or
/// is larger than `max_bytes`.
StatusOr<std::string> ReadSessionFile(int file, size_t max_bytes);

}  // namespace sixfold::topology
