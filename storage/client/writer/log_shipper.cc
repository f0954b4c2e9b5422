#include "storage/client/writer/log_shipper.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

constexpr size_t kMaxRetainedBytes = 32 << 20;      // Durable batches, for daemons that reconnect.
constexpr size_t kLinkQueueBytesMax = 32 << 20;     // Above this, sending to a slow daemon pauses.
constexpr size_t kMaxGroupedBatchBytes = 64 << 10;  // A larger batch is worth a write of its own.
constexpr uint64_t kExpeditedUs = 100'000;

}  // namespace

LogShipper::LogShipper(TaskLoop& loop, const Clock& clock,
                       std::vector<std::unique_ptr<DaemonLink>>& links, std::string home_az)
    : loop_(loop),
      clock_(clock),
      links_(links),
      home_az_(std::move(home_az)),

      flush_timer_(loop.MakeOneShot([this] { FlushAwaited(); })),
      unread_timer_(loop.MakeOneShot([this] { FlushAll(); })) {}

void LogShipper::Start(SentBatch opening) {
  CHECK(retained_.empty());
  CHECK(opening.header.opens_epoch());
  epoch_ = opening.header.epoch;
  vdl_ = opening.header.end_lsn;
  retained_bytes_ = opening.header.padded_bytes();
  retained_.push_back(std::move(opening));
}

void LogShipper::Ship(SentBatch batch) {
  CHECK(LogTail::After(retained_.back().header).Accepts(batch.header));  // Invariant 1.
  CHECK_EQ(batch.header.epoch, epoch_);
  CHECK_LE(batch.header.vdl, batch.header.prev_end);
  const uint64_t now_us = NowUs();
  interval_us_ = now_us - std::exchange(shipped_us_, now_us);
  const bool may_defer =
      interval_us_ < unread_delay_us_ && batch.header.padded_bytes() <= kMaxGroupedBatchBytes;
  const std::optional<size_t> az = may_defer ? deferred_az_.Choose(now_us) : std::nullopt;
  deferred_ = az.has_value() ? links_[*az].get() : nullptr;
  retained_bytes_ += batch.header.padded_bytes();
  retained_.push_back(std::move(batch));
  for (const auto& link : links_) {
    if (link.get() != deferred_) Flush(*link);
  }
  if (deferred_ == nullptr) return;
  SIM_MARK("a batch for one AZ is deferred");
  ArmTimers();
}

void LogShipper::OnDurable(Lsn vdl) {
  CHECK_GE(vdl, vdl_);
  CHECK_LE(vdl, retained_.back().header.end_lsn);
  vdl_ = vdl;
  if (deferred_ != nullptr)
    deferred_az_.OnDurable(WasNeededForQuorum(*deferred_), NowUs() - shipped_us_, NowUs());
  TrimRetainedBatches();
}

bool LogShipper::WasNeededForQuorum(const DaemonLink& deferred) const {
  for (const auto& link : links_) {
    if (link.get() == &deferred) continue;
    for (const auto& [id, copy] : link->copies()) {
      if (copy.end < vdl_) return true;
    }
  }
  return false;
}

void LogShipper::TrimRetainedBatches() {
  while (retained_.size() > 1 && retained_bytes_ > kMaxRetainedBytes &&
         retained_.front().header.end_lsn <= vdl_) {
    CHECK_GE(retained_bytes_, retained_.front().header.padded_bytes());
    retained_bytes_ -= retained_.front().header.padded_bytes();
    retained_.pop_front();
  }
  CHECK_LE(retained_.front().header.prev_end, vdl_);  // Invariant 1.
}

void LogShipper::AnnounceVdl() {
  if (interval_us_ >= kMaxDelayUs) return FlushAwaited();
  const bool expedited = IsExpedited();
  for (const auto& link : links_) {
    if (expedited && link->az() == home_az_) Flush(*link);
  }
  ArmTimers();
}

void LogShipper::ArmTimers() {
  if (delays_last_az()) unread_timer_->Arm(unread_delay_us_);
  flush_timer_->Arm(kMaxDelayUs);
}

void LogShipper::FlushAwaited() {
  const bool awaits_quorum = deferred_ != nullptr && vdl_ < retained_.back().header.end_lsn;
  const bool late = awaits_quorum && deferred_az_.IsLate(NowUs() - shipped_us_);
  // A session that is still waiting may have had to switch to the last AZ.
  if (late || IsExpedited() || interval_us_ >= unread_delay_us_ || !delays_last_az())
    return FlushAll();
  for (size_t az = 0; az < links_.size(); ++az) {
    if (az + 1 < links_.size() || !deferred_az_.IsCandidate(az)) Flush(*links_[az]);
  }
  unread_timer_->Arm(unread_delay_us_);
  if (awaits_quorum) flush_timer_->Arm(kMaxDelayUs);
}

void LogShipper::ExpediteVdl() {
  const uint64_t now_us = NowUs();
  if (expedited_until_us_.exchange(now_us + kExpeditedUs) > now_us) return;
  loop_.Post([this] { AnnounceVdl(); });
}

void LogShipper::SendHeartbeat() {
  for (const auto& link : links_) Flush(*link, /*heartbeat=*/true);
}

void LogShipper::FlushAll() {
  for (const auto& link : links_) Flush(*link);
}

void LogShipper::Flush(DaemonLink& link, bool heartbeat) {
  if (link.state() != DaemonLink::State::kReady || link.cursor == kMaxLsn) return;
  auto batch = retained_.end();
  while (batch != retained_.begin() && std::prev(batch)->header.prev_end >= link.cursor) --batch;
  const std::string head = AppendView::EncodeHead(epoch_);
  for (; batch != retained_.end() && link.queued_bytes() < kLinkQueueBytesMax; ++batch) {
    link.Enqueue(MessageType::kAppend, head, batch->bytes);
    link.cursor = batch->header.end_lsn;
    link.announced_vdl = std::max(link.announced_vdl, batch->header.vdl);
  }
  if (heartbeat || link.announced_vdl < vdl_) {
    link.Enqueue(MessageType::kVdl, VdlNotice{epoch_, vdl_, clock_.MonotonicNanos()}.Encode());
    link.announced_vdl = vdl_;
  }
  link.Flush();
}

bool LogShipper::Rewind(DaemonLink& link, Lsn from) const {
  if (from < retained_.front().header.prev_end) return false;
  link.cursor = std::min(link.cursor, from);
  return true;
}

void LogShipper::Resend(DaemonLink& link, Lsn from) {
  if (Rewind(link, from)) Flush(link);
}

void LogShipper::Join(DaemonLink& link, const std::vector<Lsn>& positions) {
  const BatchHeader& oldest = retained_.front().header;
  // The batch that opens an epoch chains to a position below its own start.
  for (const Lsn from : positions) Rewind(link, from == oldest.first_lsn ? oldest.prev_end : from);
  // The daemon is too far behind, and fetches the durable batches from its peers. Peers do not
  // serve batches that are not durable, and this daemon may be needed to make them durable. They
  // are therefore sent now, and again once the daemon reports that it has reached them.
  if (link.cursor == kMaxLsn) link.cursor = std::max(vdl_, oldest.prev_end);
  Flush(link, /*heartbeat=*/true);
}

void LogShipper::OnCopiesChanged(const Membership& membership, const std::set<CopyId>& following) {
  std::vector<size_t> candidates;
  const bool one_host = std::ranges::all_of(links_, [](const auto& link) { return link->local(); });
  for (size_t az = 0; one_host && az < links_.size(); ++az) {
    if (links_[az]->az() == home_az_) continue;
    std::set<CopyId> others = following;
    for (const auto& [id, copy] : links_[az]->copies()) others.erase(id);
    if (membership.IsWriteQuorum(others)) candidates.push_back(az);
  }
  if (delays_last_az()) std::ranges::reverse(candidates);
  deferred_az_.set_candidates(std::move(candidates));
}

}  // namespace sixfold::storage
