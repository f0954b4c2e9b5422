// PeerSession is the coordinator's state machine for the connection of one peer. It decodes the
// messages, answers queries, and passes locks and commits on to PeerLocks. It has no thread.
//
//   new --hello--> registered --earlier commits decided--> admitted
//
// Destroying the session ends the connection and releases the peer's locks. The caller must do that
// as soon as a function returns an error, which it does for any invalid message.
//
// Threads: one thread at a time.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "core/engine/txn/multi_writer/lock_service.h"
#include "core/engine/txn/multi_writer/multi_writer.h"
#include "core/engine/txn/multi_writer/peer_locks.h"

namespace sixfold::txn {

class PeerSession {
 public:
  /// The session fails if the peer sends nothing for `silence_ms`.
  PeerSession(LockService& service, std::shared_ptr<MessageSink> sink, uint64_t silence_ms,
              MultiWriterCounters& counters);
  ~PeerSession();
  PeerSession(const PeerSession&) = delete;
  PeerSession& operator=(const PeerSession&) = delete;

  /// Handles bytes from the peer. If the coordinator's lease has ended, Poll() handles them once it
  /// has been renewed, and fails if that takes `silence_ms`.
  Status Receive(std::string_view bytes);
  /// Continues waiting requests, sends heartbeats and checks for silence. Call it after
  /// MessageSink::Wake() and every poll_interval_ms(), once the available bytes have been received.
  Status Poll();
  uint64_t poll_interval_ms() const;
  /// Returns the peer's name, which is empty before its first message.
  const std::string& instance() const { return instance_; }

 private:
  /// Bytes that wait for the lease.
  struct DelayedInput {
    uint64_t received_ms;
    std::string bytes;
  };

  Status HandleInput(std::string_view bytes);
  Status HandleDelayedInput();
  Status Dispatch(MessageType type, ByteReader* body);
  /// Decodes a message and passes it to the function of `handler` for its type.
  template <typename Message, typename Handler>
  static Status DecodeAndHandle(ByteReader* body, Handler& handler);
  Status Handle(const HelloMessage& message);
  Status Handle(const QueryMessage& message);
  Status Handle(const SequenceMessage& message);
  Status Handle(const AcknowledgeMessage& message);
  Status HandleCommit(ByteReader* body);
  StatusOr<uint64_t> Answer(const QueryMessage& query);
  void SendFailure(uint64_t call, const Status& status);
  void TryAdmit();

  LockService& service_;
  const std::shared_ptr<PeerChannel> channel_;
  const uint64_t silence_ms_;
  MultiWriterCounters& counters_;
  const std::optional<Epoch> epoch_;  // The epoch in which the connection began.
  FrameBuffer frames_;
  std::deque<DelayedInput> delayed_;
  uint64_t received_ms_;
  std::string instance_;
  uint64_t number_ = 0;  // See storage::CommitMarker::connection.
  LockService::Token registration_;
  std::optional<PeerLocks> locks_;  // Exists once the peer is admitted.
};

}  // namespace sixfold::txn
