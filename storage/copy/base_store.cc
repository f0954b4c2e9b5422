#include "storage/copy/base_store.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/base_files.h"
#include "storage/copy/group/group_checkpoint.h"
#include "storage/copy/group/logged_window_floor.h"
#include "storage/copy/manifest/held_checkpoint_batch.h"
#include "storage/copy/manifest/staged_base.h"
#include "storage/log/system_keys.h"
#include "storage/recent/recent_layer.h"

namespace sixfold::storage {
namespace {

constexpr size_t kTrimmedGroupsMax = 64;  // The groups that one checkpoint opens only to trim them.

void RunInParallel(BackgroundWorker* worker, size_t count,
                   const std::function<void(size_t)>& part) {
  if (worker != nullptr) return worker->RunParts(count, part);
  for (size_t i = 0; i < count; ++i) part(i);
}

/// Returns the indexes of some groups that have something to trim at `floor`, oldest first.
std::vector<size_t> GroupsToTrim(const Manifest& manifest, Lsn floor) {
  std::vector<size_t> indexes;
  for (size_t i = 0; i < manifest.groups.size(); ++i) {
    if (manifest.groups[i].untrimmed <= floor) indexes.push_back(i);
  }
  std::ranges::stable_sort(indexes, {}, [&](size_t i) { return manifest.groups[i].untrimmed; });
  indexes.resize(std::min(indexes.size(), kTrimmedGroupsMax));
  return indexes;
}

/// Returns the task of the group that a split or move is filling from the group with this range.
GroupTask TaskOfTarget(const GroupSplit& copy, const GroupRange& source) {
  return {.begin = copy.begin(), .end = copy.copied_end(), .dropped_end = source.end};
}

}  // namespace

CheckpointFloors PrepareCheckpoint(RecentLayer& recent, Lsn to, uint64_t now_ns,
                                   uint64_t oldest_ns) {
  ProgressPage& page = recent.progress().page();
  if (page.checkpoint_target.load() < to.value()) page.checkpoint_target.store(to.value());
  std::atomic_thread_fence(std::memory_order_seq_cst);
  CheckpointFloors floors;
  for (const SnapshotTable::LiveSnapshot& live : recent.snapshots().Collect()) {
    bool too_old = oldest_ns != 0 && now_ns > live.since_ns && now_ns - live.since_ns > oldest_ns;
    if (!too_old) floors.snapshots.push_back(live.lsn);
  }
  return floors;
}

BaseStore::BaseStore(BaseOptions options, std::shared_ptr<GroupTable> groups)
    : options_(std::move(options)),
      groups_(std::move(groups)),
      map_(groups_->map()),
      mover_(options_, *groups_, obsolete_) {}

StatusOr<std::unique_ptr<BaseStore>> BaseStore::Open(const BaseOptions& options) {
  ASSIGN_OR_RETURN(auto groups, OpenBaseFiles(options));
  std::unique_ptr<BaseStore> store(new BaseStore(options, std::move(groups)));
  RETURN_IF_ERROR(store->obsolete_.Find(options, store->manifest()));
  return store;
}

Status BaseStore::Wipe(const std::string& directory) { return RemoveDirectoryTree(directory); }

std::string BaseStore::ImportDirectory(const std::string& directory) {
  return StagedBase::StagingDirectory(directory);
}

Status BaseStore::PrepareChange() {
  CHECK(!has_new_map(), "InstallMap() must be called first");
  return groups_->Settle();
}

Status BaseStore::ChangeGroup(size_t index, const std::function<Status(BaseGroup&)>& change) {
  ASSIGN_OR_RETURN(const auto group, groups_->Write(index));
  Status status = change(*group);
  status.Update(groups_->Refresh(*group));
  return status;
}

/// Adds to the changed groups those with obsolete history, and those of the split in progress,
/// which must stay at the same LSN.
StatusOr<BaseStore::GroupTasks> BaseStore::PlanGroupTasks(CheckpointBatch& batch, Lsn to,
                                                          const CheckpointFloors& floors) {
  ASSIGN_OR_RETURN(GroupTasks tasks, PlanCheckpoint(map_, batch));
  const auto include = [&](size_t i) -> GroupTask& {
    return tasks.try_emplace(i, GroupTask::Of(map_.group(i))).first->second;
  };
  for (const size_t i : GroupsToTrim(manifest(), floors.Lowest(to))) include(i);
  if (split_.has_value()) {
    const size_t from = map_.IndexOfGroup(split_->from->id());
    include(from);
    if (split_->merged_into != nullptr) {
      GroupTask& into = include(from - 1);
      into.end = split_->copy->copied_end();
      into.dropped_end = map_.group(from).end;
    }
  }
  std::erase_if(tasks, [&](const auto& task) { return groups_->entry(task.first).written >= to; });
  return tasks;
}

/// Makes the logged splits and merges durable, because the log that contains their records may be
/// recycled after the checkpoint. Marks the groups to be written, if the manifest requires it.
Status BaseStore::RecordIntent(const GroupTasks& tasks, const std::vector<GroupChange>& logged,
                               Lsn to) {
  Manifest next = manifest();
  const size_t before = next.changes.size();
  for (const GroupChange& change : logged) {
    const bool known = change.lsn <= applied_lsn() || std::ranges::contains(next.changes, change);
    if (!known && change.lsn <= to) next.changes.push_back(change);
  }
  if (next.changes.size() == before && (!next.marks_writes || tasks.empty())) return OkStatus();
  for (const auto& [index, task] : tasks) next.groups[index].writing = true;
  return groups_->Commit(std::move(next));
}

StatusOr<CheckpointResult> BaseStore::RunGroupTasks(const GroupTasks& tasks, CheckpointBatch& batch,
                                                    Lsn to, const CheckpointFloors& floors,
                                                    BackgroundWorker* worker) {
  const Lsn from = applied_lsn();
  const std::vector<std::pair<size_t, GroupTask>> list(tasks.begin(), tasks.end());
  const bool has_new_group =
      split_.has_value() && split_->merged_into == nullptr && split_->copy->into().applied() < to;
  std::vector<CheckpointResult> results(list.size() + has_new_group);
  std::vector<Status> statuses(results.size());
  RunInParallel(worker, results.size(), [&](size_t i) {
    const auto apply = [&](const GroupTask& task, BaseGroup& group) -> Status {
      ASSIGN_OR_RETURN(results[i], task.Apply(group, batch, from, to, floors));
      return OkStatus();
    };
    statuses[i] =
        i < list.size()
            ? ChangeGroup(list[i].first, std::bind_front(apply, list[i].second))
            : apply(TaskOfTarget(*split_->copy, map_.group(map_.IndexOfGroup(split_->from->id()))),
                    split_->copy->into());
  });
  CheckpointResult total;
  for (size_t i = 0; i < results.size(); ++i) {
    RETURN_IF_ERROR(statuses[i]);
    total.rows_written += results[i].rows_written;
    total.rows_lost += results[i].rows_lost;
    total.history_written += results[i].history_written;
    total.trimmed += results[i].trimmed;
  }
  return total;
}

/// Writes the checkpoint to the target of the move, if the source has taken it. The move therefore
/// survives checkpoints that fail because the disk of the source is full.
void BaseStore::CheckpointMove(CheckpointBatch& batch, Lsn to, const CheckpointFloors& floors) {
  const GroupMove* const move = mover_.move();
  if (move == nullptr || move->from().applied() != to || !move->copy().out_of_sync()) return;
  SIM_MARK("a checkpoint reaches a group that is being moved");
  GroupTask task = TaskOfTarget(move->copy(), map_.group(map_.IndexOfGroup(move->from().id())));
  if (SIM_BROKEN(kMoveMissesCheckpoint)) task.begin = task.end = "\xff\xff";
  const auto applied = task.Apply(move->copy().into(), batch, applied_lsn(), to, floors);
  if (applied.ok()) return;
  log::Warning("{}: cannot write to the destination of group {}: {}; the move starts over",
               directory(), move->from().id(), ToString(applied.status()));
  mover_.Abort();
}

Status BaseStore::RecordCheckpoint(Lsn to) {
  Manifest next = manifest();
  next.clean_through = std::max(next.clean_through, to);
  for (GroupEntry& group : next.groups) group.writing = false;
  return groups_->Commit(std::move(next));
}

GroupTable::Group BaseStore::WindowGroup() const {
  return OpenGroup(map_.IndexOf(kWindowFloorKey));
}

Lsn BaseStore::window_floor() const {
  const auto group = WindowGroup();
  return group.ok() ? std::max((*group)->window_floor(), (*group)->logged_window_floor())
                    : applied_lsn();
}

StatusOr<Lsn> BaseStore::LoggedWindowFloor() const {
  ASSIGN_OR_RETURN(const auto group, WindowGroup());
  return map_.held().keys().Contains(kWindowFloorKey) ? group->logged_window_floor() : Lsn(0);
}

Status BaseStore::MarkWindowLost(Lsn lsn) {
  return ChangeGroup(map_.IndexOf(kWindowFloorKey), [&](BaseGroup& group) {
    RETURN_IF_ERROR(group.AdvanceTo(applied_lsn()));
    return group.RaiseWindowFloor(std::min(lsn, group.applied()));
  });
}

Status BaseStore::DiscardHistory(size_t index, const HistoryPosition& corrupt) {
  RETURN_IF_ERROR(InterruptGroupCopies());
  RETURN_IF_ERROR(MarkWindowLost());
  return ChangeGroup(index, [&](BaseGroup& group) { return group.DiscardHistory(corrupt); });
}

/// After an interrupted checkpoint, other groups may hold a window that starts above the applied
/// LSN of the window group. If that group cannot be opened, everything is retained.
CheckpointFloors BaseStore::WithWindow(CheckpointFloors floors) const {
  floors.window = std::min(LoggedWindowFloor().value_or(Lsn(0)), AppliedLsnOf(kWindowFloorKey));
  return floors;
}

StatusOr<CheckpointResult> BaseStore::Checkpoint(CheckpointBatch& batch, Lsn to,
                                                 const CheckpointFloors& floors,
                                                 BackgroundWorker* worker) {
  if (!map_.placed()) return WriteCheckpoint(batch, to, floors, worker);
  HeldCheckpointBatch held(batch, map_.held().keys());
  return WriteCheckpoint(held, to, floors, worker);
}

StatusOr<CheckpointResult> BaseStore::WriteCheckpoint(CheckpointBatch& batch, Lsn to,
                                                      const CheckpointFloors& floors,
                                                      BackgroundWorker* worker) {
  DCHECK(std::is_sorted(floors.snapshots.begin(), floors.snapshots.end()));
  if (to <= applied_lsn()) return CheckpointResult();
  RETURN_IF_ERROR(PrepareChange());
  if (split_.has_value() && split_->copy->out_of_sync()) AbortSplit();
  if (mover_.move() != nullptr && mover_.move()->copy().out_of_sync()) mover_.Abort();
  ASSIGN_OR_RETURN(const Lsn logged_floor, LoggedWindowFloor());
  CheckpointFloors window_floors = floors;
  ASSIGN_OR_RETURN(window_floors.window, LoggedWindowFloorAfter(batch, to, logged_floor));
  ASSIGN_OR_RETURN(const GroupTasks tasks, PlanGroupTasks(batch, to, window_floors));
  RETURN_IF_ERROR(RecordIntent(tasks, batch.group_changes(), to));
  auto result = RunGroupTasks(tasks, batch, to, window_floors, worker);
  CheckpointMove(batch, to, window_floors);
  RETURN_IF_ERROR(result.status());
  if (result->rows_lost > 0) RETURN_IF_ERROR(MarkWindowLost());
  // Invariant 1 of the manifest.
  for (const auto& [index, task] : tasks) CHECK_GE(groups_->entry(index).written, to);
  const Status recorded = RecordCheckpoint(to);
  // If every group has the checkpoint, a disk that has no room for the manifest can recycle its
  // log.
  if (absl::IsResourceExhausted(recorded)) groups_->AdvanceToLowestGroup();
  RETURN_IF_ERROR(recorded);
  return result;
}

bool BaseStore::HasUntrimmed(const CheckpointFloors& floors) const {
  const Lsn untrimmed = totals().untrimmed;
  return untrimmed <= applied_lsn() && untrimmed <= WithWindow(floors).Lowest(applied_lsn());
}

/// Trims by running empty checkpoints.
Status BaseStore::TrimMore(const CheckpointFloors& floors, BackgroundWorker& worker) {
  RETURN_IF_ERROR(PrepareChange());
  const CheckpointFloors window_floors = WithWindow(floors);
  const std::vector<size_t> indexes = GroupsToTrim(manifest(), window_floors.Lowest(applied_lsn()));
  std::vector<Status> results(indexes.size());
  worker.RunParts(indexes.size(), [&](size_t i) {
    results[i] = ChangeGroup(indexes[i], [&](BaseGroup& group) -> Status {
      const Lsn to = std::max(group.applied(), applied_lsn());
      ASSIGN_OR_RETURN(const auto checkpoint, group.BeginCheckpoint(to, window_floors));
      return checkpoint->Finish().status();
    });
  });
  // A group that was behind has advanced without a change of its rows. So does its copy.
  const GroupMove* const move = mover_.move();
  if (move != nullptr && !move->copy().into().AdvanceTo(move->from().applied()).ok())
    mover_.Abort();
  for (const Status& result : results) RETURN_IF_ERROR(result);
  return OkStatus();
}

StatusOr<MergeSlice> BaseStore::MergeRuns(const PlannedMerge& merge,
                                          const CheckpointFloors& floors) {
  RETURN_IF_ERROR(PrepareChange());
  const CheckpointFloors window_floors = WithWindow(floors);
  MergeSlice slice;
  RETURN_IF_ERROR(ChangeGroup(merge.index, [&](BaseGroup& group) -> Status {
    ASSIGN_OR_RETURN(const bool pinned, HasLongReader(group));
    if (pinned && merge.urgency != PlannedMerge::Urgency::kOverdue) return OkStatus();
    ASSIGN_OR_RETURN(slice, MergeRunSlice(group, merge.target, window_floors));
    return OkStatus();
  }));
  if (slice.rows_lost > 0) RETURN_IF_ERROR(MarkWindowLost());
  return slice;
}

/// The floor in the manifest covers all groups that are not ahead of the applied LSN, so a large
/// base store does not have to write each of them.
Status BaseStore::RaiseFloor() {
  RETURN_IF_ERROR(PrepareChange());
  const bool each = map_.size() <= options_.open_groups_max;
  for (size_t i = 0; i < map_.size(); ++i) {
    if (!each && groups_->entry(i).written <= applied_lsn()) continue;
    RETURN_IF_ERROR(
        ChangeGroup(i, [](BaseGroup& group) { return group.RaiseFloor(group.applied()); }));
  }
  if (each) return OkStatus();
  Manifest next = manifest();
  next.floor = applied_lsn();
  return groups_->Commit(std::move(next));
}

Lsn BaseStore::AppliedLsnOf(std::string_view key) const {
  return groups_->AppliedLsnOf(map_.IndexOf(key));
}

StatusOr<bool> BaseStore::GetInWindow(std::string_view key, Lsn lsn, std::string* value) const {
  ASSIGN_OR_RETURN(const auto group, OpenGroup(map_.IndexOf(key)));
  return group->GetInWindow(key, lsn, value);
}

StatusOr<uint64_t> BaseStore::RangeHash(Lsn at, const KeySpan& keys) const {
  if (!map_.held().keys().Covers(keys)) return NotHeld(keys, at);
  const Lsn highest = std::max(applied_lsn(), totals().highest);
  if (applied_lsn() != at || highest != at) {
    return FailedPrecondition("cannot compute the hash at LSN {}: the base store is at LSN {}", at,
                              applied_lsn() != at ? applied_lsn() : highest);
  }
  uint64_t hash = 0;
  for (size_t i = map_.IndexOf(keys.begin); i < map_.size(); ++i) {
    if (!keys.end.empty() && map_.group(i).begin >= keys.end) break;
    ASSIGN_OR_RETURN(const auto group, OpenGroup(i));
    ASSIGN_OR_RETURN(hash, group->Hash(keys, hash));
  }
  return hash;
}

Status BaseStore::Verify() const {
  for (size_t i = 0; i < map_.size(); ++i) {
    ASSIGN_OR_RETURN(const auto group, OpenGroup(i));
    RETURN_IF_ERROR(group->Verify());
  }
  return OkStatus();
}

StatusOr<uint64_t> BaseStore::Bytes() const { return totals().bytes; }

StatusOr<std::vector<uint64_t>> BaseStore::BytesOfGroups() const {
  std::vector<uint64_t> bytes;
  for (const GroupEntry& group : manifest().groups) bytes.push_back(group.bytes);
  return bytes;
}

std::vector<std::shared_ptr<LmdbEnv>> BaseStore::Envs() const {
  std::vector<std::shared_ptr<LmdbEnv>> envs;
  for (const auto& group : groups_->OpenGroups()) {
    if (auto env = group->Env(); env.ok()) envs.push_back(std::move(*env));
  }
  return envs;
}

Status BaseStore::ReplaceRows(std::string_view begin, std::string_view end,
                              std::string_view chunk) {
  RETURN_IF_ERROR(InterruptGroupCopies());
  ASSIGN_OR_RETURN(const auto rows, RowsOfChunk(chunk));
  return WriteRows({std::string(begin), std::string(end)}, rows, /*window=*/nullptr);
}

Status BaseStore::WriteRows(const KeySpan& span, const std::vector<BaseGroup::ImportedRow>& rows,
                            const BaseGroup::ImportedWindow* window) {
  const std::string_view begin = span.begin, end = span.end;
  RETURN_IF_ERROR(MarkWindowLost(window == nullptr ? kMaxLsn : window->floor));
  auto next = rows.begin();
  for (size_t i = map_.IndexOf(begin); i < map_.size(); ++i) {
    const GroupRange& range = map_.group(i);
    if (!end.empty() && range.begin >= end) break;
    std::vector<BaseGroup::ImportedRow> part;
    for (; next != rows.end() && (range.end.empty() || next->key < range.end); ++next)
      part.push_back(*next);
    RETURN_IF_ERROR(ChangeGroup(i, [&](BaseGroup& group) {
      RETURN_IF_ERROR(group.AdvanceTo(applied_lsn()));  // The floors must rise that far.
      return group.ReplaceRows(std::max<std::string_view>(begin, range.begin),
                               LowerEnd(end, range.end), part, window);
    }));
  }
  return OkStatus();
}

}  // namespace sixfold::storage
