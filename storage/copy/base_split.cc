// Implements the methods of BaseStore that split and merge groups.
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/base_store.h"
#include "storage/copy/split/group_changes.h"

namespace sixfold::storage {

std::vector<GroupChange> BaseStore::group_changes() const {
  MutexLock lock(changes_mutex_);
  return group_changes_;
}

bool BaseStore::has_pending_splits() const {
  {
    MutexLock lock(changes_mutex_);
    if (!group_changes_.empty() || !obsolete_directories_.empty()) return true;
  }
  return std::any_of(groups_.begin(), groups_.end(),
                     [](const auto& group) { return group->has_rows_beyond_end(); });
}

bool BaseStore::can_advance_split() const {
  {
    MutexLock lock(changes_mutex_);
    if (!obsolete_directories_.empty()) return true;
    if (!group_changes_.empty() && AllGroupsApplied(group_changes_.front().lsn)) return true;
  }
  return std::any_of(groups_.begin(), groups_.end(),
                     [](const auto& group) { return group->has_rows_beyond_end(); });
}

bool BaseStore::has_reclaimable_space() const {
  return std::any_of(groups_.begin(), groups_.end(),
                     [](const auto& group) { return group->has_reclaimable_space(); });
}

Status BaseStore::ReplaceGroupChanges(std::vector<GroupChange> changes) {
  RETURN_IF_ERROR(StoreGroupChanges(options_.directory, changes));
  MutexLock lock(changes_mutex_);
  group_changes_ = std::move(changes);
  return OkStatus();
}

/// Makes the logged splits and merges durable. This precedes the checkpoint itself, after which the
/// log that contains their records may be recycled.
Status BaseStore::RecordGroupChanges(const std::vector<GroupChange>& logged, Lsn to) {
  std::vector<GroupChange> all = group_changes();
  const size_t before = all.size();
  for (const GroupChange& change : logged) {
    const bool known =
        change.lsn <= applied_lsn() || std::find(all.begin(), all.end(), change) != all.end();
    if (!known && change.lsn <= to) all.push_back(change);
  }
  return all.size() == before ? OkStatus() : ReplaceGroupChanges(std::move(all));
}

/// Returns true if all groups have the same applied LSN and it is at least `lsn`. Groups that a
/// failed checkpoint left at different LSNs wait for the next checkpoint. This guarantees that no
/// later checkpoint sees the record of the change again, so the change is made only once.
bool BaseStore::AllGroupsApplied(Lsn lsn) const {
  const Lsn applied = applied_lsn();
  return applied >= lsn && std::all_of(groups_.begin(), groups_.end(), [&](const auto& group) {
           return group->applied() == applied;
         });
}

StatusOr<size_t> BaseStore::SplitStep(size_t bytes) {
  CHECK(!next_map_.has_value());
  ASSIGN_OR_RETURN(const bool removed, RemoveObsoleteDirectory());
  if (removed) return 0;
  for (const auto& group : groups_) {
    if (group->has_rows_beyond_end()) return group->DeleteRowsBeyondEnd(bytes);
  }
  const std::vector<GroupChange> to_do = group_changes();
  if (to_do.empty()) return ReleaseFreeSpace();
  if (!AllGroupsApplied(to_do.front().lsn)) return 0;
  if (!map_.Allows(to_do.front())) {
    SIM_MARK("a split or merge has no effect");
    RETURN_IF_ERROR(ReplaceGroupChanges({to_do.begin() + 1, to_do.end()}));
    return 0;
  }
  if (split_ != nullptr && split_->out_of_sync()) AbortSplit();
  if (split_ == nullptr) RETURN_IF_ERROR(BeginSplit(to_do.front()));
  auto copied = split_->Step(bytes);
  if (!copied.ok()) {
    AbortSplit();
  } else if (split_->complete()) {
    RETURN_IF_ERROR(FinishSplit());
  }
  return copied;
}

StatusOr<size_t> BaseStore::ReleaseFreeSpace() {
  for (const auto& group : groups_) {
    if (group->has_reclaimable_space()) RETURN_IF_ERROR(group->ReleaseFreeSpace());
  }
  return 0;
}

/// Completed changes stay in the file `splits` for a while, which is harmless because the map no
/// longer allows them. A merge, however, may remove the group that a split created, and the split
/// would then be repeated after a restart. The file is therefore rewritten before a merge.
Status BaseStore::BeginSplit(const GroupChange& change) {
  CHECK(split_ == nullptr);
  DCHECK(map_.Allows(change));
  if (change.merges()) RETURN_IF_ERROR(ReplaceGroupChanges(group_changes()));
  const size_t index = map_.IndexOfGroup(change.group);
  BaseGroup& from = *groups_[index];
  if (change.merges()) {
    split_ = GroupSplit::Merge(from, map_.group(index), *groups_[index - 1], change);
    return OkStatus();
  }
  ASSIGN_OR_RETURN(split_, GroupSplit::Split(from, map_.group(index), change,
                                             GroupDirectory(options_.directory, change.made()),
                                             options_.volume, options_.map_bytes));
  return OkStatus();
}

/// Abandons the split or merge in progress. The rows that it has copied are removed before the next
/// attempt.
void BaseStore::AbortSplit() {
  if (split_ != nullptr && split_->change().merges()) split_->into().MarkRowsBeyondEnd();
  split_.reset();
}

/// Makes the new group map durable. If this fails, all of it is repeated.
Status BaseStore::FinishSplit() {
  RETURN_IF_ERROR(split_->Seal());
  GroupMap next = map_.After(split_->change());
  RETURN_IF_ERROR(next.Store(options_.directory));
  next_map_ = std::move(next);
  return OkStatus();
}

Status BaseStore::InstallMap() {
  CHECK(next_map_.has_value() && split_ != nullptr);
  const GroupChange change = split_->change();
  const auto group = groups_.begin() + static_cast<ptrdiff_t>(map_.IndexOfGroup(change.group));
  auto made = split_->TakeNewGroup();
  split_.reset();
  map_ = *std::exchange(next_map_, std::nullopt);
  if (change.merges()) {
    SIM_MARK("groups are merged");
    groups_.erase(group);
  } else {
    groups_.insert(std::next(group), std::move(made));
  }
  ConfigureGroups();
  {
    MutexLock lock(changes_mutex_);
    CHECK(!group_changes_.empty() && group_changes_.front() == change);
    group_changes_.erase(group_changes_.begin());
    if (change.merges())
      obsolete_directories_.push_back(GroupDirectory(options_.directory, change.group));
  }
  return change.merges() ? OkStatus()
                         : groups_[map_.IndexOfGroup(change.group)]->CheckForRowsBeyondEnd();
}

/// Removes one obsolete directory, and returns false if there is none. Readers that have its files
/// open can continue. The directory is renamed first, so that a late reader does not find it half
/// deleted.
StatusOr<bool> BaseStore::RemoveObsoleteDirectory() {
  std::string directory;
  {
    MutexLock lock(changes_mutex_);
    if (obsolete_directories_.empty()) return false;
    directory = obsolete_directories_.back();
  }
  const std::string aside = options_.directory + "/gone";
  if (directory != aside) {
    RETURN_IF_ERROR(Wipe(aside));
    if (::rename(directory.c_str(), aside.c_str()) != 0 && errno != ENOENT)
      return ErrnoStatus(errno, "rename " + directory);
  }
  RETURN_IF_ERROR(Wipe(aside));
  MutexLock lock(changes_mutex_);
  obsolete_directories_.pop_back();
  return true;
}

}  // namespace sixfold::storage
