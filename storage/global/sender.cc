#include "storage/global/sender.h"

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::global {
namespace {

constexpr uint64_t kStreamHeartbeatMs = 100;
/// The reports of the storage daemons have been renewed many times after this delay.
constexpr uint64_t kRollbackConfirmationMs = 3'000;

using Result = SubscriptionReply::Result;

}  // namespace

Sender::Sender(const ReplicatorParts& parts, const MemberState& state,
               std::unique_ptr<Connection> connection)
    : parts_(parts),
      state_(state),
      connection_(std::move(connection)),
      last_received_ms_(parts.clock.MonotonicMillis()) {
  connection_->Start(
      [this](uint16_t type, std::string_view body) {
        const Status status = OnMessage(static_cast<StreamMessage>(type), body);
        if (status.ok()) return;
        log::Warning("closing the connection of a secondary: {}", MessageOf(status));
        connection_.reset();
      },
      [this](const Status&) { connection_.reset(); });
}

Status Sender::OnMessage(StreamMessage type, std::string_view body) {
  last_received_ms_ = parts_.clock.MonotonicMillis();
  status_.last_contact_us = parts_.clock.WallMicros();
  if (type == StreamMessage::kKeepAlive) return OkStatus();
  if (type == StreamMessage::kSubscription && !subscription_.has_value()) {
    ASSIGN_OR_RETURN(subscription_, Subscription::Decode(body));
    ChooseStart();
    return OkStatus();
  }
  if (type != StreamMessage::kAcknowledgement || !subscription_.has_value())
    return Corrupt("unexpected message of type {}", static_cast<uint16_t>(type));
  ASSIGN_OR_RETURN(const Acknowledgement ack, Acknowledgement::Decode(body));
  OnAcknowledgement(ack);
  return OkStatus();
}

void Sender::OnAcknowledgement(const Acknowledgement& ack) {
  if (!streaming_) return;
  acknowledged_bytes_ = std::clamp(ack.bytes, acknowledged_bytes_, status_.log_bytes);
  needed_from_ = ack.resume;
  status_.applied_lsn = ack.applied.value();
  status_.seeding = ack.seeding;
  status_.lag_us = ack.lag_us;
  const uint64_t now_ns = parts_.clock.MonotonicNanos();
  if (ack.echo_ns != 0 && ack.echo_ns <= now_ns)
    status_.round_trip_us = (now_ns - ack.echo_ns) / 1000;
}

Status Sender::CheckSubscription() const {
  const topology::ReplicatorSettings& settings = parts_.options.settings;
  if (subscription_->global_id != settings.global_id ||
      settings.FindPeer(subscription_->name) == nullptr) {
    return NotFound("{} does not list {} as a member of the global database {}", settings.name,
                    subscription_->name, subscription_->global_id);
  }
  const Uuid& origin = subscription_->position.origin;
  const bool continues_here = origin == parts_.options.volume_id || origin.IsNil();
  if (state_.role.secondary && !(state_.demoted() && continues_here))
    return Unavailable("{} is not the primary", settings.name);
  if (state_.generation() < subscription_->min_generation) {
    return Unavailable("{} has generation {}, not {}", settings.name, state_.generation(),
                       subscription_->min_generation);
  }
  if (parts_.reader.Progress().durable == Lsn())
    return Unavailable("the volume of {} has not had a writer yet", settings.name);
  return OkStatus();
}

void Sender::ChooseStart() {
  if (const Status status = CheckSubscription(); !status.ok())
    return Decline(Result::kRefused, std::string(MessageOf(status)));
  const Position& wanted = subscription_->position;
  const Position& fork = state_.position;
  const auto at = [&](Lsn lsn, int64_t time_us, bool seeding) {
    return Position{0, parts_.options.volume_id, lsn, lsn, {lsn}, time_us, seeding};
  };
  if (wanted.origin.IsNil())
    return Accept(at(std::min(parts_.reader.Progress().durable, LogEnd()), 0, true));
  if (wanted.origin == parts_.options.volume_id) return Accept(wanted);
  if (wanted.seeding) return Decline(Result::kNeedsSeeding, "the primary changed during seeding");
  if (wanted.HasRowsOf(fork)) return Accept(at(state_.role.start, wanted.commit_time_us, false));
  if (wanted.origin == fork.origin && wanted.last_commit > fork.applied)
    return Decline(Result::kDiverged, "it may have commits beyond the fork", fork);
  search_.emplace(parts_.log, wanted, state_.role.start);
}

void Sender::FinishSearch() {
  const std::optional<Position> found = search_->found();
  search_.reset();
  if (found.has_value()) {
    SIM_MARK("a secondary behind the fork continues in the new primary's log");
    return Accept(*found);
  }
  if (subscription_->position.origin == state_.position.origin)
    return Decline(Result::kNeedsSeeding, "the log before the fork is no longer retained");
  Decline(Result::kDiverged, "its position is not in the history that the primary has retained");
}

void Sender::Accept(Position start) {
  start.generation = state_.generation();
  Send(StreamMessage::kSubscriptionReply,
       SubscriptionReply{Result::kAccepted, start.generation, start}.Encode());
  streaming_ = true;
  sent_ = start.resume;
  needed_from_ = start.resume.lsn;
  next_key_ = subscription_->next_key;
  status_.name = subscription_->name;
  status_.seeding = start.seeding;
  status_.applied_lsn = start.applied.value();
  log::Info("{} secondary {} from LSN {}", start.seeding ? "seeding" : "streaming to", status_.name,
            start.applied);
}

void Sender::Decline(Result result, std::string reason, const Position& fork) {
  streaming_ = false;
  Send(StreamMessage::kSubscriptionReply,
       SubscriptionReply{result, state_.generation(), fork, std::move(reason)}.Encode());
}

void Sender::Tick() {
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  if (now_ms - last_received_ms_ > kStreamTimeoutMs) connection_.reset();
  if (closed()) return;
  if (search_.has_value() && search_->Poll()) FinishSearch();
  if (search_.has_value() && now_ms - last_sent_ms_ >= kStreamHeartbeatMs)
    Send(StreamMessage::kKeepAlive, {});
  OnFetched();
  if (!streaming()) return;
  // If the rows cannot be read now, the next tick tries again.
  if (WantsChunk() && parts_.reader.Progress().applied >= sent_.lsn) SendChunk().IgnoreError();
  if (WantsLog() && (parts_.reader.Progress().durable > sent_.lsn || now_ms >= next_fetch_ms_))
    FetchLog();
  if (now_ms >= last_sent_ms_ + kStreamHeartbeatMs && connection_->queued_bytes() == 0) SendLog({});
}

// The log of a demoted volume goes on with the commits of its successor.
Lsn Sender::LogEnd() const { return state_.demoted() ? state_.position.applied : kMaxLsn; }

bool Sender::WantsChunk() const {
  // Chunks leave most of the window to the log.
  return !next_key_.empty() && unacknowledged_bytes() < parts_.options.window_bytes / 4;
}

bool Sender::WantsLog() const {
  if (piece_ != nullptr || unacknowledged_bytes() >= parts_.options.window_bytes) return false;
  if (sent_.lsn >= LogEnd()) return false;
  // The log pauses until this host can read a chunk (invariant 2).
  return !WantsChunk() || parts_.reader.Progress().applied >= sent_.lsn;
}

void Sender::FetchLog() {
  piece_ = parts_.log.Fetch(sent_.lsn, parts_.options.message_bytes);
  next_fetch_ms_ = parts_.clock.MonotonicMillis() + kStreamHeartbeatMs / 2;
}

void Sender::OnFetched() {
  if (!streaming() || piece_ == nullptr || !piece_->done) return;
  const auto piece = std::move(piece_);
  const Status status = piece->status.ok() ? SendPiece(*piece) : piece->status;
  if (absl::IsOutOfRange(status))
    return Decline(Result::kNeedsSeeding, std::string(MessageOf(status)));
  if (absl::IsFailedPrecondition(status))
    return Decline(Result::kDiverged, std::string(MessageOf(status)));
  if (!status.ok() || piece->batches.empty()) return;
  next_fetch_ms_ = 0;
  if (sent_.lsn < piece->durable && WantsLog()) FetchLog();
}

bool Sender::IsBeyondLog() {
  const uint64_t now_ms = parts_.clock.MonotonicMillis();
  if (sent_.lsn <= durable_ || sent_.lsn <= parts_.log.reports().end) {
    beyond_log_since_ms_.reset();
    return false;
  }
  if (!beyond_log_since_ms_.has_value()) beyond_log_since_ms_ = now_ms;
  return now_ms - *beyond_log_since_ms_ > kRollbackConfirmationMs;
}

Status Sender::SendPiece(const LocalLog::Piece& piece) {
  const std::string_view batches = piece.batches;
  size_t bytes = 0;
  while (bytes < batches.size() && sent_.lsn < LogEnd()) {
    const StatusOr<BatchHeader> header = BatchHeader::Decode(batches.substr(bytes));
    if (!header.ok() || bytes + header->unpadded_bytes() > batches.size()) break;
    if (!Follows(*header, sent_))
      return FailedPrecondition("the primary has lost the log up to LSN {}", sent_.lsn);
    const BatchView batch = BatchView::Verified(*header, batches.substr(bytes));
    as_of_us_ = std::max(as_of_us_, batch.clock_time_us());
    bytes += header->unpadded_bytes();
    sent_ = {header->end_lsn, header->checksum};
  }
  durable_ = std::max({durable_, piece.durable, parts_.reader.Progress().durable});
  if (IsBeyondLog())
    return FailedPrecondition("the primary has lost the log up to LSN {}", sent_.lsn);
  if (piece.durable == sent_.lsn) as_of_us_ = std::max(as_of_us_, piece.requested_us);
  if (bytes > 0) SendLog(batches.substr(0, bytes));
  return OkStatus();
}

void Sender::SendLog(std::string_view batches) {
  LogMessage message{parts_.clock.MonotonicNanos(), as_of_us_, durable_, {}, batches};
  if (state_.demoted()) {
    message.durable = state_.position.applied;
    message.successor = state_.role.successor;
    if (sent_.lsn >= message.durable) message.as_of_us = parts_.clock.WallMicros();
  }
  SendCompressed(StreamMessage::kLog, message.Encode());
}

Status Sender::SendChunk() {
  const VolumeProgress progress = parts_.reader.Progress();
  // The rows of a demoted volume have not changed since the end of its stream.
  ChunkMessage chunk{.lsn = std::min(progress.applied, std::max(LogEnd(), sent_.lsn)),
                     .epoch = std::max(progress.epoch, parts_.log.reports().epoch),
                     .total_bytes = parts_.reader.Size().value_or(VolumeSize()).bytes,
                     .begin = std::max(next_key_, std::string(kLocalKeysEnd))};
  ASSIGN_OR_RETURN(const auto view, parts_.reader.OpenView(progress.applied));
  const auto cursor = view->NewCursor(chunk.begin, "");
  RETURN_IF_ERROR(cursor->SeekForward(chunk.begin));
  while (cursor->Valid() && chunk.rows.size() < parts_.options.message_bytes) {
    chunk.AddRow(cursor->row().key, cursor->row().value);
    RETURN_IF_ERROR(cursor->Next());
  }
  if (cursor->Valid()) chunk.end = cursor->row().key;
  RETURN_IF_ERROR(view->Verify());
  next_key_ = chunk.end;
  SendCompressed(StreamMessage::kChunk, chunk.Encode());
  return OkStatus();
}

void Sender::SendCompressed(StreamMessage type, const std::string& body) {
  const std::string_view frame = codec_.Compress(body);
  status_.log_bytes += body.size();
  status_.sent_bytes += frame.size();
  Send(type, frame);
}

void Sender::Send(StreamMessage type, std::string_view body) {
  last_sent_ms_ = parts_.clock.MonotonicMillis();
  connection_->Send(static_cast<uint16_t>(type), body);
}

}  // namespace sixfold::storage::global
