// Defines the messages between a session that forwards writes and its session on the writer.
// docs/internals/formats/write-forwarding.md specifies them.
//
// A message is the payload of a MySQL packet, and begins with its type. The reader sends one
// request at a time:
//
//   kOpen       --> kOpened
//   kStatement  --> results*  kCompletion
//   kPosition   --> kPosition
//   kInterrupt  --> kInterrupt            (on a connection of its own)
//   kPing       --> kPing                 (on a connection of its own)
//
// A writer of a multi-master cluster, which is called a peer, uses the same protocol to reach the
// coordinator, with these additions:
//
//   kOpenPeer   --> kOpened               (instead of kOpen)
//   kUserLock   --> kUserLock
//   kLocalFile  <-- kLocalFile            (the coordinator asks, during a statement)
//
// The writer may answer any request with kRefusal, which is a MySQL error packet, and then closes
// the connection. A refused request has not been executed.
//
// The Decode functions take the bytes after the type, and return InvalidArgument if they are
// malformed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/arena.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/engine/exec/result_sink.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/services/shared_user_locks.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/server/handoff/session_state.h"
#include "core/server/replication/forwarding/write_forwarding.h"
#include "core/server/session/client_address.h"

namespace sixfold::protocol {
class OutputBuffer;
}

namespace sixfold::server::forwarding {

inline constexpr uint16_t kProtocolVersion = 1;
inline constexpr size_t kMaxMessageBytes = size_t{2} << 30;
/// On TCP, a reader answers the greeting with this payload, and then starts mutual TLS. No MySQL
/// client sends it, because it has no capability flags.
inline constexpr std::string_view kTlsRequest("\0\0\0\0sixfold write forwarding", 28);

enum class MessageType : uint8_t {
  kOpen = 1,
  kOpened = 2,
  kStatement = 3,
  kCompletion = 4,
  kPosition = 5,
  kInterrupt = 6,
  kPing = 7,
  kOpenPeer = 8,
  kUserLock = 9,
  kLocalFile = 10,
  // The results of a statement. Each stands for the ReplyWriter method of the same name.
  kBeginReply = 16,
  kBeginRows = 17,
  kAddRows = 18,
  kEndRows = 19,
  kEndProgramResult = 20,
  kAbandonProgramResult = 21,
  kOutParameters = 22,
  kRefusal = 0xff,
};

/// Identifies a point in the history of the writer's volume.
struct Position {
  uint64_t generation = 0;  // It grows whenever a global database gets another primary.
  Lsn lsn;
};

/// Asks for a session on the writer that belongs to the same client and account.
struct OpenRequest {
  ForwardingOrigin origin;
  ClientAddress client;
  SessionState state;
};

/// Identifies a session on the writer. The epoch keeps it from matching one of a later writer.
struct SessionHandle {
  Epoch epoch;
  ConnectionId connection;
};

struct InterruptRequest {
  SessionHandle session;
  bool ends_session = false;  // True for KILL CONNECTION, false for KILL QUERY.
};

/// Asks the writer to run a statement. After decoding, the views point into the message.
struct ForwardedStatement {
  SessionState state;
  /// The isolation level of the client's transaction. It is empty in autocommit mode.
  std::optional<txn::Isolation> transaction;
  bool takes_snapshot = false;  // True if the transaction begins WITH CONSISTENT SNAPSHOT.
  std::string_view text;
  bool is_prepared = false;        // True if `text` may contain `?` markers.
  uint64_t prepared_sql_mode = 0;  // The SQL mode in which the reader prepared `text`.
  std::vector<plan::Parameter> parameters;
  std::vector<std::string_view> using_variables;  // The USING clause of EXECUTE.
};

/// Reports the end of a statement.
struct Completion {
  SessionState state;
  bool in_transaction = false;
  Position position;  // It includes every commit that the statement has made.
  exec::StatementResult result;
  std::optional<SqlError> error;
  std::vector<types::Condition> conditions;  // They do not include `error`.
  uint32_t condition_count = 0;              // It includes those beyond max_error_count.
  // These three are set only for a peer.
  bool in_xa_branch = false;
  bool has_resources = false;  // True if the session has table locks or temporary tables.
  bool has_user_locks = false;
};

/// Reports the outcome of a kUserLock request.
struct UserLockReply {
  int64_t result = 0;
  bool is_deadlock = false;
  bool holds_any = false;  // True if the session now holds a user-level lock.
};

/// Appends a packet with the message to `out`.
void WriteMessage(protocol::OutputBuffer& out, MessageType type, std::string_view body = {});

std::string Encode(const Position& position);
std::string Encode(const OpenRequest& request);
std::string Encode(const SessionHandle& handle);
std::string Encode(const InterruptRequest& request);
std::string Encode(const ForwardedStatement& statement);
std::string Encode(const Completion& completion);
std::string Encode(const plan::UserLockRequest& request);
std::string Encode(const UserLockReply& reply);

StatusOr<Position> DecodePosition(std::string_view body);
StatusOr<OpenRequest> DecodeOpenRequest(std::string_view body);
StatusOr<SessionHandle> DecodeSessionHandle(std::string_view body);
StatusOr<InterruptRequest> DecodeInterruptRequest(std::string_view body);
/// Allocates the decimal parameters in `arena`.
StatusOr<ForwardedStatement> DecodeStatement(std::string_view body, Arena* arena);
StatusOr<Completion> DecodeCompletion(std::string_view body);
StatusOr<plan::UserLockRequest> DecodeUserLockRequest(std::string_view body);
StatusOr<UserLockReply> DecodeUserLockReply(std::string_view body);
/// Returns the body of a kRefusal message.
std::string EncodeRefusal(const SqlError& error);
/// Returns the error in a kRefusal message.
SqlError DecodeRefusal(std::string_view body);

}  // namespace sixfold::server::forwarding
