// WriterLink is a reader's connection to the writer, over which it exchanges the messages of
// messages.h. On one host it uses a Unix socket that only the cluster's processes can open. Between
// hosts it uses the writer's TCP port, with mutual TLS.
//
// All methods block, and tell the worker pool that they do. One thread at a time uses a link.
#pragma once

#include <absl/functional/function_ref.h>

#include <memory>
#include <string_view>

#include "core/base/net/tls_identity.h"
#include "core/base/status.h"
#include "core/server/mysql/channel.h"
#include "core/server/replication/forwarding/messages.h"
#include "core/server/replication/forwarding/write_forwarding.h"

namespace sixfold::server::forwarding {

class WriterLink {
 public:
  /// Runs about every 20 ms of a wait. An error ends the wait, and the link must then be discarded.
  using WaitCheck = absl::FunctionRef<Status()>;

  /// Holds a received message. `body` is valid until the next call of a method of the link.
  struct Message {
    MessageType type;
    std::string_view body;
  };

  /// Connects to `writer`. `tls` is required if the writer is on another host.
  static StatusOr<std::unique_ptr<WriterLink>> Connect(const WriterAddress& writer,
                                                       const TlsIdentity* tls, WaitCheck check);

  /// Connects to the port of a writer on another host, and switches the connection to the protocol
  /// that `request` names. Returns the socket once the writer has repeated `request`.
  static StatusOr<UniqueFd> ConnectForProtocol(const WriterAddress& writer,
                                               std::string_view request, WaitCheck check);

  /// Sends a request. After an error, the writer has not received all of it.
  Status Send(MessageType type, std::string_view body, WaitCheck check);
  /// Waits for the next message. Returns Unavailable if the connection ends.
  StatusOr<Message> Receive(WaitCheck check);
  /// Sends a request and returns the body of its reply, which must have the type `reply`. Returns
  /// Unavailable for a refusal.
  StatusOr<std::string_view> Call(MessageType request, std::string_view body, MessageType reply,
                                  WaitCheck check);
  /// Returns true if the writer has closed the connection or has announced that it will. Call it
  /// between requests. It does not block.
  bool IsClosed();

 private:
  explicit WriterLink(UniqueFd socket) : channel_(std::move(socket), kMaxMessageBytes) {}

  /// Waits for the MySQL greeting, and sends `payload` in place of the handshake response.
  Status AnswerGreeting(std::string_view payload, WaitCheck check);
  Status StartTls(const TlsIdentity& tls, const std::string& host, WaitCheck check);
  Status Flush(WaitCheck check);
  /// Waits until some bytes have arrived, and adds them to the channel's input.
  Status ReadMore(WaitCheck check);

  Channel channel_;
};

}  // namespace sixfold::server::forwarding
