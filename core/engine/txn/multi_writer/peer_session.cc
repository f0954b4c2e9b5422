#include "core/engine/txn/multi_writer/peer_session.h"

#include <utility>

#include "core/base/sim_hooks.h"
#include "core/engine/txn/freshness.h"
#include "storage/client/commit_marker.h"

namespace sixfold::txn {
namespace {

constexpr uint64_t kAdmissionPollMs = 2;
constexpr size_t kMaxPeerNameBytes = 255;
constexpr uint64_t kMaxMarkerSlots = 1 << 20;

bool IsValidSequenceRequest(const SequenceRequest& request) {
  return request.operation <= SequenceRequest::Operation::kRead && request.count > 0 &&
         request.increment > 0 && request.kind >= SequenceKind::kIds &&
         request.kind <= SequenceKind::kDocumentId;
}

}  // namespace

PeerSession::PeerSession(LockService& service, std::shared_ptr<MessageSink> sink,
                         uint64_t silence_ms, MultiWriterCounters& counters)
    : service_(service),
      channel_(std::make_shared<PeerChannel>(service, std::move(sink))),
      silence_ms_(silence_ms),
      counters_(counters),
      epoch_(service.volume().epoch()),
      received_ms_(service.clock().MonotonicMillis()) {}

PeerSession::~PeerSession() {
  channel_->Close();
  locks_.reset();
  service_.Unregister(*channel_);
}

/// A coordinator without a lease may have been replaced, and its replies would then be stale.
Status PeerSession::Receive(std::string_view bytes) {
  received_ms_ = service_.clock().MonotonicMillis();
  if (delayed_.empty() && received_ms_ <= service_.volume().lease_end_ms())
    return HandleInput(bytes);
  delayed_.push_back({received_ms_, std::string(bytes)});
  return OkStatus();
}

Status PeerSession::HandleDelayedInput() {
  for (; !delayed_.empty(); delayed_.pop_front()) {
    const DelayedInput& input = delayed_.front();
    if (input.received_ms <= service_.volume().lease_end_ms()) {
      RETURN_IF_ERROR(HandleInput(input.bytes));
    } else if (service_.clock().MonotonicMillis() - input.received_ms < silence_ms_) {
      break;
    } else {
      return Unavailable("this coordinator cannot reach enough copies, and may have been replaced");
    }
  }
  return OkStatus();
}

Status PeerSession::HandleInput(std::string_view bytes) {
  Status status = frames_.Receive(
      bytes, [this](MessageType type, ByteReader* body) { return Dispatch(type, body); });
  received_ms_ = service_.clock().MonotonicMillis();
  if (!status.ok()) SendFailure(0, status);
  return status;
}

Status PeerSession::Poll() {
  if (!epoch_ || service_.volume().epoch() != epoch_)
    return Unavailable("this instance is no longer the coordinator");
  RETURN_IF_ERROR(HandleDelayedInput());
  const uint64_t now_ms = service_.clock().MonotonicMillis();
  if (now_ms - received_ms_ >= silence_ms_) {
    SIM_MARK("the coordinator disconnects a silent peer");
    ++counters_.silent_peers;
    return DeadlineExceeded("the writer has been silent for {} ms", silence_ms_);
  }
  if (locks_) locks_->ResumeRequests();
  if (!locks_ && registration_ != nullptr) TryAdmit();
  if (now_ms >= channel_->sent_ms() + kLockHeartbeatMs) channel_->Send({ReplyCode::kHeartbeat});
  return OkStatus();
}

uint64_t PeerSession::poll_interval_ms() const {
  return locks_ && delayed_.empty() ? kLockHeartbeatMs / 2 : kAdmissionPollMs;
}

template <typename Message, typename Handler>
Status PeerSession::DecodeAndHandle(ByteReader* body, Handler& handler) {
  ASSIGN_OR_RETURN(const Message message, DecodeMessage<Message>(body));
  return handler.Handle(message);
}

Status PeerSession::Dispatch(MessageType type, ByteReader* body) {
  if (registration_ == nullptr && type == MessageType::kHello)
    return DecodeAndHandle<HelloMessage>(body, *this);
  if (!locks_ && type == MessageType::kQuery) return OkStatus();  // A heartbeat.
  if (!locks_) return InvalidArgument("a request has arrived before the welcome");
  switch (type) {
    case MessageType::kOpenOwner:
      return DecodeAndHandle<OpenOwnerMessage>(body, *locks_);
    case MessageType::kTransfer:
      return DecodeAndHandle<TransferMessage>(body, *locks_);
    case MessageType::kAcquire:
      ++counters_.requests_served;
      return DecodeAndHandle<AcquireMessage>(body, *locks_);
    case MessageType::kCancel:
      return DecodeAndHandle<CancelMessage>(body, *locks_);
    case MessageType::kLower:
      return DecodeAndHandle<LowerMessage>(body, *locks_);
    case MessageType::kRelease:
      return DecodeAndHandle<ReleaseMessage>(body, *locks_);
    case MessageType::kQuery:
      return DecodeAndHandle<QueryMessage>(body, *this);
    case MessageType::kSequence:
      return DecodeAndHandle<SequenceMessage>(body, *this);
    case MessageType::kAcknowledge:
      return DecodeAndHandle<AcknowledgeMessage>(body, *this);
    case MessageType::kCommit:
      return HandleCommit(body);
    default:
      return InvalidArgument("the message type {} is unexpected", static_cast<int>(type));
  }
}

Status PeerSession::Handle(const HelloMessage& message) {
  if (message.version != kLockProtocolVersion) {
    return FailedPrecondition(
        "the writers use versions {} and {} of the lock protocol; run the same release on all "
        "hosts",
        message.version, kLockProtocolVersion);
  }
  if (message.instance.empty() || message.instance.size() > kMaxPeerNameBytes ||
      message.instance.contains('\0')) {
    return InvalidArgument("the name of the writer is invalid");
  }
  if (!epoch_) return Unavailable("this instance is not the coordinator");
  instance_ = message.instance;
  ASSIGN_OR_RETURN(number_, service_.volume().ReserveIds(1));
  registration_ = service_.Register(instance_, channel_);
  TryAdmit();
  return OkStatus();
}

void PeerSession::TryAdmit() {
  const Reply welcome{.code = ReplyCode::kWelcome, .value = number_, .extra = epoch_->value()};
  if (service_.TryAdmit(*channel_, welcome)) locks_.emplace(service_, channel_, registration_);
}

Status PeerSession::Handle(const QueryMessage& message) {
  if (message.kind == QueryMessage::Kind::kLocks && message.call != 0) {
    channel_->Send({.code = ReplyCode::kOk, .call = message.call, .text = locks_->ListAll()});
    return OkStatus();
  }
  const StatusOr<uint64_t> value = Answer(message);
  if (message.call == 0) return OkStatus();
  ++counters_.requests_served;
  if (value.ok()) {
    channel_->Send({ReplyCode::kOk, message.call, *value});
  } else {
    SendFailure(message.call, value.status());
  }
  return OkStatus();
}

StatusOr<uint64_t> PeerSession::Answer(const QueryMessage& query) {
  CoordinatedVolume& volume = service_.volume();
  switch (query.kind) {
    case QueryMessage::Kind::kState:
    case QueryMessage::Kind::kLocks:
      return 0;
    case QueryMessage::Kind::kFreshness:
      return volume.RequiredLsn(query.argument % Freshness::kSlots).value();
    case QueryMessage::Kind::kHasWaiters:
      return locks_->HasWaiters(query.argument) ? 1 : 0;
    case QueryMessage::Kind::kIds:
      return volume.ReserveIds(QueryMessage::kIdsPerRange);
    case QueryMessage::Kind::kExpediteApply:
      volume.ExpediteApply();
      return 0;
  }
  return InvalidArgument("the kind of query {} is unknown", static_cast<int>(query.kind));
}

Status PeerSession::Handle(const SequenceMessage& message) {
  if (!IsValidSequenceRequest(message.request))
    return InvalidArgument("a request for a sequence is invalid");
  ++counters_.requests_served;
  const StatusOr<SequenceResult> used = service_.volume().UseSequence(message.request);
  if (used.ok()) {
    channel_->Send({ReplyCode::kOk, message.call, used->result, used->last});
  } else {
    SendFailure(message.call, used.status());
  }
  return OkStatus();
}

Status PeerSession::Handle(const AcknowledgeMessage& message) {
  service_.Acknowledge(*channel_, message.announcement);
  return OkStatus();
}

Status PeerSession::HandleCommit(ByteReader* body) {
  ASSIGN_OR_RETURN(const auto message, DecodeMessage<CommitMessage>(body));
  if (message.marker_slot >= kMaxMarkerSlots)
    return InvalidArgument("a commit has the invalid slot {}", message.marker_slot);
  ++counters_.commits_served;
  const std::string key =
      storage::CommitMarker::Key(instance_, static_cast<uint32_t>(message.marker_slot));
  const std::string value = storage::CommitMarker{number_, message.call}.Encode();
  return locks_->Commit(message, body, {storage::MutationKind::kPut, key, value});
}

void PeerSession::SendFailure(uint64_t call, const Status& status) {
  channel_->Send(
      {.code = ReplyCode::kFailed, .call = call, .text = std::string(MessageOf(status))});
}

}  // namespace sixfold::txn
