#include "storage/node/state/session_set.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

constexpr uint64_t kMaxAckDelayUs = 1'000;
constexpr uint64_t kPinMs = 10'000;
constexpr uint64_t kComparedOnLowDiskMs = 30'000;

}  // namespace

NodeSession& SessionSet::Add(std::unique_ptr<Connection> connection, bool remote) {
  NodeSession& session = *sessions_.emplace_back(std::make_unique<NodeSession>());
  session.remote = remote;
  session.connection = std::move(connection);
  return session;
}

bool SessionSet::Contains(const NodeSession* session) const {
  return std::ranges::any_of(sessions_, [&](const auto& held) { return held.get() == session; });
}

void SessionSet::Close(NodeSession& session, const Status& why) {
  DCHECK(Contains(&session));
  if (!session.sender.empty()) log::Info("{} disconnected: {}", session.sender, MessageOf(why));
  if (writer_ == &session) writer_ = nullptr;
  std::erase_if(sessions_, [&](const auto& held) { return held.get() == &session; });
}

void SessionSet::CloseWriters(const Status& why) {
  std::vector<NodeSession*> writers;
  for (const auto& session : sessions_) {
    if (session->writes) writers.push_back(session.get());
  }
  for (NodeSession* session : writers) Close(*session, why);
}

void SessionSet::OfferWriter(NodeSession& session) {
  DCHECK(Contains(&session));
  if (writer_ == nullptr || writer_->epoch <= session.epoch) writer_ = &session;
}

void SessionSet::SendAcks() {
  if (!copies_.changed()) return;
  if (serving_.started() && serving_.feeder().MustWait()) {
    SIM_MARK("a full recent layer stops the writer");
    return;
  }
  if (DelayAck()) return;
  copies_.ClearChanged();
  ack_due_us_.reset();
  if (writer_ == nullptr) return;
  Ack ack{writer_->epoch, {}};
  for (const auto& slot : copies_.slots()) {
    if (slot->host == nullptr || slot->rebuilding) continue;
    const CopyState& state = slot->host->state();
    if (state.promised() != writer_->epoch) continue;
    const bool healthy = slot->online() && slot->host->health().ok();
    const AckState answer = healthy ? slot->answer : AckState::kFailed;
    ack.copies.push_back({state.copy(), answer, state.promised(), state.acknowledged()});
  }
  if (ack.copies.empty()) return;
  copies_were_level_ = ack.copies.size() == 2 && ack.copies[0].end == ack.copies[1].end;
  writer_->connection->Send(static_cast<uint16_t>(MessageType::kAck), ack.Encode());
}

bool SessionSet::DelayAck() {
  if (!serving_.started() || !serving_.feeder().IsOverflowing()) return false;
  const RecentOverflow& overflow = serving_.feeder().overflow();
  const uint64_t now_us = clock_.MonotonicNanos() / 1'000;
  const uint64_t due_us =
      paced_ack_.at_us + overflow.DelayUs(overflow.charged_bytes() - paced_ack_.charged_bytes);
  if (now_us >= due_us) {
    paced_ack_ = {now_us, overflow.charged_bytes()};
    return false;
  }
  SIM_MARK("a full recent layer slows the writer down");
  ack_due_us_ = due_us;
  ack_timer_->Arm(due_us - now_us);
  return true;
}

void SessionSet::AcknowledgeWrites() {
  // A copy that stays behind under load, such as one on a slow disk, does not delay its sibling.
  if (!copies_were_level_ || !IsOneCopyStillWriting()) return SendAcks();
  if (!ack_due_us_.has_value()) ack_due_us_ = clock_.MonotonicNanos() / 1'000 + kMaxAckDelayUs;
  ack_timer_->Arm(kMaxAckDelayUs);
}

/// The timer is not stopped when an acknowledgement is sent, because that would cost a system call
/// for each batch. It may therefore have been armed for an earlier write.
void SessionSet::OnAckTimer() {
  if (!ack_due_us_.has_value()) return;
  const uint64_t now_us = clock_.MonotonicNanos() / 1'000;
  if (now_us < *ack_due_us_) return ack_timer_->Arm(*ack_due_us_ - now_us);
  ack_due_us_.reset();
  SendAcks();
}

bool SessionSet::IsOneCopyStillWriting() const {
  const CopySlot &first = *copies_.slots()[0], &second = *copies_.slots()[1];
  if (!first.serves_log() || !second.serves_log()) return false;
  const CopyState &a = first.host->state(), &b = second.host->state();
  return a.tail() == b.tail() && a.writes_in_flight() != b.writes_in_flight();
}

void SessionSet::SendSpaceReport(const SpaceReport& report) {
  if (writer_ == nullptr) return;
  // A new connection assumes that nothing is limited.
  const bool limited = std::ranges::any_of(report.copies, [](const SpaceReport::Copy& copy) {
    return copy.room_bytes != SpaceReport::kUnlimited;
  });
  if (std::exchange(writer_->space_limited, limited) || limited)
    writer_->connection->Send(static_cast<uint16_t>(MessageType::kSpace), report.Encode());
}

void SessionSet::RequestGroupChanges(const GroupChangeRequest& wanted) {
  SendToWriter(MessageType::kGroupChangeRequest, wanted.Encode());
}

/// A peer fetches for its two copies, which may be at different positions. The lower one counts.
void SessionSet::PinLog(NodeSession& session, Lsn from) {
  const uint64_t now_ms = clock_.MonotonicMillis();
  if (now_ms - session.pins_since_ms >= kPinMs) {
    session.pinned_before = now_ms - session.pins_since_ms < 2 * kPinMs ? session.pinned : kMaxLsn;
    session.pinned = from;
    session.pins_since_ms = now_ms;
  }
  session.pinned = std::min(session.pinned, from);
}

Lsn SessionSet::LogPin() const {
  const uint64_t now_ms = clock_.MonotonicMillis();
  Lsn pin = kMaxLsn;
  for (const auto& session : sessions_) {
    const uint64_t age_ms = now_ms - session->pins_since_ms;
    if (age_ms < kPinMs) pin = std::min(pin, session->pinned_before);
    if (age_ms < 2 * kPinMs) pin = std::min(pin, session->pinned);
  }
  return pin;
}

void SessionSet::ReleaseComparisons() {
  for (const auto& session : sessions_) session->compared.reset();
}

void SessionSet::ReleaseExpiredComparisons(uint64_t held_max_ms) {
  if (std::ranges::any_of(copies_.slots(), [](const auto& slot) { return slot->space.low(); }))
    held_max_ms = std::min(held_max_ms, kComparedOnLowDiskMs);
  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& session : sessions_) {
    if (session->compared_timer.HasExpired(now_ms, held_max_ms)) session->compared.reset();
  }
}

}  // namespace sixfold::storage
