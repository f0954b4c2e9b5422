#include "storage/client/read_view.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "storage/client/window_locator.h"
#include "storage/copy/history/past_view.h"
#include "storage/lmdb/lmdb_env.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

// A scan looks for a way to jump after this many deleted rows in a row.
constexpr size_t kDeletedRowsBeforeJump = 32;

}  // namespace

MappedReadView::~MappedReadView() {
  CHECK(cursors_.empty(), "a cursor outlives its view");
  DetachState();
}

void MappedReadView::DetachState() {
  if (state_ == nullptr) return;
  for (DetachableCursor* cursor : cursors_) cursor->Detach();
  state_->Release();
  AzMaps* az = state_->az;
  az->ReturnState(std::move(state_));
}

Status MappedReadView::Renew(Lsn lsn) {
  if (reads_window()) [[unlikely]] {
    Release();
    ASSIGN_OR_RETURN(AzMaps* const az, WindowLocator(reader_, pinned_az_).AzWithHistory(lsn, lsn));
    return RenewIn(*az, lsn);
  }
  AzMaps* const az = pinned_az_.empty() ? reader_.AzFor(lsn) : reader_.AzNamed(pinned_az_);
  if (az != nullptr && (pinned_az_.empty() || az->applied() >= lsn)) [[likely]]
    return RenewIn(*az, lsn);
  Release();
  return FailedPrecondition("cannot read at LSN {}: no AZ on this host has applied it yet", lsn);
}

Status MappedReadView::RenewIn(AzMaps& az, Lsn lsn) {
  ++renewals_;
  active_ = false;
  if (state_ == nullptr || state_->az != &az || !az.IsCurrent(*state_)) {
    DetachState();
    auto state = az.TakeState();
    if (!state.ok()) reader_.RecordFailure(az, state.status());
    ASSIGN_OR_RETURN(state_, std::move(state));
  }
  lsn_ = lsn;
  RETURN_IF_ERROR(Reported(state_->Renew(lsn)));
  state_->base->set_reads_window(reads_window());
  active_ = true;
  return OkStatus();
}

void MappedReadView::RecordFailure(const Status& status) const {
  if (state_->envs->recent->faulted()) state_->az->ReportCorruption();
  reader_.RecordFailure(*state_->az, status);
}

Status MappedReadView::Verify() const {
  if (state_ == nullptr) return released_fault_;
  if (!state_->envs->faulted()) return OkStatus();
  return Reported(
      MakeStatus(StatusCode::kDataLoss, "cannot read a page of the AZ's memory-mapped files"));
}

/// A released view may be idle for hours. It must not keep an environment of the recent layer open,
/// because its memory could then not be freed.
void MappedReadView::Release() {
  released_fault_ = Verify();
  active_ = false;
  ++renewals_;
  DetachState();
}

StatusOr<bool> MappedReadView::Get(std::string_view key, RowView* row) {
  if (key.size() > kMaxUserKeyBytes || (reads_window() && IsLocalKey(key))) return false;
  DCHECK(active_);
  if (!state_->base->whole()) RETURN_IF_ERROR(state_->base->RequireHeld(key));
  if (state_->reads_recent) {
    RecentVersion recent;
    const auto found = state_->recent_cursor->Get(key, &recent);
    if (!found.ok()) return Reported(found.status());
    if (state_->envs->recent->faulted()) [[unlikely]]
      return Verify();
    if (*found) {
      if (recent.tombstone) return false;
      *row = {key, recent.value, recent.lsn};
      return true;
    }
  }
  StoredVersion stored;
  auto found =
      reads_window() ? PastView(*state_->base).Get(key, &stored) : state_->base->Get(key, &stored);
  if (!found.ok()) return Reported(found.status());
  if (*found) *row = {key, stored.value, stored.lsn};
  return found;
}

Status MappedReadView::Sample(std::string_view begin, std::string_view end, size_t keys,
                              KeySample* sample) {
  DCHECK(active_);
  KeySample found;
  RETURN_IF_ERROR(Reported(state_->base->Sample(begin, end, keys, &found)));
  const size_t from_base = found.size();
  if (state_->reads_recent)
    RETURN_IF_ERROR(Reported(state_->envs->recent->Sample(begin, end, keys, &found)));
  // A row that both layers have counts in the base store.
  for (size_t i = 0; i < found.size(); ++i) {
    const std::string& key = found[i].key;
    RowView row;
    StoredVersion stored;
    ASSIGN_OR_RETURN(const bool exists, Get(key, &row));
    ASSIGN_OR_RETURN(const bool is_in_base, reads_window()
                                                ? PastView(*state_->base).Get(key, &stored)
                                                : state_->base->Get(key, &stored));
    const bool counts =
        i < from_base ? (exists && is_in_base) || IsBucketKey(key) : exists && !is_in_base;
    if (i < from_base && exists && is_in_base) {
      // The row may have grown or shrunk since the checkpoint.
      SampledKey& sampled = found[i];
      sampled.bytes -= std::min(sampled.bytes, sampled.rows * stored.value.size());
      sampled.bytes += sampled.rows * row.value.size();
    }
    if (counts) sample->push_back(std::move(found[i]));
  }
  return OkStatus();
}

std::unique_ptr<RowCursor> MappedReadView::NewCursor(std::string_view begin, std::string_view end) {
  if (reads_window())
    return std::make_unique<MergedCursor<PastCursor>>(*this, std::max(begin, kLocalKeysEnd), end);
  return std::make_unique<MergedCursor<BaseCursor>>(*this, begin, end);
}

template <typename Base>
MergedCursor<Base>::MergedCursor(MappedReadView& view, std::string_view begin, std::string_view end)
    : view_(view), begin_(begin), end_(end) {
  view_.cursors_.push_back(this);
}

template <typename Base>
MergedCursor<Base>::~MergedCursor() {
  std::erase(view_.cursors_, this);
}

template <typename Base>
bool MergedCursor<Base>::SetRange(std::string_view begin, std::string_view end) {
  if (std::is_same_v<Base, PastCursor>) return false;  // Its range is fixed.
  begin_ = begin;
  end_ = end;
  valid_ = false;
  if constexpr (std::is_same_v<Base, BaseCursor>) {
    if (base_ != nullptr) base_->set_used_keys(begin_, end_);
  }
  if (recent_ != nullptr) recent_->set_range(begin_, end_);
  return true;
}

template <typename Base>
void MergedCursor<Base>::Detach() {
  recent_.reset();
  base_.reset();
  valid_ = false;
}

template <typename Base>
Status MergedCursor<Base>::Prepare() {
  CHECK(view_.active_, "a cursor is used after its view was released");
  valid_ = false;
  if (base_ != nullptr && renewals_ == view_.renewals_) return OkStatus();
  ReadState& state = *view_.state_;
  if constexpr (std::is_same_v<Base, PastCursor>) {
    if (base_ == nullptr) base_ = std::make_unique<PastCursor>(*state.base, begin_, end_);
  } else {
    if (base_ == nullptr) base_ = std::make_unique<BaseCursor>(*state.base);
    base_->set_stops_in_gaps();
    base_->set_used_keys(begin_, end_);
  }
  if (!state.reads_recent) {
    recent_.reset();
  } else {
    if (recent_ == nullptr) {
      recent_ = state.envs->recent->NewCursor();
      recent_->set_range(begin_, end_);
    }
    RETURN_IF_ERROR(recent_->Renew(view_.lsn_));
  }
  renewals_ = view_.renewals_;
  return OkStatus();
}

template <typename Base>
Status MergedCursor<Base>::Position(bool forward, std::string_view target) {
  forward_ = forward;
  if (recent_ != nullptr)
    RETURN_IF_ERROR(forward ? recent_->SeekForward(target) : recent_->SeekBackward(target));
  return forward ? base_->SeekForward(target) : base_->SeekBackward(target);
}

template <typename Base>
Status MergedCursor<Base>::SeekForward(std::string_view target) {
  RETURN_IF_ERROR(view_.Reported(Prepare()));
  RETURN_IF_ERROR(view_.Reported(Position(true, std::max<std::string_view>(target, begin_))));
  return view_.Reported(FindLiveRow());
}

template <typename Base>
Status MergedCursor<Base>::SeekBackward(std::string_view target) {
  RETURN_IF_ERROR(view_.Reported(Prepare()));
  bool to_end = target.empty() || (!end_.empty() && target > end_);
  RETURN_IF_ERROR(view_.Reported(Position(false, to_end ? std::string_view(end_) : target)));
  return view_.Reported(FindLiveRow());
}

template <typename Base>
Status MergedCursor<Base>::Next() {
  DCHECK(valid_ && renewals_ == view_.renewals_);
  if (!forward_) RETURN_IF_ERROR(view_.Reported(ReverseDirection(true)));
  RETURN_IF_ERROR(view_.Reported(Advance()));
  return view_.Reported(FindLiveRow());
}

template <typename Base>
Status MergedCursor<Base>::Prev() {
  DCHECK(valid_ && renewals_ == view_.renewals_);
  if (forward_) RETURN_IF_ERROR(view_.Reported(ReverseDirection(false)));
  RETURN_IF_ERROR(view_.Reported(Advance()));
  return view_.Reported(FindLiveRow());
}

// A long key is assembled in a buffer of its cursor, so it does not outlive a step.
template <typename Base>
StatusOr<size_t> MergedCursor<Base>::TakeRows(std::span<RowView> rows) {
  DCHECK(valid_ && renewals_ == view_.renewals_);
  size_t count = 0;
  if constexpr (std::is_same_v<Base, BaseCursor>) {
    while (forward_ && valid_ && count < rows.size() && !IsLongKey(row_.key)) {
      const auto taken = source_ == Source::kBase ? TakeBaseRows(rows.subspan(count))
                                                  : TakeRecentRows(rows.subspan(count));
      if (!taken.ok()) return view_.Reported(taken.status());
      count += *taken;
      RETURN_IF_ERROR(view_.Reported(FindLiveRow()));
    }
  }
  return count;
}

template <typename Base>
StatusOr<size_t> MergedCursor<Base>::TakeBaseRows(std::span<RowView> rows) {
  const bool recent_follows = RecentValid() && InRange(recent_->key());
  return base_->TakeRows(recent_follows ? recent_->key() : std::string_view(end_), rows);
}

template <typename Base>
StatusOr<size_t> MergedCursor<Base>::TakeRecentRows(std::span<RowView> rows) {
  rows[0] = row_;
  RETURN_IF_ERROR(Advance());
  const bool base_follows = base_->valid() && InRange(base_->key());
  const std::string_view limit = base_follows ? base_->key() : std::string_view(end_);
  ASSIGN_OR_RETURN(const size_t following, recent_->TakeRows(limit, rows.subspan(1)));
  return 1 + following;
}

// Reverses the scan direction. Afterwards each underlying cursor is on the current key, or past it
// in the new direction.
template <typename Base>
Status MergedCursor<Base>::ReverseDirection(bool forward) {
  std::string key(row_.key);
  if (!forward) key += '\0';  // A backward seek from the next possible key finds the key itself.
  RETURN_IF_ERROR(Position(forward, key));
  if (!forward) key.pop_back();
  bool in_recent = RecentValid() && recent_->key() == key;
  bool in_base = base_->valid() && base_->key() == key;
  if (!in_recent && !in_base)
    return Corrupt("row {} disappeared while a cursor was positioned on it", ToHex(key));
  source_ = in_recent && in_base ? Source::kBoth : in_recent ? Source::kRecent : Source::kBase;
  return OkStatus();
}

template <typename Base>
Status MergedCursor<Base>::Advance() {
  if (source_ != Source::kBase) {
    RETURN_IF_ERROR(forward_ ? recent_->Next() : recent_->Prev());
  }
  if (source_ != Source::kRecent) {
    RETURN_IF_ERROR(forward_ ? base_->Next() : base_->Prev());
  }
  return OkStatus();
}

template <typename Base>
bool MergedCursor<Base>::SelectRow() {
  valid_ = false;
  const bool in_recent = RecentValid() && InRange(recent_->key());
  const bool in_base = base_->valid() && InRange(base_->key());
  if (!in_recent && !in_base) return true;
  int order = !in_base ? -1 : !in_recent ? 1 : recent_->key().compare(base_->key());
  if (!forward_ && in_recent && in_base) order = -order;
  if (order > 0) {
    source_ = Source::kBase;
    row_ = {base_->key(), base_->version().value, base_->version().lsn};
    valid_ = !base_->version().tombstone;
  } else {
    source_ = order == 0 ? Source::kBoth : Source::kRecent;
    row_ = {recent_->key(), recent_->version().value, recent_->version().lsn};
    valid_ = !recent_->version().tombstone;
  }
  return valid_;
}

template <typename Base>
Status MergedCursor<Base>::FindLiveRow() {
  for (size_t deleted = 1; !SelectRow(); ++deleted) {
    // The base store stops on a deleted row only after it has passed many.
    const bool long_run = deleted >= kDeletedRowsBeforeJump || source_ == Source::kBase;
    // A view at kMaxLsn is not a snapshot: its rows change while it is read.
    if (long_run && std::is_same_v<Base, BaseCursor> && view_.lsn_ != kMaxLsn)
      return CrossDeletedRun();
    RETURN_IF_ERROR(Advance());
  }
  return OkStatus();
}

template <typename Base>
Status MergedCursor<Base>::CrossDeletedRun() {
  const ReadState& state = *view_.state_;
  DeletedRun run(state.envs->deleted_ranges,
                 {forward_, view_.lsn_, recent_.get(), state.covered_from}, row_.key);
  do {
    const size_t steps = source_ == Source::kBase ? BaseCursor::kRowsPerStop : 1;
    ASSIGN_OR_RETURN(const bool jumps, run.Extend(row_.key, steps));
    RETURN_IF_ERROR(jumps ? Position(forward_, run.frontier()) : Advance());
  } while (!SelectRow());
  if (!state.envs->faulted()) run.Finish();
  return OkStatus();
}

}  // namespace sixfold::storage
