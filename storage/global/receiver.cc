#include "storage/global/receiver.h"

#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage::global {
namespace {

constexpr uint64_t kFirstResubscribeMs = 20;
constexpr uint64_t kLongestResubscribeMs = 500;
/// Reopening the volume and subscribing again normally take some tens of milliseconds.
constexpr uint64_t kReopenAllowanceMs = 2'000;

}  // namespace

int64_t SourceContact::LagUs(int64_t now_us) const {
  if (as_of_us == 0) return -1;
  const bool stale = now_us - confirmed_us > kStaleContactUs;
  return std::max<int64_t>((stale ? now_us : confirmed_us) - as_of_us, 0);
}

topology::ReplicationPosition Summarize(const Position& position) {
  return {position.generation, position.applied.value(), position.commit_time_us};
}

Receiver::Receiver(const ReplicatorParts& parts, StateWriter& writer, SourceContact& contact)
    : parts_(parts), writer_(writer), contact_(contact), applier_(parts, writer) {}

void Receiver::Tick() {
  if (count_.has_value()) {
    if (count_->Poll()) FinishCount();
  } else if (applier_.clearing()) {
    contact_.error = applier_.ContinueClearing();
  } else if (!contact_.loss.has_value() && parts_.clock.MonotonicMillis() >= deadline_ms_) {
    if (attempt_ != nullptr) return Disconnect(DeadlineExceeded("the connection has timed out"));
    Connect();
  }
}

void Receiver::Connect() {
  const auto* source = parts_.options.settings.FindPeer(writer_.submitted().role.source);
  if (source == nullptr) return Disconnect(NotFound("it is not among the peers in the settings"));
  attempt_ = std::make_shared<bool>();
  deadline_ms_ = parts_.clock.MonotonicMillis() + kStreamTimeoutMs;
  parts_.peer_network.Connect(source->addresses[attempts_++ % source->addresses.size()],
                              [this, attempt = std::weak_ptr(attempt_)](auto made) {
                                if (attempt.expired()) return;
                                if (!made.ok()) return Disconnect(made.status());
                                Subscribe(*std::move(made));
                              });
}

void Receiver::Subscribe(std::unique_ptr<Connection> connection) {
  connection_ = std::move(connection);
  stream_bytes_ = 0;
  connection_->Start(
      [this](uint16_t type, std::string_view body) {
        const Status status = OnMessage(static_cast<StreamMessage>(type), body);
        if (absl::IsOutOfRange(status)) return Reseed(MessageOf(status));
        if (!status.ok()) Disconnect(status);
      },
      [this](const Status& reason) { Disconnect(reason); });
  const MemberState& state = writer_.submitted();
  const topology::ReplicatorSettings& settings = parts_.options.settings;
  Send(StreamMessage::kSubscription,
       Subscription{settings.global_id, settings.name, state.role.generation, state.position,
                    state.seeding ? state.seeding->next_key : ""}
           .Encode());
}

void Receiver::Disconnect(const Status& reason) {
  const Status error = WithContext(reason, "no stream from " + writer_.submitted().role.source);
  if (error != contact_.error && writer_.error().ok()) log::Warning("{}", MessageOf(error));
  contact_.error = error;
  const bool planned = contact_.streaming && writer_.needs_newer_epoch();
  contact_.resumes_by_ms = planned ? parts_.clock.MonotonicMillis() + kReopenAllowanceMs : 0;
  contact_.streaming = false;
  attempt_.reset();
  connection_.reset();
  retry_delay_ms_ = std::clamp(2 * retry_delay_ms_, kFirstResubscribeMs, kLongestResubscribeMs);
  deadline_ms_ = parts_.clock.MonotonicMillis() + retry_delay_ms_;
}

void Receiver::Reseed(std::string_view reason) {
  SIM_MARK("a secondary is seeded again");
  contact_.as_of_us = 0;
  Disconnect(Unavailable("the volume is seeded again, because {}", reason));
  applier_.Reseed();
}

Status Receiver::OnMessage(StreamMessage type, std::string_view body) {
  deadline_ms_ = parts_.clock.MonotonicMillis() + kStreamTimeoutMs;
  contact_.received_bytes += body.size();
  if (type == StreamMessage::kKeepAlive) {
    Send(StreamMessage::kKeepAlive, {});
    return OkStatus();
  }
  if (type == StreamMessage::kSubscriptionReply) {
    ASSIGN_OR_RETURN(const SubscriptionReply reply, SubscriptionReply::Decode(body));
    return OnReply(reply);
  }
  if (!contact_.streaming || (type != StreamMessage::kLog && type != StreamMessage::kChunk))
    return Corrupt("unexpected message of type {}", static_cast<uint16_t>(type));
  ASSIGN_OR_RETURN(const std::string_view expanded, codec_.Expand(body));
  stream_bytes_ += expanded.size();
  if (type == StreamMessage::kLog) return OnLog(expanded);
  ASSIGN_OR_RETURN(const ChunkMessage chunk, ChunkMessage::Decode(expanded));
  RETURN_IF_ERROR(applier_.ApplyChunk(chunk));
  AcknowledgeWhenDurable(0, 0);
  return OkStatus();
}

Status Receiver::OnReply(const SubscriptionReply& reply) {
  using Result = SubscriptionReply::Result;
  const MemberState& state = writer_.submitted();
  if (reply.result == Result::kRefused || reply.generation < state.role.generation)
    return Unavailable("{}", reply.reason);
  // A volume that is being seeded has nothing to lose.
  if (reply.result == Result::kNeedsSeeding ||
      (reply.result == Result::kDiverged && state.seeding)) {
    if (state.seeding) applier_.SuspectDivergence();
    return absl::OutOfRangeError(reply.reason);
  }
  if (reply.result == Result::kDiverged) {
    OnDiverged(reply);
    return FailedPrecondition("this volume may have diverged, because {}", reply.reason);
  }
  if (reply.result != Result::kAccepted || contact_.streaming ||
      reply.position.seeding != state.seeding.has_value())
    return Corrupt("the reply to the subscription is invalid");
  applier_.BeginStream(reply.position);
  contact_.streaming = true;
  contact_.resumes_by_ms = 0;
  contact_.error = OkStatus();
  retry_delay_ms_ = 0;
  --attempts_;  // This address is tried first the next time.
  log::Info("following {} in generation {} from its LSN {}", state.role.source, reply.generation,
            reply.position.applied);
  return OkStatus();
}

void Receiver::OnDiverged(const SubscriptionReply& reply) {
  divergence_ = reply;
  // An old primary has only assumed that its whole log changed rows.
  if (reply.position.origin == parts_.options.volume_id) {
    count_.emplace(parts_.log, reply.position, writer_.submitted().position);
  } else {
    FinishCount();
  }
}

void Receiver::FinishCount() {
  const Position& fork = divergence_->position;
  MemberState next = writer_.submitted();
  if (count_.has_value() && count_->nothing_lost()) {
    SIM_MARK("an old primary rejoins without seeding");
    next.position.last_commit = fork.last_commit;
    writer_.Commit(next);
  } else {
    SIM_MARK("a volume has diverged");
    topology::LostCommits& loss = contact_.loss.emplace();
    loss.fork = Summarize(fork);
    if (fork.origin == next.position.origin) loss.bytes = next.position.last_commit - fork.applied;
    loss.last_commit_time_us = next.position.commit_time_us;
    if (count_.has_value()) count_->Describe(loss);
    contact_.lost_drops = !count_.has_value() || count_->may_include_drops();
    contact_.diverged_from = divergence_->generation;
  }
  count_.reset();
}

Status Receiver::OnLog(std::string_view body) {
  ASSIGN_OR_RETURN(const LogMessage message, LogMessage::Decode(body));
  contact_.durable = message.durable;
  contact_.heard_us = parts_.clock.WallMicros();
  const Position& position = writer_.submitted().position;
  contact_.handover.reset();
  if (!message.successor.empty())
    contact_.handover = {message.successor, position.origin, position.generation, message.durable};
  RETURN_IF_ERROR(applier_.ApplyLog(message.batches));
  AcknowledgeWhenDurable(message.sent_ns, message.as_of_us);
  return OkStatus();
}

void Receiver::AcknowledgeWhenDurable(uint64_t sent_ns, int64_t as_of_us) {
  writer_.WhenDurable([=, this, attempt = std::weak_ptr(attempt_), bytes = stream_bytes_,
                       received_ns = parts_.clock.MonotonicNanos()] {
    if (attempt.expired()) return;
    const Position& position = writer_.durable().position;
    const int64_t now_us = parts_.clock.WallMicros();
    if (as_of_us != 0 && !position.seeding) {
      contact_.as_of_us = std::max(contact_.as_of_us, as_of_us);
      contact_.confirmed_us = now_us;
    }
    const uint64_t held_ns = parts_.clock.MonotonicNanos() - received_ns;
    Send(StreamMessage::kAcknowledgement,
         Acknowledgement{bytes, position.applied, position.resume.lsn, position.seeding,
                         contact_.LagUs(now_us), sent_ns == 0 ? 0 : sent_ns + held_ns}
             .Encode());
  });
}

void Receiver::Send(StreamMessage type, std::string_view body) {
  connection_->Send(static_cast<uint16_t>(type), body);
}

}  // namespace sixfold::storage::global
