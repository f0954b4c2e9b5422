#include "storage/copy/history/past_view.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage {

StatusOr<PastView::Group> PastView::Check(const StatusOr<BaseView::Place>& place, Lsn lsn) {
  RETURN_IF_ERROR(place.status());
  CHECK(place->group != nullptr);
  BaseView::GroupView& view = *place->group;
  const GroupRange& range = view_.map().group(place->index);
  const Group group{&view, view.txn->get(), view.group.tables, range.begin, range.end};
  if (lsn.value() >= view.state.applied) return group;
  ASSIGN_OR_RETURN(const Lsn floor, ReadWindowFloor(group.txn, group.tables, view.state));
  if (lsn >= floor || SIM_BROKEN(kWindowLossHidden)) return group;
  return MakeStatus(StatusCode::kOutOfRange,
                    "cannot read at LSN {}: the backtrack window of this copy begins at LSN {}",
                    lsn, floor);
}

StatusOr<PastView::Group> PastView::Enter(std::string_view key, Lsn lsn) {
  return Check(view_.Enter(key), lsn);
}

Status PastView::CheckHeld(std::string_view begin, std::string_view end) const {
  if (view_.whole()) return OkStatus();
  const KeySpan keys{std::string(begin), std::string(end)};
  return view_.Holds(keys) ? OkStatus() : NotHeld(keys, lsn());
}

std::optional<std::string> PastView::SkipUnchangedGroups(std::string_view key, Lsn since) const {
  const Manifest& manifest = *view_.manifest_;
  if (manifest.clean_through < view_.covered_from_) return std::string(key);
  for (size_t i = manifest.map.IndexOf(key); i < manifest.map.size(); ++i) {
    if (manifest.groups[i].written > since)
      return std::string(std::max<std::string_view>(key, manifest.map.group(i).begin));
  }
  return std::nullopt;
}

StatusOr<Lsn> PastView::ReadableFrom() {
  if (SIM_BROKEN(kWindowLossHidden)) return Lsn();
  ASSIGN_OR_RETURN(const Group group, Enter(kWindowFloorKey, kMaxLsn));
  return ReadWindowFloor(group.txn, group.tables, group.view->state);
}

StatusOr<uint64_t> PastView::Bytes() {
  if (const auto recorded = view_.reader_->SumIfLarge(&GroupEntry::history_bytes)) return *recorded;
  uint64_t bytes = 0;
  std::string begin;
  do {
    ASSIGN_OR_RETURN(const Group group, Enter(begin, kMaxLsn));
    ASSIGN_OR_RETURN(const size_t more, GroupHistoryBytes(group.txn, group.tables));
    bytes += more;
    begin = group.end;
    view_.Release();
  } while (!begin.empty());
  return bytes;
}

StatusOr<bool> PastView::Get(std::string_view key, StoredVersion* version) {
  ASSIGN_OR_RETURN(const Group group, Enter(key, lsn()));
  ASSIGN_OR_RETURN(const bool found, view_.Get(key, version));
  if (found) return true;
  ASSIGN_OR_RETURN(const auto retained,
                   RetainedTombstones(group.txn, group.tables).At(StoredKeyOf(key), lsn()));
  return ResolveDeleted(group, key, retained, version);
}

/// The tombstones of a key are ordered by LSN. Only the first one above the view's LSN can end an
/// incarnation that existed then.
StatusOr<bool> PastView::ResolveDeleted(const Group& group, std::string_view key,
                                        const std::vector<RetainedTombstone>& retained,
                                        StoredVersion* version) {
  for (const auto& [user_key, tombstone] : retained) {
    if (user_key != key || tombstone.lsn <= lsn()) continue;
    return view_.FromHistory(*group.view, key, tombstone.previous, version);
  }
  return false;
}

Status PastCursor::Seek(bool forward, std::string_view target) {
  forward_ = forward;
  target_ = target;
  rows_.clear();
  if (BaseView& base = view_.view_; !base.whole())
    RETURN_IF_ERROR(base.RequireHeld(KeySpan{std::string(begin_), std::string(end_)}));
  RETURN_IF_ERROR(EnterGroup(target_));
  return Settle();
}

Status PastCursor::EnterGroup(const std::string& target) {
  keys_.reset();
  ASSIGN_OR_RETURN(group_, forward_ ? view_.Enter(target, view_.lsn()) : view_.EnterBefore(target));
  RETURN_IF_ERROR(view_.CheckHeld(begin_, end_));
  keys_.emplace(group_.txn, group_.tables);
  std::string stored = StoredKeyOf(target);
  // The bucket of a long target may also hold keys before the target.
  if (!forward_ && IsLongKey(target)) stored += '\0';
  group_edge_ = forward_ ? group_.end : group_.begin;
  return forward_ ? keys_->SeekForward(stored) : keys_->SeekBackward(stored);
}

bool PastCursor::IsPastBounds(std::string_view stored) const {
  if (forward_) return !end_.empty() && stored >= end_;
  return stored < begin_.substr(0, kMaxPlainKeyBytes);
}

Status PastCursor::Advance() {
  rows_.pop_back();
  if (!rows_.empty()) return OkStatus();
  RETURN_IF_ERROR(keys_->Advance());
  return Settle();
}

Status PastCursor::Settle() {
  while (true) {
    // For some time after a split, a group still contains the rows that moved to the new group.
    while (keys_->valid() && (!forward_ || group_edge_.empty() || keys_->key() < group_edge_)) {
      if (IsPastBounds(keys_->key())) return OkStatus();
      RETURN_IF_ERROR(LoadRows());
      if (valid()) return OkStatus();
      RETURN_IF_ERROR(keys_->Advance());
    }
    if (group_edge_.empty() || IsPastBounds(group_edge_)) return OkStatus();
    RETURN_IF_ERROR(EnterGroup(std::string(group_edge_)));
  }
}

Status PastCursor::LoadRows() {
  if (StoredVersion version;
      keys_->runs() != nullptr && keys_->runs()->Find(view_.lsn(), &version)) {
    SIM_MARK("a past view reads a sorted run");
    if (!version.tombstone) rows_.push_back({std::string(keys_->key()), version});
    return OkStatus();
  }
  RETURN_IF_ERROR(
      keys_->VisitRowValues([this](std::string_view key, std::string_view bytes) -> Status {
        if (IsLocalKey(key)) return OkStatus();
        StoredVersion version;
        ASSIGN_OR_RETURN(const bool existed, view_.Resolve(group_, key, bytes, &version));
        if (existed) rows_.push_back({std::string(key), version});
        return OkStatus();
      }));
  if (keys_->has_retained_tombstones()) RETURN_IF_ERROR(LoadDeletedRows());
  if (!IsBucketKey(keys_->key())) return OkStatus();
  std::erase_if(rows_, [this](const Row& row) {
    return forward_ ? row.key < target_ : !target_.empty() && row.key >= target_;
  });
  std::ranges::sort(rows_, {}, &Row::key);
  if (forward_) std::ranges::reverse(rows_);
  return OkStatus();
}

Status PastCursor::LoadDeletedRows() {
  ASSIGN_OR_RETURN(const auto retained,
                   RetainedTombstones(group_.txn, group_.tables).At(keys_->key(), view_.lsn()));
  for (size_t i = 0; i < retained.size(); ++i) {
    const std::string& key = retained[i].user_key;
    if (i > 0 && key == retained[i - 1].user_key) continue;
    if (std::ranges::contains(rows_, key, &Row::key)) continue;
    StoredVersion version;
    ASSIGN_OR_RETURN(const bool existed, view_.ResolveDeleted(group_, key, retained, &version));
    if (!existed) continue;
    SIM_MARK("a past view reads a deleted row");
    rows_.push_back({key, version});
  }
  return OkStatus();
}

}  // namespace sixfold::storage
