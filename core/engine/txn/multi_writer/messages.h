// Defines the messages between a peer and the coordinator. They are specified in
// docs/internals/formats/lock-protocol.md.
//
// Each message lists its fields in Visit(), which serves both for encoding and for decoding. The
// string views of a decoded message point into its frame.
#pragma once

#include <absl/functional/function_ref.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/sequence_request.h"

namespace sixfold::txn {

inline constexpr uint64_t kLockProtocolVersion = 1;
/// Each side sends a heartbeat when it has sent nothing else for this long.
inline constexpr uint64_t kLockHeartbeatMs = 100;

enum class MessageType : uint8_t {
  // From a peer.
  kHello = 1,
  kOpenOwner,
  kTransfer,
  kAcquire,
  kCancel,
  kLower,
  kRelease,
  kQuery,
  kSequence,
  kCommit,
  kAcknowledge,
  // From the coordinator.
  kReply = 64,
};

/// Is the first message of a connection.
struct HelloMessage {
  static constexpr MessageType kType = MessageType::kHello;
  uint64_t version = kLockProtocolVersion;
  std::string_view instance;

  static void Visit(auto& m, auto& fields) { fields(m.version, m.instance); }
};

/// Creates a lock owner. `related` is the owner of the session's other locks, or 0.
struct OpenOwnerMessage {
  static constexpr MessageType kType = MessageType::kOpenOwner;
  uint64_t owner = 0, related = 0;

  static void Visit(auto& m, auto& fields) { fields(m.owner, m.related); }
};

/// Reports a weak lock that the peer has granted itself.
struct TransferMessage {
  static constexpr MessageType kType = MessageType::kTransfer;
  uint64_t owner = 0;
  std::string_view key;
  LockMode mode = LockMode::kNone;

  static void Visit(auto& m, auto& fields) { fields(m.owner, m.key, m.mode); }
};

/// Requests a lock. The reply has the LockOutcome in `value`, and the LSN that a read needs in
/// `extra`.
struct AcquireMessage {
  static constexpr MessageType kType = MessageType::kAcquire;
  uint64_t call = 0, owner = 0, weight = 0;
  LockWait wait = LockWait::kWait;
  LockRequest lock;

  static void Visit(auto& m, auto& fields) {
    fields(m.call, m.owner, m.weight, m.wait, m.lock.kind, m.lock.mode, m.lock.prefix, m.lock.low,
           m.lock.key);
  }
};

/// Withdraws the owner's waiting request, which is then answered.
struct CancelMessage {
  static constexpr MessageType kType = MessageType::kCancel;
  uint64_t owner = 0;

  static void Visit(auto& m, auto& fields) { fields(m.owner); }
};

/// Reduces a record lock to `mode`, or undoes its last grant.
struct LowerMessage {
  static constexpr MessageType kType = MessageType::kLower;
  uint64_t owner = 0;
  std::string_view key;
  bool undoes_last_grant = false;
  LockMode mode = LockMode::kNone;

  static void Visit(auto& m, auto& fields) { fields(m.owner, m.key, m.undoes_last_grant, m.mode); }
};

/// Ends an owner and releases its locks. There is no reply if `call` is 0.
struct ReleaseMessage {
  static constexpr MessageType kType = MessageType::kRelease;
  uint64_t call = 0, owner = 0;

  static void Visit(auto& m, auto& fields) { fields(m.call, m.owner); }
};

/// Asks for one number. There is no reply if `call` is 0.
struct QueryMessage {
  enum class Kind : uint8_t {
    kState,          // Only the state that every reply has. Without a call, this is a heartbeat.
    kFreshness,      // The LSN of the Freshness slot `argument`.
    kHasWaiters,     // 1 if a request waits for the owner `argument`.
    kIds,            // The first of kIdsPerRange ids.
    kExpediteApply,  // See VolumeWriter::ExpediteApply().
    kLocks,          // The lock table, in `text` (see lock_listing.h).
  };
  static constexpr MessageType kType = MessageType::kQuery;
  static constexpr uint64_t kIdsPerRange = 1 << 14;
  uint64_t call = 0;
  Kind kind = Kind::kState;
  uint64_t argument = 0;

  static void Visit(auto& m, auto& fields) { fields(m.call, m.kind, m.argument); }
};

/// Uses a sequence. The reply has the SequenceResult in `value` and `extra`.
struct SequenceMessage {
  static constexpr MessageType kType = MessageType::kSequence;
  uint64_t call = 0;
  SequenceRequest request;

  static void Visit(auto& m, auto& fields) {
    auto& r = m.request;
    fields(m.call, r.operation, r.kind, r.id, r.initial, r.value, r.expected, r.count, r.increment,
           r.offset);
  }
};

/// Commits the changes that follow it in the frame (see commit_encoding.h), and ends the owner.
struct CommitMessage {
  static constexpr MessageType kType = MessageType::kCommit;
  uint64_t call = 0, owner = 0;
  uint64_t marker_slot = 0;  // See storage/client/commit_marker.h.

  static void Visit(auto& m, auto& fields) { fields(m.call, m.owner, m.marker_slot); }
};

/// Confirms that the peer has acted on an announcement.
struct AcknowledgeMessage {
  static constexpr MessageType kType = MessageType::kAcknowledge;
  uint64_t announcement = 0;

  static void Visit(auto& m, auto& fields) { fields(m.announcement); }
};

/// Describes the coordinator at the time at which it sends a message.
struct CoordinatorState {
  Lsn snapshot;  // Includes every acknowledged commit.
  Lsn catalog;   // The last change to a definition or an account.
  bool has_strong_locks = false;
  bool writes_binlog = false;
};

enum class ReplyCode : uint8_t {
  // These answer no call.
  kWelcome,       // `value` is the number of the connection, and `extra` is the epoch.
  kAnnouncement,  // `value` is the number to acknowledge.
  kHeartbeat,
  /// The request waits for a lock. Another reply follows.
  kWaiting,
  kOk,
  kLocksLost,  // The owner does not exist, or the coordinator was fenced. Nothing was committed.
  kRefused,    // The volume has refused the commit.
  kUnknown,    // The commit may or may not become durable.
  kFailed,     // `text` describes why.
  /// Is never sent. The LockClient reports it when a connection ends before the reply.
  kDisconnected,
};

/// Is the only message that the coordinator sends.
struct Reply {
  static constexpr MessageType kType = MessageType::kReply;
  ReplyCode code = ReplyCode::kOk;
  uint64_t call = 0, value = 0, extra = 0;
  std::string text{};
  CoordinatorState state{};

  static void Visit(auto& m, auto& fields) {
    fields(m.code, m.call, m.value, m.extra, m.text, m.state.snapshot, m.state.catalog,
           m.state.has_strong_locks, m.state.writes_binlog);
  }
};

/// Returns true for an intention lock on a name. Such locks never conflict with each other.
bool IsWeakLock(const LockRequest& request);
/// Returns true for a lock that may conflict with a weak one.
bool IsStrongLock(const LockRequest& request);
/// Returns the request for a record lock on `key`, or InvalidArgument if it has no index prefix.
StatusOr<LockRequest> RecordLockRequest(std::string_view key, LockMode mode);
/// Returns InvalidArgument unless the LockTable accepts `request`.
Status ValidateLockRequest(const LockRequest& request);

/// Appends fields to a string. Numbers are varints, and strings have a length prefix.
class FieldWriter {
 public:
  explicit FieldWriter(std::string* out) : out_(out) {}
  void operator()(const auto&... fields) { (Put(fields), ...); }

 private:
  template <typename T>
  void Put(const T& field) {
    if constexpr (std::is_convertible_v<T, std::string_view>) {
      PutLengthPrefixed(out_, field);
    } else if constexpr (std::is_class_v<T>) {
      PutVarint(out_, field.value());
    } else {
      PutVarint(out_, static_cast<uint64_t>(field));
    }
  }

  std::string* const out_;
};

/// Reads what a FieldWriter has written. Errors are reported by ByteReader::ok().
class FieldReader {
 public:
  explicit FieldReader(ByteReader* in) : in_(in) {}
  void operator()(auto&... fields) { (Take(fields), ...); }

 private:
  template <typename T>
  void Take(T& field) {
    if constexpr (std::is_convertible_v<T, std::string_view>) {
      field = in_->LengthPrefixed();
    } else {
      field = static_cast<T>(in_->Varint());
    }
  }

  ByteReader* const in_;
};

/// Appends the frame of `message` to `out`. The caller must send `tail_bytes` more bytes after it.
template <typename Message>
void AppendMessage(std::string* out, const Message& message, size_t tail_bytes = 0) {
  const size_t start = out->size();
  PutFixed(out, uint64_t{0});
  FieldWriter fields(out);
  fields(Message::kType);
  Message::Visit(message, fields);
  StoreFixed<uint64_t>(out->data() + start, out->size() - start - sizeof(uint64_t) + tail_bytes);
}

/// Reads the fields of a message that follow its type.
template <typename Message>
StatusOr<Message> DecodeMessage(ByteReader* in) {
  Message message;
  FieldReader fields(in);
  Message::Visit(message, fields);
  if (in->ok()) return message;
  return InvalidArgument("a message of type {} is truncated", static_cast<int>(Message::kType));
}

/// Divides a stream of bytes into frames.
class FrameBuffer {
 public:
  using OnFrame = absl::FunctionRef<Status(MessageType type, ByteReader* body)>;

  /// Adds `bytes`, and calls `on_frame` for each frame that is complete. Returns its first error,
  /// or InvalidArgument for an invalid length. The buffer must not be used after an error.
  Status Receive(std::string_view bytes, OnFrame on_frame);

 private:
  std::string partial_;  // The beginning of the next frame.
};

/// Carries frames to the other end of a connection, in order. Thread-safe.
class MessageSink {
 public:
  virtual ~MessageSink() = default;
  /// Sends `head` and then `tail` without blocking. Discards them if the connection has ended.
  virtual void Send(std::string head, std::string tail) = 0;
  /// Makes the thread that receives from the connection poll its state machine soon.
  virtual void Wake() = 0;
  /// Ends the connection.
  virtual void Close() = 0;
};

}  // namespace sixfold::txn
