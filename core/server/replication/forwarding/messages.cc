#include "core/server/replication/forwarding/messages.h"

#include "core/base/bytes.h"
#include "core/protocol/output_buffer.h"
#include "core/server/replication/forwarding/value_encoding.h"

namespace sixfold::server::forwarding {
namespace {

constexpr size_t kSqlStateBytes = 5;
constexpr uint8_t kMaxTemporalParameterScale = 6;

/// Returns `message` if `in` has been read exactly to its end.
template <typename Message>
StatusOr<Message> WholeMessage(const ByteReader& in, Message message) {
  if (!in.ok() || !in.empty()) return InvalidArgument("a forwarded message has the wrong length");
  return message;
}

void PutSqlError(std::string* out, const SqlError& error) {
  PutFixed(out, error.number());
  PutLengthPrefixed(out, error.sqlstate());
  PutLengthPrefixed(out, error.message());
  PutVarint(out, error.items() == nullptr ? 0 : error.items()->size());
  if (error.items() == nullptr) return;
  for (const auto& [name, value] : *error.items()) {
    PutLengthPrefixed(out, name);
    PutLengthPrefixed(out, value);
  }
}

SqlError ReadSqlError(ByteReader& in) {
  const auto code = in.Fixed<ErrorCode>();
  std::string sqlstate(in.LengthPrefixed());
  sqlstate.resize(kSqlStateBytes, '0');
  std::string message(in.LengthPrefixed());
  ConditionItems items;
  for (uint64_t left = in.Varint(); left > 0 && in.ok(); --left) {
    const std::string_view name = in.LengthPrefixed();
    items.emplace_back(name, in.LengthPrefixed());
  }
  return {code, std::move(sqlstate), std::move(message),
          items.empty() ? nullptr : std::make_shared<const ConditionItems>(std::move(items))};
}

void PutConditionList(std::string* out, const std::vector<types::Condition>& conditions) {
  PutVarint(out, conditions.size());
  for (const types::Condition& condition : conditions) {
    PutFixed(out, condition.severity);
    PutSqlError(out, condition.AsError());
  }
}

std::vector<types::Condition> ReadConditionList(ByteReader& in) {
  std::vector<types::Condition> conditions;
  for (uint64_t left = in.Varint(); left > 0 && in.ok(); --left) {
    const auto severity = std::min(in.Fixed<types::Severity>(), types::Severity::kError);
    const SqlError error = ReadSqlError(in);
    conditions.push_back(
        {severity, error.code(), error.sqlstate(), error.message(), error.items()});
  }
  return conditions;
}

Position ReadPosition(ByteReader& in) { return {in.Fixed<uint64_t>(), Lsn(in.Fixed<uint64_t>())}; }

SessionHandle ReadSessionHandle(ByteReader& in) {
  return {Epoch(in.Fixed<uint64_t>()), ConnectionId(in.Fixed<uint64_t>())};
}

}  // namespace

void WriteMessage(protocol::OutputBuffer& out, MessageType type, std::string_view body) {
  out.AbandonPacket();  // An earlier message may have run out of memory.
  out.BeginPacket();
  out.PutU8(static_cast<uint8_t>(type));
  if (!body.empty()) out.PutBytes(body);
  out.EndPacket();
}

std::string Encode(const Position& position) {
  std::string out;
  PutFixed(&out, position.generation);
  PutFixed<uint64_t>(&out, position.lsn.value());
  return out;
}

StatusOr<Position> DecodePosition(std::string_view body) {
  ByteReader in(body);
  return WholeMessage(in, ReadPosition(in));
}

std::string Encode(const OpenRequest& request) {
  std::string out;
  PutFixed(&out, kProtocolVersion);
  PutLengthPrefixed(&out, request.origin.region);
  PutLengthPrefixed(&out, request.origin.cluster);
  PutLengthPrefixed(&out, request.origin.instance);
  PutFixed<uint64_t>(&out, request.origin.connection.value());
  PutLengthPrefixed(&out, request.client.host);
  PutLengthPrefixed(&out, request.client.ip);
  PutLengthPrefixed(&out, request.client.port);
  PutLengthPrefixed(&out, EncodeSessionState(request.state));
  return out;
}

StatusOr<OpenRequest> DecodeOpenRequest(std::string_view body) {
  ByteReader in(body);
  if (const auto version = in.Fixed<uint16_t>(); version != kProtocolVersion)
    return InvalidArgument("the reader uses version {} of the protocol, and the writer version {}",
                           version, kProtocolVersion);
  OpenRequest request;
  request.origin.region = in.LengthPrefixed();
  request.origin.cluster = in.LengthPrefixed();
  request.origin.instance = in.LengthPrefixed();
  request.origin.connection = ConnectionId(in.Fixed<uint64_t>());
  request.client.host = in.LengthPrefixed();
  request.client.ip = in.LengthPrefixed();
  request.client.port = in.LengthPrefixed();
  ASSIGN_OR_RETURN(request.state, DecodeSessionState(in.LengthPrefixed()));
  return WholeMessage(in, std::move(request));
}

std::string Encode(const SessionHandle& handle) {
  std::string out;
  PutFixed<uint64_t>(&out, handle.epoch.value());
  PutFixed<uint64_t>(&out, handle.connection.value());
  return out;
}

StatusOr<SessionHandle> DecodeSessionHandle(std::string_view body) {
  ByteReader in(body);
  return WholeMessage(in, ReadSessionHandle(in));
}

std::string Encode(const InterruptRequest& request) {
  std::string out = Encode(request.session);
  PutFixed<uint8_t>(&out, request.ends_session);
  return out;
}

StatusOr<InterruptRequest> DecodeInterruptRequest(std::string_view body) {
  ByteReader in(body);
  return WholeMessage(in, InterruptRequest{ReadSessionHandle(in), in.Fixed<uint8_t>() != 0});
}

std::string Encode(const ForwardedStatement& statement) {
  std::string out;
  PutLengthPrefixed(&out, EncodeSessionState(statement.state));
  PutFixed<uint8_t>(&out, statement.transaction.has_value());
  if (statement.transaction) PutFixed(&out, *statement.transaction);
  PutFixed<uint8_t>(&out, statement.takes_snapshot);
  PutLengthPrefixed(&out, statement.text);
  PutFixed<uint8_t>(&out, statement.is_prepared);
  PutVarint(&out, statement.prepared_sql_mode);
  PutVarint(&out, statement.parameters.size());
  for (const plan::Parameter& parameter : statement.parameters) {
    PutType(&out, parameter.type);
    PutValue(&out, parameter.value);
  }
  PutVarint(&out, statement.using_variables.size());
  for (const std::string_view name : statement.using_variables) PutLengthPrefixed(&out, name);
  return out;
}

StatusOr<ForwardedStatement> DecodeStatement(std::string_view body, Arena* arena) {
  ByteReader in(body);
  ForwardedStatement statement;
  ASSIGN_OR_RETURN(statement.state, DecodeSessionState(in.LengthPrefixed()));
  if (in.Fixed<uint8_t>() != 0) statement.transaction = in.Fixed<txn::Isolation>();
  if (statement.transaction > txn::Isolation::kSerializable)
    return InvalidArgument("a forwarded statement has an unknown isolation level");
  statement.takes_snapshot = in.Fixed<uint8_t>() != 0;
  statement.text = in.LengthPrefixed();
  statement.is_prepared = in.Fixed<uint8_t>() != 0;
  statement.prepared_sql_mode = in.Varint();
  for (uint64_t left = in.Varint(); left > 0; --left) {
    plan::Parameter& parameter = statement.parameters.emplace_back();
    ASSIGN_OR_RETURN(parameter.type, ReadType(in));
    if (parameter.type.IsTemporal() && parameter.type.scale > kMaxTemporalParameterScale)
      return InvalidArgument("a forwarded parameter has too many fractional digits");
    ASSIGN_OR_RETURN(parameter.value, ReadValue(in, arena));
  }
  for (uint64_t left = in.Varint(); left > 0 && in.ok(); --left)
    statement.using_variables.push_back(in.LengthPrefixed());
  const size_t variables = statement.using_variables.size();
  if (variables != 0 && variables != statement.parameters.size())
    return InvalidArgument("a forwarded statement has the wrong number of variables");
  return WholeMessage(in, std::move(statement));
}

std::string Encode(const Completion& completion) {
  std::string out;
  PutLengthPrefixed(&out, EncodeSessionState(completion.state));
  PutFixed<uint8_t>(&out, completion.in_transaction);
  out += Encode(completion.position);
  PutVarint(&out, completion.result.affected_rows);
  PutVarint(&out, completion.result.insert_id);
  PutLengthPrefixed(&out, completion.result.info);
  PutFixed<uint8_t>(&out, completion.error.has_value());
  if (completion.error) PutSqlError(&out, *completion.error);
  PutConditionList(&out, completion.conditions);
  PutFixed(&out, completion.condition_count);
  if (completion.in_xa_branch || completion.has_resources || completion.has_user_locks) {
    PutFixed<uint8_t>(&out, completion.in_xa_branch);
    PutFixed<uint8_t>(&out, completion.has_resources);
    PutFixed<uint8_t>(&out, completion.has_user_locks);
  }
  return out;
}

StatusOr<Completion> DecodeCompletion(std::string_view body) {
  ByteReader in(body);
  Completion completion;
  ASSIGN_OR_RETURN(completion.state, DecodeSessionState(in.LengthPrefixed()));
  completion.in_transaction = in.Fixed<uint8_t>() != 0;
  completion.position = ReadPosition(in);
  completion.result.affected_rows = in.Varint();
  completion.result.insert_id = in.Varint();
  completion.result.info = in.LengthPrefixed();
  if (in.Fixed<uint8_t>() != 0) completion.error = ReadSqlError(in);
  completion.conditions = ReadConditionList(in);
  completion.condition_count = in.Fixed<uint32_t>();
  if (!in.rest().empty()) {
    completion.in_xa_branch = in.Fixed<uint8_t>() != 0;
    completion.has_resources = in.Fixed<uint8_t>() != 0;
    completion.has_user_locks = in.Fixed<uint8_t>() != 0;
  }
  return WholeMessage(in, std::move(completion));
}

std::string Encode(const plan::UserLockRequest& request) {
  std::string out;
  PutFixed(&out, static_cast<uint8_t>(request.operation));
  PutLengthPrefixed(&out, request.name);
  PutVarint(&out, request.timeout_ms);
  return out;
}

StatusOr<plan::UserLockRequest> DecodeUserLockRequest(std::string_view body) {
  ByteReader in(body);
  plan::UserLockRequest request;
  request.operation = static_cast<plan::UserLockOperation>(in.Fixed<uint8_t>());
  request.name = in.LengthPrefixed();
  request.timeout_ms = in.Varint();
  if (request.operation > plan::UserLockOperation::kFindOwner)
    return InvalidArgument("unknown operation on a user-level lock");
  return WholeMessage(in, std::move(request));
}

std::string Encode(const UserLockReply& reply) {
  std::string out;
  PutFixed(&out, static_cast<uint64_t>(reply.result));
  PutFixed<uint8_t>(&out, reply.is_deadlock);
  PutFixed<uint8_t>(&out, reply.holds_any);
  return out;
}

StatusOr<UserLockReply> DecodeUserLockReply(std::string_view body) {
  ByteReader in(body);
  UserLockReply reply;
  reply.result = static_cast<int64_t>(in.Fixed<uint64_t>());
  reply.is_deadlock = in.Fixed<uint8_t>() != 0;
  reply.holds_any = in.Fixed<uint8_t>() != 0;
  return WholeMessage(in, reply);
}

std::string EncodeRefusal(const SqlError& error) {
  std::string out;
  PutFixed<uint16_t>(&out, error.number());
  return out.append("#").append(error.sqlstate()).append(error.message());
}

SqlError DecodeRefusal(std::string_view body) {
  ByteReader in(body);
  const auto code = in.Fixed<ErrorCode>();
  in.Bytes(1);  // The marker "#".
  std::string sqlstate(in.Bytes(kSqlStateBytes));
  return {code, in.ok() ? std::move(sqlstate) : "HY000", std::string(in.rest())};
}

}  // namespace sixfold::server::forwarding
