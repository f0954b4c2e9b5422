#include "core/server/replication/forwarding/forwarded_session.h"

#include <absl/cleanup/cleanup.h>

#include "core/base/log.h"
#include "core/base/work_monitor.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/exec/functions/user_locks.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/error_codes.h"
#include "core/instance/server_state.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/writer_lease.h"
#include "core/server/handoff/session_move.h"
#include "core/server/instance.h"
#include "core/server/mysql/connection.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

constexpr size_t kMaxForwardedPrepared = 256;
/// Added to the ID of another instance's session, so that it matches no connection of the peer.
constexpr uint64_t kForeignConnectionOffset = uint64_t{1} << 32;

SqlError MalformedForwardedRequest(std::string_view cause) {
  return {ErrorCode::kMalformedPacket, "HY000",
          fmt::format("The writer cannot read the forwarded request: {}", cause)};
}

template <typename Message>
Message RequireDecoded(StatusOr<Message> message) {
  if (!message.ok()) throw MalformedForwardedRequest(MessageOf(message.status()));
  return *std::move(message);
}

SqlError NoRoomForForwardedSession(std::string_view variable) {
  return {ErrorCode::kConCountError, "08004",
          fmt::format("Not enough connections on writer to handle your request; see {}", variable)};
}

}  // namespace

ForwardedSession::ForwardedSession(StatementRunner& runner, Channel& channel)
    : runner_(runner),
      server_(runner.server()),
      session_(runner.session()),
      channel_(channel),
      reply_(session_, channel),
      plans_(server_.shared_plans(), server_.memory_limits().cache_bytes) {
  runner_.set_reply(reply_);
  session_.SetLocalInfileReader(nullptr);
  channel_.in().set_max_payload(forwarding::kMaxMessageBytes);
}

ForwardedSession::~ForwardedSession() {
  if (!is_open_) return;
  server_.connections().limit().Release();
  server_.forwarding().ReleaseSession(session_.connection_id());
}

ForwardedSession::Outcome ForwardedSession::Run(std::string_view payload) {
  try {
    if (payload.empty()) throw MalformedForwardedRequest("it is empty");
    return Dispatch(static_cast<forwarding::MessageType>(payload[0]), payload.substr(1));
  } catch (const SqlError& error) {
    // Any error is sent to the reader. If the statement has begun, the reader has already received
    // a kBeginReply message, and does not take this for a refusal.
    channel_.out().AbandonPacket();
    channel_.WriteError(error);
  } catch (const std::exception& error) {
    log::Warning("closing the forwarded session {}: {}", session_.connection_id(), error.what());
    channel_.out().AbandonPacket();
  }
  return Outcome::kClose;
}

ForwardedSession::Outcome ForwardedSession::Dispatch(forwarding::MessageType type,
                                                     std::string_view body) {
  using forwarding::MessageType;
  if (type == MessageType::kInterrupt) {
    Interrupt(RequireDecoded(forwarding::DecodeInterruptRequest(body)));
    return Outcome::kClose;
  }
  if (type == MessageType::kPing) {
    WriteMessage(channel_.out(), type);
    return Outcome::kClose;
  }
  if (!server_.forwarding().accepts_writes() || server_.instance().fenced() ||
      (!is_open_ && server_.state().shutting_down()))
    throw SqlError(ErrorCode::kServerShutdown, "08S01", "the instance is no longer the writer");
  if ((type == MessageType::kOpen || type == MessageType::kOpenPeer) && !is_open_) {
    forwarding::OpenRequest request = RequireDecoded(forwarding::DecodeOpenRequest(body));
    request.origin.is_peer = type == MessageType::kOpenPeer;
    Open(std::move(request));
    return Outcome::kReplied;
  }
  if (type == MessageType::kUserLock && is_open_) {
    AwaitWriterLease(session_);
    RunUserLockRequest(RequireDecoded(forwarding::DecodeUserLockRequest(body)));
    return Outcome::kReplied;
  }
  if (type == MessageType::kPosition && is_open_) {
    AwaitWriterLease(session_);
    WriteMessage(channel_.out(), type, Encode(server_.forwarding().CurrentPosition()));
    return Outcome::kReplied;
  }
  if (type != MessageType::kStatement || !is_open_)
    throw MalformedForwardedRequest("it is out of order");
  Arena arena;
  return RunStatement(RequireDecoded(forwarding::DecodeStatement(body, &arena)));
}

void ForwardedSession::Open(forwarding::OpenRequest request) {
  if (const Status status = server_.forwarding().LoadGeneration(); !status.ok())
    throw SqlError(ErrorCode::kServerShutdown, "08S01", std::string(MessageOf(status)));
  session_.security().set_client(request.client);
  origin_ = request.origin;
  SessionState state = std::move(request.state);
  state.seen_lsn = 0;  // The reader may belong to another volume.
  if (origin_.is_peer) {
    RestorePeerSession(session_, state);
    reply_.set_for_peer();
    session_.SetLocalInfileReader(
        [this](std::string_view name, bool first) { return ReadPeerFile(name, first); });
  } else {
    RestoreSession(session_, state);
  }
  reply_.last_state() = std::move(state);
  if (!server_.forwarding().TryAdmitSession(session_.connection_id(), request.origin))
    throw NoRoomForForwardedSession("aurora_fwd_writer_max_connections_pct");
  if (!server_.connections().limit().TryAdmit(origin_.is_peer &&
                                              server_.accounts().IsAdministrator(session_))) {
    server_.forwarding().ReleaseSession(session_.connection_id());
    throw NoRoomForForwardedSession("max_connections");
  }
  is_open_ = true;
  const forwarding::SessionHandle handle{server_.instance().WriterEpoch(),
                                         session_.connection_id()};
  WriteMessage(channel_.out(), forwarding::MessageType::kOpened, Encode(handle));
}

bool ForwardedSession::is_kept_for_peer() const {
  const TransactionState& transaction = session_.transaction_state();
  return origin_.is_peer && (transaction.in_transaction() || IsPinnedToProcess(session_));
}

void ForwardedSession::RunUserLockRequest(const plan::UserLockRequest& request) {
  forwarding::UserLockReply reply;
  session_.BeginClientStatement();
  try {
    reply.result = exec::RunUserLockRequest(session_, request);
  } catch (const SqlError& error) {
    reply.is_deadlock = error.code() == ErrorCode::kUserLockDeadlock;
    // KILL QUERY ends only this part of the wait. The client's statement runs on the peer.
    if (!reply.is_deadlock && error.code() != ErrorCode::kQueryInterrupted) throw;
  }
  if (request.operation == plan::UserLockOperation::kFindOwner && reply.result != 0)
    reply.result = ConnectionIdForPeer(ConnectionId(reply.result));
  reply.holds_any = exec::HoldsNamedLocks(session_.connection_id().value());
  WriteMessage(channel_.out(), forwarding::MessageType::kUserLock, Encode(reply));
}

int64_t ForwardedSession::ConnectionIdForPeer(ConnectionId owner) const {
  const auto sessions = server_.forwarding().Sessions();
  const auto found = sessions.find(owner);
  const bool is_on_peer = found != sessions.end() && found->second.is_peer &&
                          found->second.instance == origin_.instance;
  return static_cast<int64_t>(is_on_peer ? found->second.connection.value()
                                         : kForeignConnectionOffset + owner.value());
}

std::string ForwardedSession::ReadPeerFile(std::string_view name, bool first) {
  using forwarding::MessageType;
  const UninterruptibleScope keeps_stream_intact;
  if (auto* transaction = session_.transaction_state().current()) transaction->ReleaseViews();
  WriteMessage(channel_.out(), MessageType::kLocalFile, std::string(1, first).append(name));
  const uint64_t timeout_ms = session_.UnsignedVariable("net_read_timeout") * 1000;
  std::string_view reply;
  if (!channel_.FlushBlocking(timeout_ms) || !channel_.ReadPacketBlocking(&reply, timeout_ms) ||
      reply.empty())
    throw MakeError(ErrorCode::kNetReadError);
  if (static_cast<MessageType>(reply[0]) != MessageType::kLocalFile)
    throw forwarding::DecodeRefusal(reply.substr(1));
  return std::string(reply.substr(1));
}

void ForwardedSession::Interrupt(const forwarding::InterruptRequest& request) {
  if (server_.instance().is_writer() && request.session.epoch == server_.instance().WriterEpoch()) {
    server_.connections().Kill(request.session.connection,
                               request.ends_session ? KillKind::kConnection : KillKind::kQuery);
  }
  WriteMessage(channel_.out(), forwarding::MessageType::kInterrupt);
}

void ForwardedSession::Synchronize(const forwarding::ForwardedStatement& statement) {
  const SessionState& last = reply_.last_state();
  if (origin_.is_peer) {
    AssumePeerAccount(session_, statement.state);
  } else if (statement.state.account != last.account || statement.state.roles != last.roles) {
    server_.accounts().Readmit(session_, statement.state.account, statement.state.roles);
  }
  UpdateSession(session_, last, statement.state);
  session_.statement().End(statement.state.row_count);
  TransactionState& transaction = session_.transaction_state();
  if (!statement.transaction || transaction.in_transaction()) return;
  transaction.next_transaction() = {.isolation = static_cast<int>(*statement.transaction),
                                    .read_only = 0};
  session_.OpenTransaction(/*explicitly=*/true);
  if (statement.takes_snapshot) session_.transaction().TakeSnapshot();
}

ForwardedSession::Outcome ForwardedSession::RunStatement(
    const forwarding::ForwardedStatement& statement) {
  session_.BeginClientStatement();
  Synchronize(statement);
  text_ = statement.text;
  session_.activity().SetCommand("Query", text_, true);
  const Outcome outcome = statement.is_prepared ? RunPrepared(statement) : RunText();
  if (outcome != Outcome::kParked) session_.activity().SetCommand("Sleep", "", false);
  return outcome;
}

ForwardedSession::Outcome ForwardedSession::RunText() {
  StatementRequest request{.text = text_, .statement_text = text_};
  std::vector<plan::Parameter> literals;
  Arena arena;
  CachedPlan* cached = nullptr;
  try {
    const WorkMonitorScope monitor(&session_.limits());
    cached = plans_.Find(session_, text_, &literals);
    const sql::ParseOptions options{.sql_mode = session_.sql_mode(),
                                    .lower_case_names = session_.HasLowerCaseNames()};
    if (cached == nullptr) request.tree = sql::Parse(text_, options, &arena).statement;
  } catch (const SqlError& error) {
    // Any error is sent to the client.
    runner_.ReplyStatementError(error);
    return Outcome::kFailed;
  }
  if (cached == nullptr) return RunRequest(request);
  request.tree = cached->source->tree;
  request.text = cached->source->text;
  request.slot = {PlanSlot::Owner::kPlanCache, &cached->plan};
  request.digest = &cached->digest;
  request.parameters = literals;
  const Outcome outcome = RunRequest(request);
  plans_.RecordExecution(cached);
  return outcome;
}

ForwardedSession::Outcome ForwardedSession::RunPrepared(
    const forwarding::ForwardedStatement& statement) {
  Prepared* prepared = nullptr;
  try {
    prepared = &FindOrPrepare(statement.prepared_sql_mode);
    if (prepared->parameter_count != statement.parameters.size())
      throw MakeError(ErrorCode::kWrongArguments, "EXECUTE");
  } catch (const SqlError& error) {
    // Any error is sent to the client.
    runner_.ReplyStatementError(error);
    return Outcome::kFailed;
  }
  Arena arena;
  sql::ExecuteStatement execute;
  for (const std::string_view name : statement.using_variables)
    execute.using_variables.Add(&arena, name);
  return RunRequest({.tree = prepared->tree,
                     .text = prepared->text,
                     .statement_text = prepared->text,
                     .slot = prepared->slot(),
                     .parameters = statement.parameters,
                     .execute = execute.using_variables.empty() ? nullptr : &execute,
                     .digest = &prepared->digest});
}

Prepared& ForwardedSession::FindOrPrepare(uint64_t sql_mode) {
  SessionSettings::Environment environment{std::string(session_.current_schema()), sql_mode};
  session_.settings().SwapEnvironment(&environment);
  const absl::Cleanup restore = [&] { session_.settings().SwapEnvironment(&environment); };
  std::string key = session_.settings().PlanVariables(session_);
  PutLengthPrefixed(&key, session_.current_schema());
  key += text_;
  if (const auto found = prepared_.find(key); found != prepared_.end()) return *found->second;
  if (prepared_.size() >= kMaxForwardedPrepared || !session_.limits().HasRoom()) prepared_.clear();
  return *prepared_.emplace(std::move(key), PrepareText(session_, text_)).first->second;
}

ForwardedSession::Outcome ForwardedSession::RunRequest(const StatementRequest& request) {
  using Kind = sql::Statement::Kind;
  ForwardingCounters& counters = server_.forwarding().counters().writer;
  const Kind kind = request.tree->kind;
  if (kind == Kind::kSelect) reply_.MeasureStatement(counters.selects);
  if (kind == Kind::kInsert || kind == Kind::kUpdate || kind == Kind::kDelete ||
      kind == Kind::kCall)
    reply_.MeasureStatement(counters.changes);
  return runner_.Run(request);
}

}  // namespace sixfold::server
