#include "storage/copy/base_reader.h"

#include <fcntl.h>
#include <lmdb.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/group/history_lookup.h"
#include "storage/copy/row_run.h"
#include "storage/copy/runs/run_sample.h"
#include "storage/lmdb/lmdb_tree.h"
#include "storage/lmdb/lmdb_val.h"

namespace sixfold::storage {
namespace {

bool IsOpenDirectory(const std::string& path, const UniqueFd& open) {
  struct stat named, opened;
  return ::stat(path.c_str(), &named) == 0 && ::fstat(open.get(), &opened) == 0 &&
         named.st_dev == opened.st_dev && named.st_ino == opened.st_ino;
}

KeySpan SpanOfKey(std::string_view key) { return {std::string(key), std::string(key) + '\0'}; }

}  // namespace

StatusOr<std::shared_ptr<BaseReader>> BaseReader::Open(const std::string& directory,
                                                       size_t open_groups_max) {
  std::shared_ptr<BaseReader> reader(new BaseReader(directory, open_groups_max));
  reader->identity_.Reset(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!reader->identity_.valid()) return ErrnoStatus(errno, "open " + directory);
  ASSIGN_OR_RETURN(Manifest manifest, Manifest::Load(directory));
  MutexLock lock(reader->mutex_);
  reader->newest_ = reader->opened_ = std::make_shared<const Manifest>(std::move(manifest));
  return reader;
}

std::shared_ptr<const Manifest> BaseReader::newest() const {
  MutexLock lock(mutex_);
  return newest_;
}

/// The files of older releases have no sequence, and only their map changes.
StatusOr<std::shared_ptr<const Manifest>> BaseReader::Newer(const Manifest& known) {
  const auto is_newer = [&known](const Manifest& other) {
    return other.sequence > known.sequence || other.map.changes() > known.map.changes();
  };
  MutexLock lock(mutex_);
  if (is_newer(*newest_)) return newest_;
  ASSIGN_OR_RETURN(Manifest loaded, Manifest::Load(directory_));
  if (!IsOpenDirectory(directory_, identity_))
    return Unavailable("the base store in {} has been replaced", directory_);
  if (!is_newer(loaded)) return Unavailable("{}: the manifest is older than a group", directory_);
  if (loaded.layout == newest_->layout && loaded.map.changes() == newest_->map.changes())
    loaded.map = newest_->map;  // The processor's cache already holds this one.
  newest_ = std::make_shared<const Manifest>(std::move(loaded));
  return newest_;
}

std::optional<uint64_t> BaseReader::SumIfLarge(uint64_t GroupEntry::*figure) {
  if (cache_.Fits(map().size())) return std::nullopt;
  const auto known = newest();
  const auto manifest = Newer(*known).value_or(known);
  uint64_t sum = 0;
  for (const GroupEntry& group : manifest->groups) sum += group.*figure;
  return sum;
}

StatusOr<uint64_t> BaseReader::Bytes() {
  if (const auto recorded = SumIfLarge(&GroupEntry::bytes)) return *recorded;
  uint64_t bytes = 0;
  for (size_t i = 0; i < map().size(); ++i) {
    ASSIGN_OR_RETURN(const Group group, OpenGroup(i));
    ASSIGN_OR_RETURN(const auto txn, LmdbReadTxn::Begin(group.env));
    ASSIGN_OR_RETURN(const size_t more, GroupBytes(txn->get(), group.tables));
    bytes += more;
  }
  return bytes;
}

BaseView::BaseView(std::shared_ptr<BaseReader> reader, const SnapshotRegistry& snapshots)
    : reader_(std::move(reader)),
      snapshots_(snapshots),
      manifest_(reader_->newest()),
      groups_(map().size()) {}

BaseView::~BaseView() = default;

void BaseView::Renew(Lsn snapshot, Lsn covered_from) {
  retired_.clear();
  if (!reader_->cache_.Fits(groups_.size())) Release();
  snapshot_ = snapshot;
  covered_from_ = covered_from;
  ++renewals_;
}

void BaseView::Release() {
  const bool keeps = reader_->cache_.Fits(groups_.size());
  for (const size_t index : active_) {
    groups_[index]->End();
    if (!keeps) reader_->cache_.Return(std::move(groups_[index]));
  }
  active_.clear();
  retired_.clear();
  ++renewals_;
}

/// The manifest was loaded before the transaction began, so the transaction cannot have missed a
/// write that the manifest records.
Status BaseView::CheckIsCurrent(size_t index, const GroupState& state) const {
  if (state.applied >= covered_from_.value()) return OkStatus();
  if (manifest_->clean_through < covered_from_) [[unlikely]] {
    return Unavailable("the base store is at LSN {}, but the recent layer starts at LSN {}",
                       std::max(Lsn(state.applied), manifest_->clean_through), covered_from_);
  }
  const Lsn written = manifest_->groups[index].written;
  if (Lsn(state.applied) >= written) [[likely]]
    return OkStatus();
  return Unavailable("group {} is stale: it is at LSN {}, but was written up to LSN {}",
                     map().group(index).id, state.applied, written);
}

Status BaseView::Check(const GroupState& state) const {
  if (reads_window_) [[unlikely]]
    return OkStatus();
  bool readable = snapshot_.value() >= state.floor &&
                  (snapshot_.value() >= state.applied ||
                   (snapshot_ >= manifest_->floor && snapshots_.Holds(snapshot_)));
  if (readable) [[likely]]
    return OkStatus();
  return MakeStatus(StatusCode::kOutOfRange,
                    "snapshot too old: cannot read at LSN {}; the copy is checkpointed to LSN {} "
                    "and its floor is LSN {}",
                    snapshot_, state.applied, std::max(Lsn(state.floor), manifest_->floor));
}

StatusOr<BaseView::GroupView*> BaseView::Touch(size_t index) {
  if (groups_[index] == nullptr) {
    ASSIGN_OR_RETURN(groups_[index], reader_->cache_.Take(*manifest_, index));
  }
  GroupView& view = *groups_[index];
  if (view.renewal == renewals_) [[likely]]
    return &view;
  if (!std::exchange(view.active, true)) active_.push_back(index);
  RETURN_IF_ERROR(view.Renew());
  RETURN_IF_ERROR(CheckIsCurrent(index, view.state));
  RETURN_IF_ERROR(Check(view.state));
  if (view.state.map_changes > map().changes()) [[unlikely]]
    return nullptr;
  view.renewal = renewals_;
  return &view;
}

Status BaseView::FollowManifest(const Status& touched) {
  // A group that was merged or moved eventually falls behind, or its files are removed.
  const bool may_help = touched.ok() || absl::IsUnavailable(touched) || absl::IsNotFound(touched);
  if (!may_help) return touched;
  auto newer = reader_->Newer(*manifest_);
  if (!newer.ok()) return touched.ok() ? newer.status() : touched;
  const auto before = std::exchange(manifest_, *std::move(newer));
  if (before->layout == manifest_->layout && before->map.changes() == map().changes())
    return OkStatus();
  // Even a group that remains needs a new transaction, which sees the rows merged into it.
  for (const size_t index : active_) retired_.push_back(std::move(groups_[index]));
  active_.clear();
  groups_.clear();
  groups_.resize(map().size());
  return OkStatus();
}

StatusOr<BaseView::Place> BaseView::Enter(std::string_view key) {
  while (true) {
    const size_t index = map().IndexOf(key);
    const auto group = Touch(index);
    if (group.ok() && *group != nullptr) [[likely]]
      return Place{*group, index};
    RETURN_IF_ERROR(FollowManifest(group.status()));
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
    RETURN_IF_ERROR(FollowManifest(group.status()));
  }
}

bool BaseView::Holds(std::string_view key) const {
  return map().held().Contains(key, held_lsn()) || SIM_BROKEN(kMissingRangeIsEmpty);
}

bool BaseView::Holds(const KeySpan& span) const {
  return map().held().Covers(span, held_lsn()) || SIM_BROKEN(kMissingRangeIsEmpty);
}

Status BaseView::RequireHeld(std::string_view key) {
  return Holds(key) ? OkStatus() : RequireHeld(SpanOfKey(key));
}

Status BaseView::RequireHeld(const KeySpan& span) {
  while (!Holds(span)) {
    if (!FollowManifest(OkStatus()).ok()) return NotHeld(span, snapshot_);
  }
  return OkStatus();
}

StatusOr<bool> BaseView::Get(std::string_view key, StoredVersion* version) {
  ASSIGN_OR_RETURN(const Place place, Enter(key));
  // Entering the group may have revealed that the key has left this node.
  if (!whole() && !Holds(key)) [[unlikely]]
    return NotHeld(SpanOfKey(key), snapshot_);
  GroupView* const group = place.group;
  if (!group->runs.empty()) {
    ASSIGN_OR_RETURN(const bool in_run,
                     FindInRuns(group->run_table(), group->runs.runs, key, snapshot_, version));
    if (in_run) return !version->tombstone;
  }
  KeyBuffer stored;
  MDB_val name, value;
  if (IsLongKey(key)) [[unlikely]] {
    stored.SetStored(key);
    name = ValOf(stored.view());
  } else {
    name = ValOf(key);
  }
  leaves_.Prepare(group->txn->get(), "rows", key);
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

Status BaseView::SampleInsertedKeys(const GroupView& group, std::string_view begin,
                                    std::string_view end, SampleShare share, KeySample* sample) {
  KeySample in_runs;
  RETURN_IF_ERROR(SampleRuns(group.run_table(), group.runs.runs, begin, end, share, &in_runs));
  for (SampledKey& sampled : in_runs) {
    MDB_val key = ValOf(sampled.key), value;
    if (GuardedGet(group.txn->get(), group.group.tables.rows, &key, &value) == MDB_NOTFOUND)
      sample->push_back(std::move(sampled));
  }
  return OkStatus();
}

Status BaseView::Sample(std::string_view begin, std::string_view end, size_t keys,
                        KeySample* sample) {
  if (!whole()) RETURN_IF_ERROR(RequireHeld(KeySpan{std::string(begin), std::string(end)}));
  // Entering a group may replace the manifest.
  RETURN_IF_ERROR(Enter(begin).status());
  const std::shared_ptr<const Manifest> manifest = manifest_;
  const GroupMap& groups = manifest->map;
  const auto sample_group = [&](size_t index, SampleShare share) -> Status {
    const GroupRange& range = groups.group(index);
    const auto from = std::max<std::string_view>(begin, range.begin);
    if (from >= end) return OkStatus();
    ASSIGN_OR_RETURN(const Place place, Enter(from));
    MDB_txn* const txn = place.group->txn->get();
    RETURN_IF_ERROR(
        SampleInsertedKeys(*place.group, from, LowerEnd(end, range.end), share, sample));
    return SampleTreeRange(LmdbEnv::Of(txn), txn, "rows", from, LowerEnd(end, range.end), share,
                           sample);
  };
  const SampleShare all{.keys = keys, .has_begin = true, .has_end = true};
  return all.Divide(groups.IndexOf(begin), groups.IndexOf(end) + 1, /*seed=*/1, sample_group);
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
  return FindInHistory(group.history, user_key, checkpoint, snapshot_, version);
}

BaseCursor::~BaseCursor() {
  if (cursor_ != nullptr) mdb_cursor_close(cursor_);
}

Status BaseCursor::OpenIn(const BaseView::Place& place) {
  // Entering the group may have revealed that the keys have left this node.
  if (!view_.whole() && !view_.Holds(UsedKeys())) return NotHeld(UsedKeys(), view_.snapshot_);
  group_ = place.group;
  begin_ = view_.map().group(place.index).begin;
  end_ = view_.map().group(place.index).end;
  const bool same_group = cursor_ != nullptr && cursor_group_ == group_;
  if (same_group && renewal_ == view_.renewals_) return OkStatus();
  runs_ = RunCursor(group_->run_table(), group_->runs.runs);
  if (same_group) {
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

Status BaseCursor::Step(int operation, std::string_view from) {
  if (operation == MDB_SET_RANGE) view_.leaves_.Prepare(group_->txn->get(), "rows", from);
  MDB_val key = ValOf(from), value;
  const int code = GuardedCursorGet(cursor_, &key, &value, operation);
  has_entry_ = code == MDB_SUCCESS;
  if (!has_entry_) return code == MDB_NOTFOUND ? OkStatus() : LmdbStatus(code, "step rows");
  stored_ = ViewOf(key);
  payload_ = ViewOf(value);
  return OkStatus();
}

Status BaseCursor::Advance(bool forward) {
  if (on_run_) RETURN_IF_ERROR(runs_.Advance());
  if (!on_entry_) return OkStatus();
  RETURN_IF_ERROR(Step(forward ? MDB_NEXT : MDB_PREV));
  if (forward && has_entry_) ahead_.At(group_->txn->get(), "rows", stored_);
  return OkStatus();
}

bool BaseCursor::ChooseNearest(bool forward) {
  on_entry_ = has_entry_;
  on_run_ = runs_.valid();
  if (!on_entry_ && !on_run_) return false;
  if (on_entry_ && on_run_) {
    const int order = forward ? stored_.compare(runs_.key()) : runs_.key().compare(stored_);
    on_entry_ = order <= 0;
    on_run_ = order >= 0;
  }
  key_ = on_entry_ ? stored_ : runs_.key();
  // For some time after a split, a group still contains the rows that moved to the new group.
  return !forward || end_.empty() || key_ < end_;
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
  if (on_run_ && runs_.Find(view_.snapshot_, &version_)) return valid_ = !version_.tombstone;
  if (!on_entry_) return false;
  if (IsBucketKey(stored_)) [[unlikely]] {
    RETURN_IF_ERROR(LoadBucket());
    if (bucket_.empty()) return false;
    EmitBucket(forward ? 0 : bucket_.size() - 1);
    return true;
  }
  ASSIGN_OR_RETURN(bool is_visible, view_.Resolve(*group_, stored_, payload_, &version_));
  return valid_ = is_visible;
}

bool BaseCursor::StopInGap(size_t* passed) {
  if (!stops_in_gaps_ || ++*passed < kRowsPerStop || IsBucketKey(key_)) return false;
  version_ = {};
  version_.tombstone = true;
  valid_ = true;
  return true;
}

Status BaseCursor::Settle(bool forward) {
  valid_ = false;
  bucket_.clear();
  size_t passed = 0;
  while (true) {
    while (ChooseNearest(forward)) {
      ASSIGN_OR_RETURN(const bool emitted, Emit(forward));
      if (emitted || StopInGap(&passed)) return OkStatus();
      RETURN_IF_ERROR(Advance(forward));
    }
    const std::string edge = forward ? end_ : begin_;
    if (edge.empty()) return OkStatus();
    RETURN_IF_ERROR(forward ? EnterForward(edge) : EnterBackward(edge));
  }
}

Status BaseCursor::EnterForward(std::string_view target) {
  ASSIGN_OR_RETURN(const BaseView::Place place, view_.Enter(target));
  RETURN_IF_ERROR(OpenIn(place));
  KeyBuffer wanted;
  wanted.SetStored(target);
  RETURN_IF_ERROR(runs_.SeekForward(wanted.view()));
  return Step(target.empty() ? MDB_FIRST : MDB_SET_RANGE, wanted.view());
}

Status BaseCursor::EnterBackward(std::string_view target) {
  ASSIGN_OR_RETURN(const BaseView::Place place, view_.EnterBefore(target));
  CHECK(place.group != nullptr);
  RETURN_IF_ERROR(OpenIn(place));
  KeyBuffer wanted;
  wanted.SetStored(target);
  RETURN_IF_ERROR(runs_.SeekBackward(wanted.view()));
  if (target.empty()) return Step(MDB_LAST);
  RETURN_IF_ERROR(Step(MDB_SET_RANGE, wanted.view()));
  return IsOnBucketOf(target) ? OkStatus() : Step(has_entry_ ? MDB_PREV : MDB_LAST);
}

bool BaseCursor::IsOnBucketOf(std::string_view key) const {
  return IsLongKey(key) && has_entry_ && stored_ == StoredKeyOf(key);
}

Status BaseCursor::Seek(bool forward, std::string_view target) {
  valid_ = false;
  bucket_.clear();
  ahead_.Reset();
  if (!view_.whole()) RETURN_IF_ERROR(view_.RequireHeld(UsedKeys()));
  RETURN_IF_ERROR(forward ? EnterForward(target) : EnterBackward(target));
  if (!IsOnBucketOf(target)) return Settle(forward);
  ChooseNearest(forward);
  RETURN_IF_ERROR(LoadBucket());
  const auto below = static_cast<size_t>(
      std::ranges::lower_bound(bucket_, SuffixOf(target), {}, &VisibleEntry::suffix) -
      bucket_.begin());
  if (forward ? below < bucket_.size() : below > 0) {
    EmitBucket(forward ? below : below - 1);
    return OkStatus();
  }
  RETURN_IF_ERROR(Advance(forward));
  return Settle(forward);
}

Status BaseCursor::Next() {
  DCHECK(valid_);
  if (!bucket_.empty() && bucket_index_ + 1 < bucket_.size()) {
    EmitBucket(bucket_index_ + 1);
    return OkStatus();
  }
  RETURN_IF_ERROR(Advance(true));
  return Settle(true);
}

StatusOr<size_t> BaseCursor::TakeRows(std::string_view limit, std::span<RowView> rows) {
  DCHECK(valid_ && bucket_.empty());
  rows[0] = {key_, version_.value, version_.lsn};
  if (on_run_) RETURN_IF_ERROR(runs_.Advance());
  if (!on_entry_) {
    RETURN_IF_ERROR(Settle(true));
    return 1;
  }
  limit = LowerEnd(limit, end_);
  if (runs_.valid()) limit = LowerEnd(limit, runs_.key());
  ASSIGN_OR_RETURN(const RowRun run, ReadRowRun(cursor_, view_.snapshot_, limit, rows.subspan(1)));
  for (const RowView& row : rows.subspan(1, run.rows))
    ahead_.At(group_->txn->get(), "rows", row.key);
  stored_ = run.next_key;
  payload_ = run.next_value;
  if (run.has_next) ahead_.At(group_->txn->get(), "rows", stored_);
  has_entry_ = run.has_next;
  RETURN_IF_ERROR(Settle(true));
  return 1 + run.rows;
}

Status BaseCursor::Prev() {
  DCHECK(valid_);
  if (!bucket_.empty() && bucket_index_ > 0) {
    EmitBucket(bucket_index_ - 1);
    return OkStatus();
  }
  RETURN_IF_ERROR(Advance(false));
  return Settle(false);
}

}  // namespace sixfold::storage
