#include "core/server/mysql/connection.h"

#include <algorithm>
#include <utility>

#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/base/memory_account.h"
#include "core/base/net/tcp_options.h"
#include "core/base/net/trusted_hosts.h"
#include "core/cluster/topology/instance_status.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/instance/server_state.h"
#include "core/protocol/constants.h"
#include "core/protocol/proxy_header.h"
#include "core/protocol/tls_session.h"
#include "core/server/connection_registry.h"
#include "core/server/handoff/graceful_shutdown.h"
#include "core/server/handoff/handoff_port.h"
#include "core/server/handoff/session_move.h"
#include "core/server/handoff/session_state.h"
#include "core/server/instance.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/command_runner.h"
#include "core/server/mysql/init_connect.h"
#include "core/server/replication/forwarding/forwarded_session.h"
#include "core/server/replication/multi_writer/writer_group.h"
#include "core/server/replication/source/binlog_dump.h"
#include "core/server/server.h"
#include "core/server/session/client_address.h"
#include "core/server/session/prepared_statements.h"
#include "core/server/session/session.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using protocol::PacketStream;

// The packet size limit before the client has authenticated.
constexpr size_t kLoginPayloadBytes = 256 * 1024;
// The time for which a statement may continue to wait after its client has disconnected. As in
// MySQL, a short SLEEP() or lock wait still completes and the statement's changes are kept.
constexpr uint64_t kAbandonedWaitMs = 5'000;

}  // namespace

Connection::Connection(Server& server, LoopSlot& slot, ConnectionId id, UniqueFd socket,
                       ClientOrigin origin)
    : server_(server),
      slot_(slot),
      id_(id),
      origin_(std::move(origin)),
      channel_(std::move(socket), kLoginPayloadBytes),
      proxy_header_possible_(origin_.accepts_proxy),
      in_transit_(origin_.has_session) {
  session_ = std::make_unique<Session>(server, id, ClientAddress::Parse(origin_.address));
  commands_ = std::make_unique<CommandRunner>(server, *session_, channel_, *this);
  login_ = std::make_unique<Login>(server, *session_, channel_, *commands_, origin_);
  last_active_ms_ = server.clock().MonotonicMillis();
  session_->activity().set_last_active_ms(last_active_ms_);
  slot_.attached.fetch_add(1);
}

Connection::~Connection() { slot_.attached.fetch_sub(1); }

void Connection::Start() {
  if (origin_.forwarding_socket) {
    phase_ = Phase::kForwarded;
    return ResumeReading();
  }
  login_->WriteGreeting();
  ResumeReading();
  if (!channel_.Flush()) {
    writable_ = slot_.events().WatchFd(channel_.fd(), EventLoop::kWrite,
                                       [this](unsigned) { OnWritable(); });
  }
}

void Connection::FinishEviction() {
  if (queued_ || !evicted_) return;
  if (logged_in()) evicted_ = false;
  if (logged_in() || closing_) return;
  StatusCounters::Add(server_.monitoring().counters().max_connections_errors);
  // The client reads this as the answer to its next packet.
  channel_.out().set_sequence(static_cast<uint8_t>(channel_.out().sequence() + 1));
  channel_.WriteError(MakeError(ErrorCode::kConCountError));
  channel_.Flush();
  Close();
}

void Connection::ResumeReading() {
  if (reading_ || closing_ || in_transit_) return;
  reading_ = true;
  readable_ =
      slot_.events().WatchFd(channel_.fd(), EventLoop::kRead, [this](unsigned) { OnReadable(); });
}

void Connection::PauseReading() {
  readable_.Cancel();
  reading_ = false;
}

void Connection::OnReadable() {
  if (queued_ || parked_ || channel_.wants_write()) {
    PauseReading();
    return;
  }
  if (server_.graceful_shutdown().holds_sessions()) {
    CheckHandoff();
    if (handoff_blocker_ == HandoffBlocker::kNothing || handoff_blocker_ == HandoffBlocker::kPinned)
      return PauseReading();
  }
  handoff_blocker_.store(HandoffBlocker::kUnknown, std::memory_order_relaxed);
  session_->activity().set_last_active_ms(server_.clock().RecentNanos() / 1'000'000);
  const Channel::ReadResult result = [this] {
    const MemoryAccountScope account(session_->limits().account());
    return channel_.Read();
  }();
  if (result == Channel::ReadResult::kClosed) return Close();
  if (result == Channel::ReadResult::kData) ScheduleIfPacketReady();
}

bool Connection::TakeProxyHeader() {
  if (!proxy_header_possible_) return true;
  std::string bytes = channel_.in().TakeRest();
  if (!protocol::StartsLikeProxyHeader(bytes)) {
    proxy_header_possible_ = false;
    channel_.in().Append(bytes);
    return true;
  }
  const auto header = protocol::ParseProxyHeader(bytes);
  if (!header.ok()) {
    if (header.status().code() != StatusCode::kUnavailable) {
      closing_ = true;
      return true;
    }
    channel_.in().Append(bytes);
    return false;
  }
  proxy_header_possible_ = false;
  // A writer that has begun to shut down keeps the clients that it has greeted.
  if (header->expects_writer && !server_.instance().is_writer()) closing_ = true;
  if (!header->address.empty()) {
    origin_.address = fmt::format("{}:{}", header->address, header->port);
    session_->security().set_client(
        ClientAddress::Of(header->address, fmt::format("{}", header->port)));
  }
  channel_.in().Append(std::string_view(bytes).substr(header->header_bytes));
  return true;
}

void Connection::ScheduleIfPacketReady() {
  if (!TakeProxyHeader()) return;
  if (closing_) return Close();
  if (!channel_.in().HasPacket()) return;
  responded_.store(true, std::memory_order_relaxed);
  queued_ = true;
  server_.pool().Ready(slot_, this);
}

void Connection::ScheduleDump() {
  if (commands_->binlog_dump() == nullptr || queued_ || closing_) return;
  dump_timer_ = slot_.events().After(dump_delay_us_, [this] {
    if (queued_ || closing_ || channel_.wants_write()) return;
    queued_ = true;
    server_.pool().Ready(slot_, this);
  });
}

// A replica reconnects by itself, so the dump simply ends when the process stops. The only packet
// that a client sends during a dump is COM_QUIT.
void Connection::ContinueDump() {
  received_quit_ = channel_.in().HasPacket();
  if (received_quit_ || server_.state().shutting_down()) {
    closing_ = true;
    return;
  }
  const std::optional<uint64_t> delay_us = commands_->binlog_dump()->Continue(&channel_.out());
  dump_delay_us_ = delay_us.value_or(0);
  if (!delay_us) closing_ = received_quit_ = true;
}

void Connection::OnWritable() {
  if (commands_->binlog_dump() != nullptr) last_active_ms_ = server_.clock().MonotonicMillis();
  if (!channel_.Flush()) return;
  writable_.Cancel();
  if (channel_.broken()) return Close();
  if (queued_ || parked_) return;
  if (closing_) return Close();
  ResumeReading();
  ScheduleIfPacketReady();
  ScheduleDump();
}

void Connection::Run() {
  const MemoryAccountScope account(session_->limits().account());
  session_->activity().set_last_active_ms(server_.clock().MonotonicMillis());
  if (incoming_ != nullptr) return Restore();
  CountTraffic();
  if (commands_->binlog_dump() != nullptr) return ContinueDump();
  std::string_view payload;
  switch (channel_.in().Next(&payload)) {
    case PacketStream::Result::kPacket:
      break;
    case PacketStream::Result::kNeedMore:
      return;
    case PacketStream::Result::kTooLarge:
      channel_.out().set_sequence(static_cast<uint8_t>(channel_.in().sequence() + 1));
      return Fail(MakeError(ErrorCode::kNetPacketTooLarge));
    case PacketStream::Result::kBroken:
      channel_.out().set_sequence(static_cast<uint8_t>(channel_.in().sequence() + 1));
      return Fail(MakeError(ErrorCode::kNetPacketsOutOfOrder));
  }
  channel_.out().set_sequence(static_cast<uint8_t>(channel_.in().sequence() + 1));
  switch (phase_) {
    case Phase::kHandshakeResponse:
      HandleHandshakeResponse(payload);
      break;
    case Phase::kAuthentication:
      AdvanceLogin(login_->Continue(payload));
      break;
    case Phase::kForwarded:
      RunForwarded(payload);
      break;
    case Phase::kAborted:
      ReplyAborted();
      break;
    case Phase::kCommand:
      if (!payload.empty() && payload[0] == static_cast<char>(protocol::Command::kChangeUser)) {
        phase_ = Phase::kAuthentication;
        AdvanceLogin(login_->ChangeUser(payload.substr(1)));
        break;
      }
      received_quit_ = payload.starts_with(static_cast<char>(protocol::Command::kQuit));
      switch (commands_->Run(payload)) {
        case CommandRunner::Outcome::kReplied:
          break;
        case CommandRunner::Outcome::kParked:
          parked_ = true;
          break;
        case CommandRunner::Outcome::kClose:
          closing_ = true;
          break;
      }
      break;
  }
}

void Connection::Finished() {
  queued_ = false;
  last_active_ms_ = session_->activity().last_active_ms();
  if (incoming_ != nullptr) {
    const std::unique_ptr<IncomingSession> incoming = std::move(incoming_);
    return incoming->done(*this, incoming->verdict);
  }
  if (parked_) {
    if (!commit_arrived_) return;
    commit_arrived_ = false;
    parked_ = false;
    if (commands_->FinishCommit() == CommandRunner::Outcome::kClose) closing_ = true;
  }
  if (channel_.wants_write() && !channel_.Flush()) {
    writable_ = slot_.events().WatchFd(channel_.fd(), EventLoop::kWrite,
                                       [this](unsigned) { OnWritable(); });
    return;
  }
  if (channel_.broken() || closing_ || session_->activity().killed() == KillKind::kConnection) {
    return Close();
  }
  FinishEviction();
  if (closing_) return;
  CountTraffic();
  channel_.in().ReleaseLargeBuffers();
  if (server_.state().shutting_down()) CheckHandoff();
  ResumeReading();
  if (channel_.in().HasPacket()) ScheduleIfPacketReady();
  ScheduleDump();
}

BlockingHook* Connection::wait_hook() { return &session_->activity().waits(); }

void Connection::CommitDone() {
  // Capturing `this` is safe, because a parked connection is never destroyed.
  slot_.events().Post([this] {
    commit_arrived_ = true;
    if (!queued_) Finished();
  });
}

void Connection::Kill(KillKind kind) {
  session_->activity().Interrupt(kind);
  if (kind == KillKind::kConnection && !in_transit_) channel_.Shutdown();
}

void Connection::CheckIdle(uint64_t now_ms) {
  if (origin_.accepts_proxy) TolerateSlowReader(channel_.fd());
  // As in MySQL, a statement that is computing continues after its client has gone. Only long waits
  // are interrupted.
  if (!queued_ || !session_->activity().waiting() || !channel_.PeerClosed()) {
    abandoned_since_ms_ = 0;
  } else if (abandoned_since_ms_ == 0) {
    abandoned_since_ms_ = now_ms;
  } else if (now_ms >= abandoned_since_ms_ + kAbandonedWaitMs) {
    Kill(KillKind::kConnection);
  }
  if (queued_ || parked_ || closing_ || in_transit_) return;
  if (forwarded_ != nullptr && forwarded_->is_kept_for_peer()) return;
  if (now_ms > last_active_ms_ + IdleTimeoutMs()) CloseIdle();
}

uint64_t Connection::IdleTimeoutMs() const {
  if (!logged_in()) return server_.variables().connect_timeout_ms();
  if (commands_->binlog_dump() != nullptr)  // It is idle only while the client does not read.
    return 1000 * session_->settings().Variable(vars::NetWriteTimeout()).integer;
  return phase_ == Phase::kForwarded ? server_.forwarding().idle_timeout_ms()
                                     : session_->settings().idle_timeout_ms();
}

// The client reads the error in place of its next reply. The server does not wait for that.
void Connection::CloseIdle() {
  if (logged_in() && !channel_.wants_write()) {
    channel_.out().set_sequence(0);
    Fail(MakeError(ErrorCode::kClientInteractionTimeout));
    channel_.Flush();
  }
  Close();
}

void Connection::Close() {
  closing_ = true;
  if (queued_ || parked_) return;
  End();
}

void Connection::CountTraffic() {
  const Channel::Traffic traffic = channel_.TakeTraffic();
  session_->counters().Add(Counted::kBytesReceived, traffic.received);
  session_->counters().Add(Counted::kBytesSent, traffic.sent);
}

void Connection::End() {
  if (std::exchange(ended_, true)) return;
  CountTraffic();
  if (logged_in() && !received_quit_ && !in_transit_ && phase_ != Phase::kForwarded)
    StatusCounters::Add(server_.monitoring().counters().aborted_clients);
  if (logged_in()) login_->LogDisconnect();
  readable_.Cancel();
  writable_.Cancel();
  dump_timer_.Cancel();
  reading_ = false;
  login_->ReleaseAdmission();
  server_.state().status_page().EndSession(origin_.endpoint_index);
  server_.connections().RemoveLater(*this);
}

// ---- Handoff between processes ----

void Connection::Resume(std::unique_ptr<SessionState> state, RestoreCallback done) {
  incoming_ = std::make_unique<IncomingSession>(
      IncomingSession{std::move(state), std::move(done), topology::HandoffVerdict::kNotRestored});
  queued_ = true;
  server_.pool().Ready(slot_, this);
}

void Connection::Restore() {
  try {
    if (!RestoreSession(*session_, *incoming_->state)) {
      incoming_->verdict = topology::HandoffVerdict::kNotReady;
      return;
    }
    if (!login_->TryAdmit()) {
      incoming_->verdict = topology::HandoffVerdict::kTooMany;
      return;
    }
    commands_->prepared().Restore(*incoming_->state);
  } catch (const std::exception& error) {
    const auto* refusal = dynamic_cast<const SqlError*>(&error);
    log::Info("client {}: cannot restore its session on this instance: {}", origin_.address,
              refusal != nullptr ? refusal->message() : error.what());
    return;
  }
  login_->set_challenge(incoming_->state->challenge);
  login_->LogConnect();
  channel_.in().set_max_payload(session_->settings().max_allowed_packet());
  channel_.StartCompression(session_->settings().capabilities());
  phase_ = Phase::kCommand;
  logged_in_.store(true, std::memory_order_relaxed);
  incoming_->verdict = topology::HandoffVerdict::kAccepted;
}

void Connection::TakeOwnership() {
  in_transit_ = false;
  last_active_ms_ = server_.clock().MonotonicMillis();
  if (closing_ || session_->activity().killed() == KillKind::kConnection) return Close();
  ResumeReading();
}

void Connection::CompleteHandoff() {
  closing_ = true;
  End();
}

void Connection::CancelHandoff() {
  handoff_failed_ = true;
  handoff_blocker_ = HandoffBlocker::kPinned;
  TakeOwnership();
}

HandoffBlocker Connection::FindHandoffBlocker() const {
  if (in_transit_) return HandoffBlocker::kNothing;
  if (!queued_ && commands_->binlog_dump() != nullptr) return HandoffBlocker::kPinned;
  const bool serving = phase_ == Phase::kCommand || phase_ == Phase::kForwarded;
  if (queued_ || parked_ || closing_ || !serving || !channel_.idle() ||
      commands_->statements().awaits_replication())
    return HandoffBlocker::kBusy;
  if (session_->transaction_state().in_transaction() ||
      session_->transaction_state().current() != nullptr)
    return HandoffBlocker::kTransaction;
  if (phase_ == Phase::kForwarded) return HandoffBlocker::kPinned;
  // A client of the instance's own sockets can continue only in the instance's next process.
  const bool routable = !origin_.endpoint.empty() || server_.graceful_shutdown().holds_sessions();
  const bool pinned = handoff_failed_ || !routable || IsPinnedToProcess(*session_) ||
                      commands_->prepared().HasCursorOrLongData();
  return pinned ? HandoffBlocker::kPinned : HandoffBlocker::kNothing;
}

void Connection::CheckHandoff() {
  handoff_blocker_ = FindHandoffBlocker();
  const bool held = server_.graceful_shutdown().holds_sessions();
  const bool pinned = handoff_blocker_ == HandoffBlocker::kPinned;
  if (!server_.state().shutting_down()) {
    if (!held && (pinned || handoff_blocker_ == HandoffBlocker::kNothing)) ResumeReading();
  } else if (handoff_blocker_ == HandoffBlocker::kNothing && !in_transit_) {
    ReturnToProxy();
  } else if (pinned && phase_ == Phase::kForwarded) {
    CloseIdle();  // The error tells the reader that a request in transit has not been executed.
  } else if (held && pinned) {
    Close();  // Between two commands, the client has no commit whose outcome is unknown.
  }
}

void Connection::ReturnToProxy() {
  SessionState state;
  state.challenge = login_->challenge();
  SaveSession(*session_, &state);
  commands_->prepared().Save(&state);
  const std::string bytes = EncodeSessionState(state);
  auto file = bytes.size() <= kMaxSessionStateBytes
                  ? topology::MakeSessionFile(bytes)
                  : ResourceExhausted("its session state is too large ({} bytes)", bytes.size());
  if (!file.ok()) {
    log::Warning("client {} cannot be handed off and will be disconnected at shutdown: {}",
                 origin_.address, MessageOf(file.status()));
    return CancelHandoff();
  }
  PauseReading();
  in_transit_ = true;
  server_.handoffs().ReturnToProxy(*this, *std::move(file));
}

// ---- Write forwarding ----

void Connection::StartForwardingTls() {
  const TlsIdentity* identity = server_.instance().tls();
  if (identity == nullptr || channel_.tls() != nullptr)
    return Fail(MakeError(ErrorCode::kHandshakeError));
  channel_.StartTls(identity->context().get());
  phase_ = Phase::kForwarded;
}

void Connection::SwitchToLockService() {
  WriterGroup* const writers = server_.writers();
  StatusOr<UniqueFd> socket = channel_.DuplicateSocket();
  if (writers == nullptr || server_.instance().tls() == nullptr || channel_.tls() != nullptr ||
      !socket.ok())
    return Fail(MakeError(ErrorCode::kHandshakeError));
  closing_ = true;
  channel_.out().BeginPacket();
  channel_.out().PutBytes(kAttachRequest);
  channel_.out().EndPacket();
  if (channel_.FlushBlocking(server_.variables().connect_timeout_ms()))
    writers->ServeRemotePeer(*std::move(socket));
}

bool Connection::IsTrustedPeer() const {
  if (origin_.forwarding_socket) return true;
  const auto hosts = TrustedHosts::Of(server_.instance().tls()->context().get())->Current();
  return std::ranges::any_of(
      *hosts, [this](const TrustedHost& host) { return channel_.tls()->PeerHasName(host.name); });
}

void Connection::RunForwarded(std::string_view payload) {
  if (forwarded_ == nullptr) {
    if (!IsTrustedPeer()) return Fail(MakeError(ErrorCode::kHandshakeError));
    forwarded_ = std::make_unique<ForwardedSession>(commands_->statements(), channel_);
  }
  const ForwardedSession::Outcome outcome = forwarded_->Run(payload);
  parked_ = outcome == ForwardedSession::Outcome::kParked;
  if (outcome == ForwardedSession::Outcome::kClose) closing_ = true;
  if (!forwarded_->is_open() || logged_in()) return;
  login_->LogConnect();
  logged_in_.store(true, std::memory_order_relaxed);
}

// ---- Login ----

void Connection::Fail(const SqlError& error) {
  channel_.WriteError(error);
  closing_ = true;
}

void Connection::HandleHandshakeResponse(std::string_view payload) {
  if (payload == forwarding::kTlsRequest) return StartForwardingTls();
  if (payload == kAttachRequest) return SwitchToLockService();
  AdvanceLogin(login_->HandleHandshakeResponse(payload));
}

void Connection::AdvanceLogin(Login::Outcome outcome) {
  switch (outcome) {
    case Login::Outcome::kStartedTls:
      break;
    case Login::Outcome::kWrotePacket:
      phase_ = Phase::kAuthentication;
      break;
    case Login::Outcome::kAccepted:
      CompleteLogin();
      break;
    case Login::Outcome::kRefused:
      closing_ = true;
      break;
  }
}

void Connection::CompleteLogin() {
  channel_.in().set_max_payload(session_->settings().max_allowed_packet());
  const bool first_login = !logged_in();
  phase_ = Phase::kCommand;
  logged_in_.store(true, std::memory_order_relaxed);
  commands_->ReplyLoggedIn();
  if (!first_login) return;
  channel_.StartCompression(session_->settings().capabilities());
  InitializeSession();
}

// As in MySQL, the login itself succeeds even if init_connect fails.
void Connection::InitializeSession() {
  const Status status = RunInitConnect(commands_->statements());
  if (status.ok()) return;
  log::Warning("connection {} of {} is aborted because init_connect failed: {}", id_,
               session_->account(), MessageOf(status));
  session_->Reset();  // Release its locks now rather than when the client disconnects.
  phase_ = Phase::kAborted;
}

void Connection::ReplyAborted() {
  const std::string& schema = session_->current_schema();
  Fail(MakeError(ErrorCode::kNewAbortingConnection, id_.value(),
                 schema.empty() ? "unconnected" : schema, session_->user(), session_->host(),
                 "init_connect command failed"));
}

}  // namespace sixfold::server
