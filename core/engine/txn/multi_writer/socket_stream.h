// SocketStream carries the bytes of the lock protocol over a socket, with mutual TLS if required.
//
// Send() writes to the socket on the caller's thread, so that a request needs no switch to another
// thread. What the socket does not accept is queued, and the receiving thread sends it later.
//
// Threads: one thread calls Receive(). The functions of MessageSink are thread-safe.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/net/tls_identity.h"
#include "core/engine/txn/multi_writer/messages.h"
#include "core/engine/txn/multi_writer/multi_writer.h"

namespace sixfold::txn {

class SocketStream final : public MessageSink {
 public:
  enum class Side : uint8_t { kPeer, kCoordinator };

  static StatusOr<std::shared_ptr<SocketStream>> Open(WriterSocket socket, Side side);
  /// Use Open().
  SocketStream(UniqueFd socket, UniqueFd wake, std::unique_ptr<TlsStream> tls, Side side);

  /// Waits up to `timeout_ms` and returns the bytes that have arrived, which are valid until the
  /// next call. The result is empty after a timeout or Wake(). Fails once the connection has ended.
  StatusOr<std::string_view> Receive(uint64_t timeout_ms);

  void Send(std::string head, std::string tail) override;
  void Wake() override;
  void Close() override;

 private:
  /// Reads from the socket once, without blocking.
  StatusOr<std::string_view> Read();
  StatusOr<std::string_view> Decrypt(std::string_view cipher);
  /// Writes queued bytes until the socket is full. Returns true if some have to wait for it.
  bool Flush() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  /// Moves the next queued bytes to `wire_`. Returns false if there are none that can be sent.
  bool FillWire() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const UniqueFd socket_;
  const UniqueFd wake_;  // An eventfd.
  const bool uses_tls_;
  /// The coordinator limits its queue. A peer's queue is limited by the write sets of its sessions.
  const size_t max_queued_;
  std::vector<char> input_;
  std::string plain_input_;
  std::atomic<bool> closed_{false};

  Mutex mutex_;
  const std::unique_ptr<TlsStream> tls_ ABSL_PT_GUARDED_BY(mutex_);
  bool is_established_ ABSL_GUARDED_BY(mutex_);
  std::deque<std::string> queue_ ABSL_GUARDED_BY(mutex_);
  size_t encrypted_ ABSL_GUARDED_BY(mutex_) =
      0;                                        // The bytes of the first string that TLS has taken.
  std::string wire_ ABSL_GUARDED_BY(mutex_);    // The bytes that are ready for the socket.
  size_t written_ ABSL_GUARDED_BY(mutex_) = 0;  // The bytes of `wire_` that it has accepted.
  bool is_full_ ABSL_GUARDED_BY(mutex_) = false;  // True until the socket becomes writable again.
};

}  // namespace sixfold::txn
