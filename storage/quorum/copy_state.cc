#include "storage/quorum/copy_state.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

/// Returns true if `next` may follow `tail` in a log that is verified up to `verified` (rule 4).
bool MayFollow(const LogTail& tail, const BatchHeader& next, Lsn verified) {
  const bool matches_by_position = next.prev_lsn == Lsn() && tail.last_lsn != Lsn();
  return tail.Accepts(next) && (!matches_by_position || tail.end <= verified);
}

}  // namespace

CopyState::CopyState(const StartupState& found)
    : copy_(found.copy),
      membership_state_(found.membership_state),
      promised_(found.promised),
      requested_(found.promised),
      writer_(found.writer),
      membership_(found.membership),
      anchor_{.end = found.log_start},
      tail_(found.tail),
      durable_(found.tail.end),
      verified_(std::min(found.vdl, found.tail.end)),
      vdl_(verified_),
      known_vdl_(found.vdl),
      log_start_(found.log_start),
      corrupt_tail_(found.corrupt_tail) {
  for (const BatchEntry& entry : found.index) tracked_.push_back({entry, true});
  if (tracked_.empty()) anchor_ = tail_;
  LearnVdl(vdl_);
}

CopyState::PromiseVerdict CopyState::OnPromise(Epoch epoch, const Uuid& writer) {
  if (epoch < requested_ || epoch < tail_.epoch) return PromiseVerdict::kRefused;
  if (epoch == requested_) {
    if (writer != writer_ && !SIM_BROKEN(kEpochPromisedTwice)) return PromiseVerdict::kRefused;
    return promised_ == requested_ ? PromiseVerdict::kHeld : PromiseVerdict::kPersist;
  }
  requested_ = epoch;
  writer_ = writer;
  return PromiseVerdict::kPersist;
}

void CopyState::PromisePersisted(Epoch epoch) {
  CHECK_LE(epoch, requested_);
  CHECK_GE(epoch, promised_);
  promised_ = epoch;
  // Batches of an older epoch above the VDL are unverified until the new writer confirms them.
  verified_ = vdl_;
  CheckInvariants();
}

CopyState::AppendVerdict CopyState::OnAppend(Epoch sender, const BatchHeader& header) {
  if (!SIM_BROKEN(kFencingSkipped) && (sender < requested_ || sender < tail_.epoch))
    return AppendVerdict::kFenced;
  if (sender > promised_) return AppendVerdict::kUnpromised;
  if (header.epoch > sender) return AppendVerdict::kDiverged;
  const AppendVerdict verdict = Place(header, verified_);
  if (verdict <= AppendVerdict::kDuplicate) {
    verified_ = std::max(verified_, header.end_lsn);
    LearnVdl(header.vdl);
    LearnVdl(known_vdl_);
  }
  return verdict;
}

CopyState::AppendVerdict CopyState::OnPeerBatch(const BatchHeader& header, Lsn vdl) {
  if (header.end_lsn > vdl) return AppendVerdict::kDiverged;
  const AppendVerdict verdict = Place(header, vdl_);
  if (verdict <= AppendVerdict::kDuplicate) {
    verified_ = std::max(verified_, header.end_lsn);
    LearnVdl(header.end_lsn);
  }
  return verdict;
}

CopyState::AppendVerdict CopyState::Place(const BatchHeader& header, Lsn truncation_floor) {
  CHECK_GE(truncation_floor, vdl_);  // Rule 3: the log is never truncated below the known VDL.
  if (header.end_lsn <= anchor_.end) return AppendVerdict::kDuplicate;
  if (header.first_lsn < tail_.end && MatchesHeld(header)) return AppendVerdict::kDuplicate;
  if (MayFollow(tail_, header, truncation_floor)) {
    const bool same_epoch = tail_.last_lsn == Lsn() || tail_.epoch == header.epoch;
    if (!header.opens_epoch() && !same_epoch) return AppendVerdict::kDiverged;
    Push(header);
    return AppendVerdict::kAppend;
  }
  if (header.prev_end > tail_.end) {
    SIM_MARK("a batch after a gap");
    return AppendVerdict::kGap;
  }
  if (header.prev_end < truncation_floor) return AppendVerdict::kDiverged;
  // Batches of earlier writers above prev_end conflict with this one and must be truncated. They
  // may have a newer epoch than this batch, if they are an opening that never reached its quorum.
  size_t keep = tracked_.size();
  while (keep > 0 && tracked_[keep - 1].entry.end > header.prev_end) --keep;
  const LogTail cut = keep > 0 ? LogTail::After(tracked_[keep - 1].entry) : anchor_;
  if (!MayFollow(cut, header, truncation_floor)) {
    // The batch's predecessor is missing here. A different batch is in its place, and will be
    // truncated when the predecessor arrives.
    return cut.end == header.prev_end && cut.end <= truncation_floor ? AppendVerdict::kDiverged
                                                                     : AppendVerdict::kGap;
  }
  if (!header.opens_epoch() && cut.last_lsn != Lsn() && cut.epoch != header.epoch)
    return AppendVerdict::kDiverged;
  SIM_MARK("a tail is truncated");
  CHECK_GE(cut.end, truncation_floor);
  tracked_.resize(keep);
  tail_ = cut;
  durable_ = std::min(durable_, cut.end);
  verified_ = std::min(verified_, cut.end);
  Push(header);
  return AppendVerdict::kTruncateThenAppend;
}

bool CopyState::MatchesHeld(const BatchHeader& header) const {
  for (auto tracked = tracked_.rbegin(); tracked != tracked_.rend(); ++tracked) {
    if (tracked->entry.first == header.first_lsn) {
      return tracked->entry.checksum == header.checksum && tracked->entry.epoch == header.epoch;
    }
    if (tracked->entry.first < header.first_lsn) return false;
  }
  return false;
}

void CopyState::Push(const BatchHeader& header) {
  CHECK(tail_.Accepts(header));  // Rule 3.
  tracked_.push_back({BatchEntry::Of(header), false});
  tail_ = LogTail::After(tracked_.back().entry);
  corrupt_tail_ = false;
}

void CopyState::OnWritten(Lsn first, Epoch epoch) {
  for (auto tracked = tracked_.rbegin(); tracked != tracked_.rend(); ++tracked) {
    if (tracked->entry.first != first || tracked->entry.epoch != epoch) continue;
    tracked->written = true;
    return AdvanceDurable();
  }
}

void CopyState::AdvanceDurable() {
  for (const TrackedBatch& tracked : tracked_) {
    if (tracked.entry.end <= durable_) continue;
    if (!tracked.written) break;
    durable_ = tracked.entry.end;
  }
  LearnVdl(known_vdl_);
}

void CopyState::OnVdl(Epoch epoch, Lsn vdl) {
  if (epoch != promised_) return;
  known_vdl_ = std::max(known_vdl_, vdl);
  LearnVdl(known_vdl_);
}

void CopyState::OnCheckpointFound(Lsn end) {
  const auto found = std::ranges::find_if(
      tracked_, [end](const TrackedBatch& tracked) { return tracked.entry.end == end; });
  // The position of an epoch opening that failed can be reused (rule 5).
  if (found == tracked_.end() || found->entry.opens_epoch()) return;
  verified_ = std::max(verified_, end);
  LearnVdl(end);
}

/// Advances the VDL. `vdl` refers to the log of the current epoch, so it applies to this copy only
/// as far as its log is verified.
void CopyState::LearnVdl(Lsn vdl) {
  known_vdl_ = std::max(known_vdl_, vdl);
  vdl_ = std::max(vdl_, std::min(vdl, verified_));
  while (!tracked_.empty() && tracked_.front().written &&
         tracked_.front().entry.end <= std::min(vdl_, durable_)) {
    anchor_ = LogTail::After(tracked_.front().entry);
    tracked_.pop_front();
  }
  CheckInvariants();
}

void CopyState::OnRebuilt(const LogTail& tail) {
  tracked_.clear();
  anchor_ = tail_ = tail;
  durable_ = verified_ = vdl_ = log_start_ = tail.end;
  known_vdl_ = std::max(known_vdl_, vdl_);
  corrupt_tail_ = false;
  CheckInvariants();
}

void CopyState::CheckInvariants() const {
  CHECK_LE(promised_, requested_);
  CHECK_LE(vdl_, verified_);
  CHECK_LE(vdl_, known_vdl_);
  CHECK_LE(anchor_.end, durable_);  // A batch is tracked until it is on disk.
  CHECK_LE(durable_, tail_.end);
}

CopyReport CopyState::Report() const {
  CopyReport report;
  report.copy = copy_;
  report.membership_state = membership_state_;
  report.uncertain = corrupt_tail_;
  report.promised = promised_;
  report.tail = tail_;
  report.log_start = log_start_;
  report.vdl = vdl_;
  report.membership = membership_;
  return report;
}

}  // namespace sixfold::storage
