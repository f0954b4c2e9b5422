#include "storage/copy/base_reader.h"

#include <lmdb.h>

#include <algorithm>

#include "core/base/check.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {
namespace {

/// Returns true if two history keys have the same checkpoint LSN and stored key.
bool SameHistoryKey(std::string_view stored, std::string_view wanted) {
  return stored.size() == wanted.size() && WithoutVersion(stored) == WithoutVersion(wanted);
}

}  // namespace

StatusOr<std::shared_ptr<BaseReader>> BaseReader::Open(const std::string& directory) {
  auto reader = std::make_shared<BaseReader>();
  reader->directory_ = directory;
  ASSIGN_OR_RETURN(reader->map_, GroupMap::Load(directory));
  MutexLock lock(reader->mutex_);
  reader->groups_.resize(reader->map_.size());
  return reader;
}

bool BaseReader::faulted() const {
  MutexLock lock(mutex_);
  return std::any_of(groups_.begin(), groups_.end(), [](const Group& group) {
    return group.env != nullptr && group.env->faulted();
  });
}

StatusOr<BaseReader::Group> BaseReader::OpenGroup(size_t index) {
  MutexLock lock(mutex_);
  CHECK_LT(index, groups_.size());
  Group& group = groups_[index];
  if (group.env == nullptr) {
    LmdbOptions options;
    ASSIGN_OR_RETURN(auto env,
                     LmdbEnv::Open(GroupDirectory(directory_, map_.group(index).id), options));
    ASSIGN_OR_RETURN(group.tables, GroupTables::Open(*env));
    group.env = std::move(env);
  }
  return group;
}

StatusOr<std::shared_ptr<BaseReader>> BaseReader::Newer(uint64_t changes) {
  MutexLock lock(mutex_);
  if (newer_ == nullptr || newer_->map().changes() < changes) {
    ASSIGN_OR_RETURN(auto reader, Open(directory_));
    if (reader->map().changes() < changes)
      return Unavailable(
          "{}: the group map on disk is at change {}, but its groups are already at change {}",
          directory_, reader->map().changes(), changes);
    newer_ = std::move(reader);
  }
  return newer_;
}

BaseView::BaseView(std::shared_ptr<BaseReader> reader, const SnapshotRegistry* snapshots)
    : reader_(std::move(reader)), snapshots_(snapshots) {
  for (size_t i = 0; i < map().size(); ++i) {
    groups_.push_back(std::make_unique<GroupView>());
    groups_.back()->id = map().group(i).id;
  }
}

BaseView::~BaseView() = default;

void BaseView::GroupView::Close() {
  if (history != nullptr) mdb_cursor_close(std::exchange(history, nullptr));
  txn.reset();
  group.env.reset();
}

void BaseView::Renew(Lsn snapshot, Lsn covered_from) {
  for (const auto& group : merged_groups_) group->Close();
  snapshot_ = snapshot;
  covered_from_ = covered_from;
  ++renewals_;
}

void BaseView::Release() {
  for (const auto& group : groups_) {
    if (group->txn != nullptr) group->txn->Release();
    group->renewal = 0;
  }
  for (const auto& group : merged_groups_) group->Close();
}

Status BaseView::Check(const GroupState& state) const {
  if (state.applied < covered_from_.value()) [[unlikely]] {
    return Unavailable("the base store is at LSN {}, but the recent layer starts at LSN {}",
                       state.applied, covered_from_);
  }
  if (reads_window_) [[unlikely]]
    return OkStatus();
  bool readable = snapshot_.value() >= state.floor &&
                  (snapshot_.value() >= state.applied || snapshots_->Holds(snapshot_));
  if (readable) [[likely]]
    return OkStatus();
  return MakeStatus(StatusCode::kOutOfRange,
                    "snapshot too old: cannot read at LSN {}; the copy is checkpointed to LSN {} "
                    "and its floor is LSN {}",
                    snapshot_, state.applied, state.floor);
}

StatusOr<BaseView::GroupView*> BaseView::Touch(size_t index) {
  GroupView& view = *groups_[index];
  if (view.renewal == renewals_) [[likely]]
    return &view;
  if (view.txn == nullptr) {
    ASSIGN_OR_RETURN(view.group, reader_->OpenGroup(index));
    ASSIGN_OR_RETURN(view.txn, LmdbReadTxn::Begin(view.group.env));
  } else {
    RETURN_IF_ERROR(view.txn->Renew().status());
  }
  if (view.state_of_txn != view.txn->id()) {
    ASSIGN_OR_RETURN(view.state, ReadGroupState(view.txn->get(), view.group.tables));
    view.state_of_txn = view.txn->id();
  }
  RETURN_IF_ERROR(Check(view.state));
  if (view.state.map_changes > map().changes()) [[unlikely]]
    return nullptr;
  view.renewal = renewals_;
  return &view;
}

Status BaseView::FollowMap(size_t index, const Status& touched) {
  // A group that was merged into another eventually falls behind, or its files are removed.
  const bool may_be_merged = absl::IsUnavailable(touched) || absl::IsNotFound(touched);
  if (!touched.ok() && !may_be_merged) return touched;
  const uint64_t changes = touched.ok() ? groups_[index]->state.map_changes : map().changes() + 1;
  auto found = reader_->Newer(changes);
  if (!found.ok()) return touched.ok() ? found.status() : touched;
  const std::shared_ptr<BaseReader> newer = std::move(*found);
  std::vector<std::unique_ptr<GroupView>> groups;
  for (size_t i = 0; i < newer->map().size(); ++i) {
    const GroupId id = newer->map().group(i).id;
    const size_t known = map().IndexOfGroup(id);
    groups.push_back(known < map().size() ? std::move(groups_[known])
                                          : std::make_unique<GroupView>());
    groups.back()->id = id;
  }
  for (auto& group : groups_) {
    if (group != nullptr) merged_groups_.push_back(std::move(group));
  }
  groups_ = std::move(groups);
  reader_ = newer;
  return OkStatus();
}

StatusOr<BaseView::Place> BaseView::Enter(std::string_view key) {
  while (true) {
    const size_t index = map().IndexOf(key);
    const auto group = Touch(index);
    if (group.ok() && *group != nullptr) [[likely]]
      return Place{*group, index};
    RETURN_IF_ERROR(FollowMap(index, group.status()));
  }
}

StatusOr<BaseView::Place> BaseView::EnterBefore(std::string_view key) {
  while (true) {
    size_t index = key.empty() ? map().size() - 1 : map().IndexOf(key);
    if (!key.empty() && map().group(index).begin == key) {
      if (index == 0) return Place{nullptr, 0};
      --index;
    }
    const auto group = Touch(index);
    if (group.ok() && *group != nullptr) return Place{*group, index};
    RETURN_IF_ERROR(FollowMap(index, group.status()));
  }
}

StatusOr<bool> BaseView::Get(std::string_view key, StoredVersion* version) {
  ASSIGN_OR_RETURN(const Place place, Enter(key));
  GroupView* const group = place.group;
  KeyBuffer stored;
  MDB_val name, value;
  if (IsLongKey(key)) [[unlikely]] {
    stored.SetStored(key);
    name = ValOf(stored.view());
  } else {
    name = ValOf(key);
  }
  int code = GuardedGet(group->txn->get(), group->group.tables.rows, &name, &value);
  if (code == MDB_NOTFOUND) return false;
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read row");
  if (!IsLongKey(key)) [[likely]]
    return Resolve(*group, key, ViewOf(value), version);
  std::vector<BucketEntry> entries;
  if (!ParseBucket(ViewOf(value), &entries)) return Corrupt("row bucket is corrupt");
  for (const BucketEntry& entry : entries) {
    if (entry.suffix == SuffixOf(key)) return Resolve(*group, key, entry.payload, version);
  }
  return false;
}

StatusOr<bool> BaseView::Resolve(GroupView& group, std::string_view user_key,
                                 std::string_view bytes, StoredVersion* version) {
  ASSIGN_OR_RETURN(*version, DecodeRowValue(user_key, bytes));
  if (version->lsn <= snapshot_) [[likely]]
    return !version->tombstone;
  return FromHistory(group, user_key, version->previous, version);
}

StatusOr<bool> BaseView::FromHistory(GroupView& group, std::string_view user_key, Lsn checkpoint,
                                     StoredVersion* version) {
  if (checkpoint != Lsn(0)) {
    if (group.history == nullptr) {
      int code = GuardedCursorOpen(group.txn->get(), group.group.tables.history, &group.history);
      if (code != MDB_SUCCESS) return LmdbStatus(code, "open history");
    } else if (group.history_renewal != renewals_) {
      int code = GuardedCursorRenew(group.txn->get(), group.history);
      if (code != MDB_SUCCESS) return LmdbStatus(code, "renew history");
    }
    group.history_renewal = renewals_;
  }
  while (checkpoint != Lsn(0)) {
    Lsn older;
    ASSIGN_OR_RETURN(bool found,
                     IsLongKey(user_key)
                         ? HistoryBucketStep(group, user_key, checkpoint, &older, version)
                         : HistoryStep(group, user_key, checkpoint, &older, version));
    if (found) return !version->tombstone;
    if (older >= checkpoint)
      return Corrupt("history of row {} is corrupt: it does not lead to an older checkpoint",
                     ToHex(user_key));
    checkpoint = older;
  }
  return false;
}

StatusOr<bool> BaseView::HistoryStep(GroupView& group, std::string_view user_key, Lsn checkpoint,
                                     Lsn* older, StoredVersion* version) {
  KeyBuffer wanted;
  wanted.Append64(checkpoint.value());
  wanted.AppendStored(user_key);
  wanted.AppendVersion(snapshot_);
  MDB_val key = ValOf(wanted.view()), value;
  int code = GuardedCursorGet(group.history, &key, &value, MDB_SET_RANGE);
  if (code == MDB_SUCCESS && SameHistoryKey(ViewOf(key), wanted.view())) {
    ASSIGN_OR_RETURN(*version, DecodeRowValue(user_key, ViewOf(value)));
    return true;
  }
  // All versions from this checkpoint are newer than the snapshot. The oldest of them names the
  // next checkpoint to search.
  if (code == MDB_SUCCESS || code == MDB_NOTFOUND) {
    code = GuardedCursorGet(group.history, &key, &value, code == MDB_SUCCESS ? MDB_PREV : MDB_LAST);
  }
  if (code == MDB_NOTFOUND ||
      (code == MDB_SUCCESS && !SameHistoryKey(ViewOf(key), wanted.view()))) {
    return Corrupt("history of row {} from the checkpoint at LSN {} is missing", ToHex(user_key),
                   checkpoint);
  }
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read history");
  ASSIGN_OR_RETURN(StoredVersion oldest, DecodeRowValue(user_key, ViewOf(value)));
  *older = oldest.previous;
  return false;
}

StatusOr<bool> BaseView::HistoryBucketStep(GroupView& group, std::string_view user_key,
                                           Lsn checkpoint, Lsn* older, StoredVersion* version) {
  KeyBuffer wanted;
  wanted.Append64(checkpoint.value());
  wanted.AppendStored(user_key);
  wanted.AppendVersion(kMaxLsn);
  MDB_val key = ValOf(wanted.view()), value;
  int code = GuardedCursorGet(group.history, &key, &value, MDB_SET_KEY);
  if (code == MDB_NOTFOUND) {
    return Corrupt("history of row {} from the checkpoint at LSN {} is missing", ToHex(user_key),
                   checkpoint);
  }
  if (code != MDB_SUCCESS) return LmdbStatus(code, "read history");
  if (!ParseBucket(ViewOf(value), &bucket_)) return Corrupt("history bucket is corrupt");
  bool any = false;
  for (const BucketEntry& entry : bucket_) {  // The versions of a suffix are ordered newest first.
    if (entry.suffix != SuffixOf(user_key)) continue;
    ASSIGN_OR_RETURN(*version, DecodeRowValue(user_key, entry.payload));
    if (version->lsn <= snapshot_) return true;
    *older = version->previous;
    any = true;
  }
  if (!any)
    return Corrupt("history of row {} from the checkpoint at LSN {} is missing", ToHex(user_key),
                   checkpoint);
  return false;
}

BaseCursor::~BaseCursor() {
  if (cursor_ != nullptr) mdb_cursor_close(cursor_);
}

Status BaseCursor::OpenIn(const BaseView::Place& place) {
  group_ = place.group;
  begin_ = view_.map().group(place.index).begin;
  end_ = view_.map().group(place.index).end;
  if (cursor_ != nullptr && cursor_group_ == group_) {
    if (renewal_ == view_.renewals_) return OkStatus();
    if (int code = GuardedCursorRenew(group_->txn->get(), cursor_)) {
      return LmdbStatus(code, "renew rows");
    }
    renewal_ = view_.renewals_;
    return OkStatus();
  }
  if (cursor_ != nullptr) mdb_cursor_close(std::exchange(cursor_, nullptr));
  if (int code = GuardedCursorOpen(group_->txn->get(), group_->group.tables.rows, &cursor_)) {
    return LmdbStatus(code, "open rows");
  }
  cursor_group_ = group_;
  renewal_ = view_.renewals_;
  return OkStatus();
}

StatusOr<bool> BaseCursor::Step(int operation, std::string_view from) {
  MDB_val key = ValOf(from), value;
  int code = GuardedCursorGet(cursor_, &key, &value, operation);
  if (code == MDB_NOTFOUND) return false;
  if (code != MDB_SUCCESS) return LmdbStatus(code, "step rows");
  stored_ = ViewOf(key);
  payload_ = ViewOf(value);
  return true;
}

StatusOr<bool> BaseCursor::StepAhead() {
  ASSIGN_OR_RETURN(const bool found, Step(MDB_NEXT, {}));
  if (found) ahead_.At(group_->txn->get(), "rows", stored_);
  return found;
}

/// Moves to the last entry before a stored key.
StatusOr<bool> BaseCursor::StepBefore(std::string_view stored) {
  ASSIGN_OR_RETURN(const bool found, Step(MDB_SET_RANGE, stored));
  return Step(found ? MDB_PREV : MDB_LAST, {});
}

Status BaseCursor::LoadBucket() {
  bucket_.clear();
  if (!ParseBucket(payload_, &parsed_)) return Corrupt("row bucket is corrupt");
  for (const BucketEntry& entry : parsed_) {
    long_key_.assign(stored_.substr(0, kMaxPlainKeyBytes)).append(entry.suffix);
    VisibleEntry visible{entry.suffix, {}};
    ASSIGN_OR_RETURN(bool is_visible,
                     view_.Resolve(*group_, long_key_, entry.payload, &visible.version));
    if (is_visible) bucket_.push_back(visible);
  }
  return OkStatus();
}

void BaseCursor::EmitBucket(size_t index) {
  bucket_index_ = index;
  long_key_.assign(stored_.substr(0, kMaxPlainKeyBytes)).append(bucket_[index].suffix);
  key_ = long_key_;
  version_ = bucket_[index].version;
  valid_ = true;
}

StatusOr<bool> BaseCursor::Emit(bool forward) {
  if (IsBucketKey(stored_)) [[unlikely]] {
    RETURN_IF_ERROR(LoadBucket());
    if (bucket_.empty()) return false;
    EmitBucket(forward ? 0 : bucket_.size() - 1);
    return true;
  }
  ASSIGN_OR_RETURN(bool is_visible, view_.Resolve(*group_, stored_, payload_, &version_));
  if (!is_visible) return false;
  key_ = stored_;
  valid_ = true;
  return true;
}

Status BaseCursor::SettleForward(bool found) {
  valid_ = false;
  bucket_.clear();
  while (true) {
    // For some time after a split, a group still contains the rows that moved to the new group.
    while (found && (end_.empty() || stored_ < end_)) {
      ASSIGN_OR_RETURN(bool emitted, Emit(true));
      if (emitted) return OkStatus();
      ASSIGN_OR_RETURN(found, StepAhead());
    }
    if (end_.empty()) return OkStatus();
    const std::string next = end_;
    ASSIGN_OR_RETURN(const BaseView::Place place, view_.Enter(next));
    RETURN_IF_ERROR(OpenIn(place));
    ASSIGN_OR_RETURN(found, Step(MDB_SET_RANGE, next));
  }
}

Status BaseCursor::SettleBackward(bool found) {
  valid_ = false;
  bucket_.clear();
  while (true) {
    while (found) {
      ASSIGN_OR_RETURN(bool emitted, Emit(false));
      if (emitted) return OkStatus();
      ASSIGN_OR_RETURN(found, Step(MDB_PREV, {}));
    }
    if (begin_.empty()) return OkStatus();
    const std::string before = begin_;
    ASSIGN_OR_RETURN(const BaseView::Place place, view_.EnterBefore(before));
    RETURN_IF_ERROR(OpenIn(place));
    ASSIGN_OR_RETURN(found, StepBefore(before));
  }
}

Status BaseCursor::SeekForward(std::string_view target) {
  valid_ = false;
  bucket_.clear();
  ahead_.Reset();
  ASSIGN_OR_RETURN(const BaseView::Place place, view_.Enter(target));
  RETURN_IF_ERROR(OpenIn(place));
  KeyBuffer wanted;
  wanted.SetStored(target);
  ASSIGN_OR_RETURN(bool found, Step(target.empty() ? MDB_FIRST : MDB_SET_RANGE, wanted.view()));
  if (found && IsLongKey(target) && stored_ == wanted.view()) {
    RETURN_IF_ERROR(LoadBucket());
    for (size_t i = 0; i < bucket_.size(); ++i) {
      if (bucket_[i].suffix < SuffixOf(target)) continue;
      EmitBucket(i);
      return OkStatus();
    }
    ASSIGN_OR_RETURN(found, Step(MDB_NEXT, {}));
  }
  return SettleForward(found);
}

Status BaseCursor::SeekBackward(std::string_view target) {
  valid_ = false;
  bucket_.clear();
  ASSIGN_OR_RETURN(const BaseView::Place place, view_.EnterBefore(target));
  if (place.group == nullptr) return OkStatus();
  RETURN_IF_ERROR(OpenIn(place));
  if (target.empty()) {
    ASSIGN_OR_RETURN(bool found, Step(MDB_LAST, {}));
    return SettleBackward(found);
  }
  KeyBuffer wanted;
  wanted.SetStored(target);
  ASSIGN_OR_RETURN(bool found, Step(MDB_SET_RANGE, wanted.view()));
  if (found && IsLongKey(target) && stored_ == wanted.view()) {
    RETURN_IF_ERROR(LoadBucket());
    for (size_t i = bucket_.size(); i-- > 0;) {
      if (bucket_[i].suffix >= SuffixOf(target)) continue;
      EmitBucket(i);
      return OkStatus();
    }
  }
  ASSIGN_OR_RETURN(found, Step(found ? MDB_PREV : MDB_LAST, {}));
  return SettleBackward(found);
}

Status BaseCursor::Next() {
  DCHECK(valid_);
  if (!bucket_.empty() && bucket_index_ + 1 < bucket_.size()) {
    EmitBucket(bucket_index_ + 1);
    return OkStatus();
  }
  ASSIGN_OR_RETURN(bool found, StepAhead());
  return SettleForward(found);
}

Status BaseCursor::Prev() {
  DCHECK(valid_);
  if (!bucket_.empty() && bucket_index_ > 0) {
    EmitBucket(bucket_index_ - 1);
    return OkStatus();
  }
  ASSIGN_OR_RETURN(bool found, Step(MDB_PREV, {}));
  return SettleBackward(found);
}

}  // namespace sixfold::storage
