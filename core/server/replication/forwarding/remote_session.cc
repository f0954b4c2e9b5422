#include "core/server/replication/forwarding/remote_session.h"

#include <unistd.h>

#include <algorithm>

#include "core/base/blocking.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/handoff/session_move.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server::forwarding {
namespace {

constexpr uint64_t kReconnectDelayUs = 20'000;
/// The time for a request that runs no statement. Afterwards, the writer is looked up again.
constexpr uint64_t kShortRequestTimeoutMs = 5'000;
/// A KILL is repeated, because the writer ignores one that overtakes its statement.
constexpr uint64_t kRepeatKillMs = 200;

}  // namespace

RemoteSession::Result RemoteSession::Execute(const ForwardedStatement& statement,
                                             ResultRelay& results) {
  const std::string request = Encode(statement);
  StatusOr<Result> result = Unavailable("write forwarding has ended on this instance");
  const auto attempt = [&] { return (result = TryExecute(request, results)).status(); };
  RetryIfStateless(attempt);
  if (!result.ok()) result = Result{.kind = Result::Kind::kNotExecuted, .cause = result.status()};
  const Completion& done = result->completion;
  state_ = {done.in_transaction, done.in_xa_branch, done.has_resources, done.has_user_locks};
  if (result->kind != Result::Kind::kCompleted) Close();
  return *std::move(result);
}

std::optional<Position> RemoteSession::FetchPosition() {
  std::optional<Position> position;
  const auto attempt = [&]() -> Status {
    const uint64_t deadline_ms = session_.clock().MonotonicMillis() + kShortRequestTimeoutMs;
    ASSIGN_OR_RETURN(const std::string_view reply,
                     link_->Call(MessageType::kPosition, {}, MessageType::kPosition,
                                 [&] { return CheckWait(deadline_ms); }));
    ASSIGN_OR_RETURN(position, DecodePosition(reply));
    return OkStatus();
  };
  Retry(attempt);
  return position;
}

StatusOr<UserLockReply> RemoteSession::RunUserLockRequest(const plan::UserLockRequest& request) {
  StatusOr<UserLockReply> reply = Unavailable("this instance no longer uses a coordinator");
  const auto call = [&]() -> StatusOr<UserLockReply> {
    last_contact_ms_ = session_.clock().MonotonicMillis();
    ASSIGN_OR_RETURN(const std::string_view body,
                     link_->Call(MessageType::kUserLock, Encode(request), MessageType::kUserLock,
                                 [this] { return CheckWriterResponds(); }));
    return DecodeUserLockReply(body);
  };
  RetryIfStateless([&] { return (reply = call()).status(); });
  if (reply.ok()) {
    state_.has_user_locks = reply->holds_any;
  } else {
    Close();
  }
  return reply;
}

bool RemoteSession::IsLost() { return link_ == nullptr || link_->IsClosed() || IsWriterReplaced(); }

bool RemoteSession::IsWriterReplaced() const {
  return scope_ == ForwardingScope::kCoordinator &&
         session_.server().instance().Progress().epoch > handle_.epoch;
}

void RemoteSession::Close() {
  if (link_ != nullptr) forwarding_.counters().reader.open_sessions.fetch_sub(1);
  link_.reset();
  state_ = {};
}

void RemoteSession::RetryIfStateless(absl::FunctionRef<Status()> attempt) {
  if (!state_.any()) return Retry(attempt);
  attempt().IgnoreError();  // The attempt has recorded its error.
}

void RemoteSession::Retry(absl::FunctionRef<Status()> attempt) {
  const uint64_t timeout_ms = writer_timeout_ms();
  const uint64_t deadline_ms = session_.clock().MonotonicMillis() + timeout_ms;
  for (ForwardingScope scope; (scope = forwarding_.scope()) != ForwardingScope::kNone;) {
    if (link_ != nullptr && (scope != scope_ || IsLost())) Close();
    Status status = link_ == nullptr ? Open(scope) : OkStatus();
    if (status.ok()) status = attempt();
    if (status.ok()) return;
    Close();
    session_.CheckKilledOrTimedOut();
    if (session_.clock().MonotonicMillis() >= deadline_ms) {
      forwarding_.counters().timeouts.fetch_add(1);
      throw MakeError(ErrorCode::kConnectToForeignDataSource,
                      fmt::format("write forwarding found no writer within {} ms, so the statement "
                                  "was not executed: {}",
                                  timeout_ms, MessageOf(status)));
    }
    const BlockingScope blocking;
    ::usleep(kReconnectDelayUs);
  }
  Close();
}

Status RemoteSession::Open(ForwardingScope scope) {
  const uint64_t deadline_ms = session_.clock().MonotonicMillis() + kShortRequestTimeoutMs;
  const Epoch epoch = session_.server().instance().Progress().epoch;
  const auto check = [&] {
    const bool is_replaced = session_.server().instance().Progress().epoch > epoch;
    return is_replaced ? Unavailable("the writer has been replaced") : CheckWait(deadline_ms);
  };
  ASSIGN_OR_RETURN(address_, forwarding_.FindWriter(scope));
  ASSIGN_OR_RETURN(auto link,
                   WriterLink::Connect(address_, session_.server().instance().tls(), check));
  const OpenRequest request{forwarding_.OriginOf(session_.connection_id()),
                            session_.security().client(), SaveSessionCopy(session_)};
  const bool is_peer = scope == ForwardingScope::kCoordinator;
  RETURN_IF_ERROR(
      link->Send(is_peer ? MessageType::kOpenPeer : MessageType::kOpen, Encode(request), check));
  ASSIGN_OR_RETURN(const WriterLink::Message reply, link->Receive(check));
  if (reply.type == MessageType::kRefusal) return HandleRefusal(reply.body);
  if (reply.type != MessageType::kOpened) return InvalidArgument("the peer is not a writer");
  ASSIGN_OR_RETURN(handle_, DecodeSessionHandle(reply.body));
  link_ = std::move(link);
  scope_ = scope;
  forwarding_.counters().reader.open_sessions.fetch_add(1);
  return OkStatus();
}

Status RemoteSession::HandleRefusal(std::string_view body) {
  const SqlError error = DecodeRefusal(body);
  if (state_.any() || error.code() == ErrorCode::kServerShutdown ||
      error.code() == ErrorCode::kClientInteractionTimeout)
    return Unavailable("{}", error.message());
  if (error.code() == ErrorCode::kConCountError)
    forwarding_.counters().session_limit_errors.fetch_add(1);
  Close();
  throw SqlError(error);
}

StatusOr<RemoteSession::Result> RemoteSession::TryExecute(std::string_view request,
                                                          ResultRelay& results) {
  if (state_.any() && IsLost())
    return Unavailable("the writer has stopped, or aurora_fwd_writer_idle_timeout has passed");
  last_contact_ms_ = session_.clock().MonotonicMillis();
  RETURN_IF_ERROR(link_->Send(MessageType::kStatement, request, [this]() -> Status {
    RETURN_IF_ERROR(CheckWait(/*deadline_ms=*/UINT64_MAX));
    return CheckWriterResponds();
  }));
  std::string refusal;
  StatusOr<Completion> completion = Unavailable("the reply was lost");
  try {
    const auto first = link_->Receive([this] { return WatchStatement(); });
    if (first.ok() && first->type == MessageType::kRefusal) refusal = first->body;
    if (refusal.empty()) completion = first.ok() ? ReceiveResults(*first, results) : first.status();
  } catch (const std::exception& error) {
    // The client is gone or memory is exhausted. The statement may still succeed on the writer.
    completion = Unavailable("{}", error.what());
  }
  if (!refusal.empty()) return HandleRefusal(refusal);
  if (!completion.ok()) return Result{.kind = Result::Kind::kUnknown, .cause = completion.status()};
  return Result{.kind = Result::Kind::kCompleted, .completion = *std::move(completion)};
}

StatusOr<Completion> RemoteSession::ReceiveResults(WriterLink::Message message,
                                                   ResultRelay& results) {
  while (message.type != MessageType::kCompletion) {
    RETURN_IF_ERROR(message.type == MessageType::kLocalFile
                        ? SendLocalFile(message.body)
                        : results.Relay(message.type, message.body));
    RETURN_IF_ERROR(ForwardKill());
    last_contact_ms_ = session_.clock().MonotonicMillis();
    ASSIGN_OR_RETURN(message, link_->Receive([this] { return WatchStatement(); }));
  }
  return DecodeCompletion(message.body);
}

Status RemoteSession::SendLocalFile(std::string_view request) {
  if (request.empty()) return InvalidArgument("the writer sent a malformed request for a file");
  const auto check = [this] { return WatchStatement(); };
  std::string part;
  try {
    part = session_.ReadLocalInfile(request.substr(1), /*first=*/request[0] != 0);
  } catch (const SqlError& error) {
    // Any error ends the statement on the coordinator, which then reports it.
    return link_->Send(MessageType::kRefusal, EncodeRefusal(error), check);
  }
  last_contact_ms_ = session_.clock().MonotonicMillis();
  return link_->Send(MessageType::kLocalFile, part, check);
}

Status RemoteSession::CheckWait(uint64_t deadline_ms) const {
  if (session_.activity().killed() != KillKind::kNone)
    return Unavailable("the statement was killed");
  if (session_.clock().MonotonicMillis() < deadline_ms) return OkStatus();
  return DeadlineExceeded("the writer does not respond");
}

Status RemoteSession::WatchStatement() {
  RETURN_IF_ERROR(ForwardKill());
  return CheckWriterResponds();
}

Status RemoteSession::ForwardKill() {
  const KillKind kind = session_.activity().killed();
  if (kind == KillKind::kNone) return OkStatus();
  const bool ends_session = kind == KillKind::kConnection;
  if (!ends_session && session_.clock().MonotonicMillis() < next_kill_ms_) return OkStatus();
  // Waiting for the reply keeps the request from hitting the next statement.
  CallAside(MessageType::kInterrupt, Encode(InterruptRequest{handle_, ends_session})).IgnoreError();
  next_kill_ms_ = session_.clock().MonotonicMillis() + kRepeatKillMs;
  return ends_session ? Unavailable("the connection was killed") : OkStatus();
}

Status RemoteSession::CheckWriterResponds() {
  if (IsWriterReplaced()) return Unavailable("another instance has become the coordinator");
  const auto silence_ms = [this] { return session_.clock().MonotonicMillis() - last_contact_ms_; };
  const uint64_t timeout_ms = std::max(writer_timeout_ms(), kShortRequestTimeoutMs);
  if (silence_ms() < timeout_ms / 4) return OkStatus();
  if (CallAside(MessageType::kPing, {}).ok()) last_contact_ms_ = session_.clock().MonotonicMillis();
  if (silence_ms() < timeout_ms) return OkStatus();
  return DeadlineExceeded("the writer has not responded for {} ms", timeout_ms);
}

Status RemoteSession::CallAside(MessageType type, std::string_view body) {
  const uint64_t deadline_ms = session_.clock().MonotonicMillis() + kShortRequestTimeoutMs;
  const auto check = [&] {
    const bool is_late = session_.clock().MonotonicMillis() > deadline_ms;
    return is_late ? DeadlineExceeded("the writer does not respond") : OkStatus();
  };
  ASSIGN_OR_RETURN(const auto link,
                   WriterLink::Connect(address_, session_.server().instance().tls(), check));
  // A writer that has no room for the connection sends a refusal without reading the request.
  link->Send(type, body, check).IgnoreError();
  return link->Receive(check).status();
}

uint64_t RemoteSession::writer_timeout_ms() const {
  return session_.server().instance().cluster().settings.wait_for_writer_ms;
}

}  // namespace sixfold::server::forwarding
