#include "storage/copy/base_store.h"

#include <lmdb.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <numeric>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"
#include "core/base/disk/file_system.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/base_files.h"
#include "storage/copy/group/group_checkpoint.h"
#include "storage/copy/group/logged_window_floor.h"
#include "storage/copy/split/group_changes.h"
#include "storage/lmdb/version_key.h"
#include "storage/log/system_keys.h"
#include "storage/recent/recent_layer.h"

namespace sixfold::storage {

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

StatusOr<std::unique_ptr<BaseStore>> BaseStore::Open(const BaseOptions& options) {
  std::unique_ptr<BaseStore> store(new BaseStore(options));
  RETURN_IF_ERROR(CreateBaseIfAbsent(options));
  ASSIGN_OR_RETURN(store->map_, GroupMap::Load(options.directory));
  RETURN_IF_ERROR(CheckBaseFiles(options.directory, store->map_));
  ASSIGN_OR_RETURN(std::vector<GroupChange> changes, LoadGroupChanges(options.directory));
  while (!changes.empty() && !store->map_.Allows(changes.front()))
    changes.erase(changes.begin());  // This change is already in the map.
  {
    MutexLock lock(store->changes_mutex_);
    store->group_changes_ = std::move(changes);
  }
  (void)::unlink((options.directory + "/moments").c_str());  // Earlier releases wrote this file.
  RETURN_IF_ERROR(store->FindObsoleteDirectories());
  for (size_t i = 0; i < store->map_.size(); ++i) {
    GroupId id = store->map_.group(i).id;
    ASSIGN_OR_RETURN(auto group, BaseGroup::Open(GroupDirectory(options.directory, id), id,
                                                 options.volume, options.map_bytes));
    if (group->stored_map_changes() > store->map_.changes())
      return Corrupt("{}/groups is older than group {}", options.directory, id);
    store->groups_.push_back(std::move(group));
  }
  store->ConfigureGroups();
  for (const auto& group : store->groups_) RETURN_IF_ERROR(group->CheckForRowsBeyondEnd());
  return store;
}

/// Finds the directories that a crash left behind: merged groups, targets of unfinished splits, and
/// an unfinished import.
Status BaseStore::FindObsoleteDirectories() {
  MutexLock lock(changes_mutex_);
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(options_.directory, error)) {
    const std::string path = entry.path();
    std::error_code unknown;
    bool known = !entry.is_directory(unknown);
    for (size_t i = 0; !known && i < map_.size(); ++i)
      known = path == GroupDirectory(options_.directory, map_.group(i).id);
    if (!known) obsolete_directories_.push_back(path);
  }
  const std::string import = ImportDirectory(options_.directory);
  ASSIGN_OR_RETURN(const bool has_import, PathExists(import));
  if (has_import) obsolete_directories_.push_back(import);
  std::sort(obsolete_directories_.begin(), obsolete_directories_.end());
  return error ? Internal("read {}: {}", options_.directory, error.message()) : OkStatus();
}

void BaseStore::ConfigureGroups() {
  CHECK_EQ(groups_.size(), map_.size());
  for (size_t i = 0; i < groups_.size(); ++i) {
    groups_[i]->SetMapPosition(map_.changes(), map_.group(i).end);
    groups_[i]->set_memory_bytes_max(options_.memory_bytes / groups_.size());
  }
}

void BaseStore::SetLowOnSpace(bool low) {
  for (const auto& group : groups_) group->set_low_on_space(low);
}

Status BaseStore::Wipe(const std::string& directory) { return RemoveDirectoryTree(directory); }

Lsn BaseStore::applied_lsn() const {
  Lsn lowest = kMaxLsn;
  for (const auto& group : groups_) lowest = std::min(lowest, group->applied());
  return lowest;
}

Lsn BaseStore::floor() const {
  Lsn highest;
  for (const auto& group : groups_) highest = std::max(highest, group->floor());
  return highest;
}

/// The part of a checkpoint that goes to one group.
struct BaseStore::GroupTask {
  BaseGroup* group;
  std::string_view begin;
  std::string_view end;
  StatusOr<CheckpointResult> result = CheckpointResult();

  StatusOr<CheckpointResult> Apply(CheckpointBatch& batch, Lsn to,
                                   const CheckpointFloors& floors) const;
};

StatusOr<CheckpointResult> BaseStore::GroupTask::Apply(CheckpointBatch& batch, Lsn to,
                                                       const CheckpointFloors& floors) const {
  ASSIGN_OR_RETURN(const auto checkpoint, group->BeginCheckpoint(to, floors));
  for (const DroppedPrefix& dropped : batch.dropped())
    RETURN_IF_ERROR(checkpoint->AddDeadPrefix(dropped));
  ASSIGN_OR_RETURN(const auto keys, batch.Keys(begin, end));
  std::string_view key;
  std::vector<CheckpointVersion> versions;
  while (true) {
    ASSIGN_OR_RETURN(const bool more, keys->Next(&key, &versions));
    if (!more) return checkpoint->Finish();
    DCHECK(key >= begin);
    RETURN_IF_ERROR(checkpoint->Apply(key, versions));
  }
}

std::vector<BaseStore::GroupTask> BaseStore::PlanGroupTasks(Lsn to) {
  std::vector<GroupTask> tasks;
  for (size_t i = 0; i < groups_.size(); ++i) {
    const GroupRange& range = map_.group(i);
    if (groups_[i]->applied() < to) tasks.push_back({groups_[i].get(), range.begin, range.end});
  }
  if (split_ == nullptr) return tasks;
  BaseGroup& into = split_->into();
  if (!split_->change().merges() && into.applied() < to) {
    tasks.push_back({&into, split_->begin(), split_->copied_end()});
  }
  for (GroupTask& task : tasks) {
    if (task.group == &into) task.end = split_->copied_end();
  }
  return tasks;
}

BaseGroup& BaseStore::window_group() const { return *groups_[map_.IndexOf(kWindowFloorKey)]; }

/// After an interrupted checkpoint, other groups may hold a window that starts above the applied
/// LSN of the window group.
CheckpointFloors BaseStore::WithWindow(CheckpointFloors floors) const {
  floors.window = std::min(window_group().logged_window_floor(), window_group().applied());
  return floors;
}

StatusOr<CheckpointResult> BaseStore::Checkpoint(CheckpointBatch& batch, Lsn to,
                                                 const CheckpointFloors& floors,
                                                 BackgroundWorker* worker) {
  DCHECK(std::is_sorted(floors.snapshots.begin(), floors.snapshots.end()));
  CHECK(!next_map_.has_value(), "InstallMap() must be called first");
  RETURN_IF_ERROR(RecordGroupChanges(batch.group_changes(), to));
  if (split_ != nullptr && split_->out_of_sync()) AbortSplit();
  CheckpointFloors window_floors = floors;
  ASSIGN_OR_RETURN(window_floors.window,
 LoggedWindowFloorAfter(batch, to, window_group().logged_window_floor()));
  std::vector<GroupTask> tasks = PlanGroupTasks(to);
  const auto take = [&](size_t i) { tasks[i].result = tasks[i].Apply(batch, to, window_floors); };
  if (worker != nullptr) {
    worker->RunParts(tasks.size(), take);
  } else {
    for (size_t i = 0; i < tasks.size(); ++i) take(i);
  }
  CheckpointResult total;
  for (const GroupTask& task : tasks) {
    RETURN_IF_ERROR(task.result.status());
    total.rows_written += task.result->rows_written;
    total.rows_lost += task.result->rows_lost;
    total.history_written += task.result->history_written;
    total.trimmed += task.result->trimmed;
  }
  if (total.rows_lost > 0) RETURN_IF_ERROR(MarkWindowLost());
  return total;
}

bool BaseStore::HasUntrimmed(const CheckpointFloors& floors) const {
  const CheckpointFloors window_floors = WithWindow(floors);
  return std::any_of(groups_.begin(), groups_.end(), [&](const auto& group) {
    return group->untrimmed() <= window_floors.Lowest(group->applied());
  });
}

/// Trims by running empty checkpoints.
Status BaseStore::TrimMore(const CheckpointFloors& floors, BackgroundWorker& worker) {
  const CheckpointFloors window_floors = WithWindow(floors);
  std::vector<BaseGroup*> groups;
  for (const auto& group : groups_) {
    if (group->untrimmed() <= window_floors.Lowest(group->applied())) groups.push_back(group.get());
  }
  std::vector<Status> results(groups.size());
  worker.RunParts(groups.size(), [&](size_t i) {
    auto checkpoint = groups[i]->BeginCheckpoint(groups[i]->applied(), window_floors);
    results[i] = checkpoint.ok() ? (*checkpoint)->Finish().status() : checkpoint.status();
  });
  for (const Status& result : results) RETURN_IF_ERROR(result);
  return OkStatus();
}

Status BaseStore::RaiseFloor() {
  for (const auto& group : groups_) RETURN_IF_ERROR(group->RaiseFloor(group->applied()));
  return OkStatus();
}

Lsn BaseStore::AppliedLsnOf(std::string_view key) const {
  return groups_[map_.IndexOf(key)]->applied();
}

StatusOr<bool> BaseStore::GetNewest(std::string_view key, std::string* value) const {
  return groups_[map_.IndexOf(key)]->GetNewest(key, value);
}

StatusOr<uint64_t> BaseStore::RangeHash(Lsn at) const {
  uint64_t hash = 0;
  for (const auto& group : groups_) {
    if (group->applied() != at) {
      return FailedPrecondition("cannot compute the hash at LSN {}: the base store is at LSN {}",
                                at, group->applied());
    }
    ASSIGN_OR_RETURN(hash, group->Hash(hash));
  }
  return hash;
}

Status BaseStore::Verify() const {
  for (const auto& group : groups_) RETURN_IF_ERROR(group->Verify());
  return OkStatus();
}

StatusOr<uint64_t> BaseStore::Bytes() const {
  ASSIGN_OR_RETURN(const auto groups, BytesOfGroups());
  return std::accumulate(groups.begin(), groups.end(), uint64_t{0});
}

StatusOr<std::vector<uint64_t>> BaseStore::BytesOfGroups() const {
  std::vector<uint64_t> bytes;
  for (const auto& group : groups_) {
    ASSIGN_OR_RETURN(const size_t one, group->Bytes());
    bytes.push_back(one);
  }
  return bytes;
}

std::vector<std::shared_ptr<LmdbEnv>> BaseStore::Envs() const {
  std::vector<std::shared_ptr<LmdbEnv>> envs;
  for (const auto& group : groups_) {
    if (auto env = group->Env(); env.ok()) envs.push_back(std::move(*env));
  }
  return envs;
}

Status BaseStore::ReplaceRows(std::string_view begin, std::string_view end,
                              std::string_view chunk) {
  CHECK(!next_map_.has_value(), "InstallMap() must be called first");
  AbortSplit();  // It may have copied the rows that are replaced here, so it must restart.
  ASSIGN_OR_RETURN(const auto rows, RowsOfChunk(chunk));
  RETURN_IF_ERROR(MarkWindowLost());
  auto next = rows.begin();
  for (size_t i = map_.IndexOf(begin); i < map_.size(); ++i) {
    const GroupRange& group = map_.group(i);
    if (!end.empty() && group.begin >= end) break;
    std::vector<BaseGroup::ImportedRow> part;
    for (; next != rows.end() && (group.end.empty() || next->key < group.end); ++next)
      part.push_back(*next);
    RETURN_IF_ERROR(groups_[i]->ReplaceRows(std::max<std::string_view>(begin, group.begin),
                                            LowerEnd(end, group.end), part));
  }
  return OkStatus();
}

}  // namespace sixfold::storage
