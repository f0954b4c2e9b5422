// Channel performs the I/O of one client connection. It reads into a PacketStream and writes from
// an OutputBuffer, through TLS and compression once those have been started.
//
// The socket is non-blocking. The blocking methods wait in poll() inside a BlockingScope, and only
// workers may call them. One thread at a time uses a channel: the driver of its event loop, or the
// worker that is running the session.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/status.h"
#include "core/base/unique_fd.h"
#include "core/protocol/output_buffer.h"
#include "core/protocol/packet_stream.h"

struct ssl_ctx_st;

namespace sixfold {
class SqlError;
}

namespace sixfold::protocol {
class Compression;
class TlsSession;
}  // namespace sixfold::protocol

namespace sixfold::server {

class Channel {
 public:
  enum class ReadResult { kData, kWouldBlock, kClosed };

  Channel(UniqueFd socket, size_t max_payload);
  ~Channel();

  int fd() const { return socket_.get(); }
  /// Returns another descriptor for the socket, which keeps it open after this channel is gone.
  StatusOr<UniqueFd> DuplicateSocket() const;
  protocol::PacketStream& in() { return in_; }
  protocol::OutputBuffer& out() { return out_; }
  /// Appends an ERR packet to out(). The message is not converted to the client's character set.
  void WriteError(const SqlError& error);

  /// Reads from the socket once, without blocking, and appends the data to in().
  ReadResult Read();
  /// Sends as much of out() as possible without blocking. Returns false if the rest must wait until
  /// the socket is writable. If the socket has failed, discards the rest, sets broken() and returns
  /// true.
  bool Flush();
  /// Counts the bytes that have passed through the socket.
  struct Traffic {
    uint64_t received = 0, sent = 0;
  };
  /// Returns the traffic since the previous call.
  Traffic TakeTraffic() { return std::exchange(traffic_, {}); }
  bool broken() const { return broken_; }
  /// Returns true if the channel works and holds no buffered input or output. The client's next
  /// packet is then entirely in the socket.
  bool idle() const;
  bool wants_write() const { return !broken_ && (!out_.empty() || !wire_out_.empty()); }

  /// Sends all buffered output and waits as needed. Returns false if the socket has failed or
  /// accepts nothing for `timeout_ms`.
  bool FlushBlocking(uint64_t timeout_ms);
  /// Waits for the next complete payload. Returns false and sets broken() if the connection is
  /// closed, the packet is invalid, or nothing arrives for `timeout_ms`.
  bool ReadPacketBlocking(std::string_view* payload, uint64_t timeout_ms);

  /// Switches to TLS. Bytes that have been received but not consumed are treated as TLS data. The
  /// output buffer must be empty.
  void StartTls(ssl_ctx_st* context);
  /// Switches to TLS as the client. The next Flush() sends the first message of the handshake.
  void StartClientTls(ssl_ctx_st* context);
  const protocol::TlsSession* tls() const { return tls_.get(); }
  /// Switches both directions to the compressed protocol, if `agreed` includes compression.
  void StartCompression(protocol::Capabilities agreed);
  /// Returns true if the client has closed its end, even if unread data remains. Thread-safe.
  bool PeerClosed() const;
  /// Shuts down both directions of the socket. The descriptor stays open until the channel is
  /// destroyed. Thread-safe.
  void Shutdown();

 private:
  /// Implements Read() when TLS or compression is in use.
  ReadResult ReadLayered();
  /// Decrypts and decompresses `received` into `in_`.
  Status Unwrap(std::string_view received);
  /// Compresses and encrypts `out_` into `wire_out_`.
  void Wrap();
  /// Sends `bytes` from offset `*written` on, and advances that offset. Returns false if the socket
  /// is full.
  bool WriteSome(std::string_view bytes, size_t* written);
  bool WaitFor(short events, uint64_t timeout_ms);

  UniqueFd socket_;
  protocol::PacketStream in_;
  protocol::OutputBuffer out_;
  std::unique_ptr<protocol::TlsSession> tls_;
  std::unique_ptr<protocol::Compression> compression_;
  std::string wire_out_;  // The output after compression and encryption.
  size_t sent_ = 0;       // The number of bytes already sent from the current buffer.
  Traffic traffic_;
  bool broken_ = false;
};

}  // namespace sixfold::server
