// Implements the methods of BaseStore that split, merge and move groups.
#include <algorithm>

#include "core/base/check.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "core/base/sim_hooks.h"
#include "storage/copy/base_store.h"

namespace sixfold::storage {

bool BaseStore::has_pending_splits() const {
  return !group_changes().empty() || !obsolete_.empty() ||
         totals().with_rows_beyond_end.has_value();
}

bool BaseStore::can_advance_split() const {
  if (!obsolete_.empty() || totals().with_rows_beyond_end.has_value()) return true;
  const std::vector<GroupChange> changes = group_changes();
  return !changes.empty() && AllGroupsApplied(changes.front().lsn) && HasRoomFor(changes.front());
}

bool BaseStore::has_reclaimable_space() const {
  return totals().with_reclaimable_space.has_value();
}

/// Returns true if the applied LSN is at least `lsn` and no group is ahead of it. Groups that a
/// failed checkpoint left at different LSNs wait for the next checkpoint. This guarantees that no
/// later checkpoint sees the record of the change again, so the change is made only once.
bool BaseStore::AllGroupsApplied(Lsn lsn) const {
  return (applied_lsn() >= lsn || lsn >= kFirstLocalGroupChange) &&
         totals().highest <= applied_lsn();
}

/// Returns true if the change has begun, or its destination has room for the whole group. A change
/// that ran out of space would make commits fail, release the reserve, and start over.
bool BaseStore::HasRoomFor(const GroupChange& change) const {
  if (split_.has_value() || !map_.Allows(change)) return true;
  const size_t index = map_.IndexOfGroup(change.group);
  const MountLabel label =
      change.merges() ? groups_->entry(index - 1).mount : MountOfNewGroup(index);
  const std::vector<DataMount> mounts = mover_.mounts();
  const auto mount = std::ranges::find(mounts, label, &DataMount::label);
  const std::string parent = mount == mounts.end() ? directory() : MountDirectory(options_, *mount);
  // If the space cannot be measured, the attempt reports the cause.
  const uint64_t available = AvailableBytesAt(parent).value_or(UINT64_MAX);
  const uint64_t copies = label == kHomeMount ? options_.copies_on_file_system : 1;
  return available / copies >= groups_->entry(index).bytes;
}

MountLabel BaseStore::MountOfNewGroup(size_t index) const {
  return PlaceGroup(totals().usage, mover_.mounts(), groups_->entry(index).bytes / 2);
}

StatusOr<size_t> BaseStore::SplitStep(size_t bytes) {
  RETURN_IF_ERROR(PrepareChange());
  ASSIGN_OR_RETURN(const bool removed, obsolete_.RemoveOne());
  if (removed) return 0;
  if (const auto index = totals().with_rows_beyond_end) return DeleteRowsBeyondEnd(*index, bytes);
  const std::vector<GroupChange> to_do = group_changes();
  if (split_.has_value() && split_->copy->out_of_sync()) AbortSplit();
  if (to_do.empty() || !HasRoomFor(to_do.front())) return ReleaseFreeSpace();
  if (!AllGroupsApplied(to_do.front().lsn)) return 0;
  if (!map_.Allows(to_do.front())) {
    SIM_MARK("a split or merge has no effect");
    Manifest next = manifest();
    next.changes.erase(next.changes.begin());
    RETURN_IF_ERROR(groups_->Commit(std::move(next)));
    return 0;
  }
  if (!split_.has_value()) RETURN_IF_ERROR(BeginSplit(to_do.front()));
  auto copied = split_->copy->Step(bytes);
  if (!copied.ok()) {
    AbortSplit();
  } else if (split_->copy->complete()) {
    RETURN_IF_ERROR(FinishSplit());
  }
  return copied;
}

StatusOr<size_t> BaseStore::DeleteRowsBeyondEnd(size_t index, size_t bytes) {
  size_t deleted = 0;
  RETURN_IF_ERROR(ChangeGroup(index, [&](BaseGroup& group) -> Status {
    ASSIGN_OR_RETURN(deleted, group.DeleteRowsBeyondEnd(bytes));
    return OkStatus();
  }));
  return deleted;
}

/// A reader may keep a group from releasing its pages, so every group gets its turn.
StatusOr<size_t> BaseStore::ReleaseFreeSpace() {
  for (size_t i = totals().with_reclaimable_space.value_or(SIZE_MAX); i < map_.size(); ++i) {
    if (!groups_->entry(i).has_reclaimable_space) continue;
    RETURN_IF_ERROR(ChangeGroup(i, [](BaseGroup& group) {
      return group.has_reclaimable_space() ? group.ReleaseFreeSpace() : OkStatus();
    }));
  }
  return 0;
}

Status BaseStore::BeginSplit(const GroupChange& change) {
  CHECK(!split_.has_value());
  CHECK(map_.Allows(change));
  const size_t index = map_.IndexOfGroup(change.group);
  if (const GroupMove* const move = mover_.move()) {
    const size_t moved = map_.IndexOfGroup(move->from().id());
    if (moved == index || (change.merges() && moved + 1 == index)) {
      SIM_MARK("a split or merge interrupts a move");
      mover_.Abort();
    }
  }
  Split split;
  ASSIGN_OR_RETURN(split.from, groups_->Write(index));
  RETURN_IF_ERROR(
      ChangeGroup(index, [&](BaseGroup& from) { return from.AdvanceTo(applied_lsn()); }));
  RETURN_IF_ERROR(change.merges() ? PrepareMerge(index, change, &split)
                                  : PrepareSplit(index, change, &split));
  split_ = std::move(split);
  return OkStatus();
}

Status BaseStore::PrepareMerge(size_t index, const GroupChange& change, Split* split) {
  ASSIGN_OR_RETURN(split->merged_into, groups_->Write(index - 1));
  RETURN_IF_ERROR(ChangeGroup(index - 1, [&](BaseGroup& into) {
    RETURN_IF_ERROR(into.AdvanceTo(applied_lsn()));
    return into.AddDeadPrefixesOf(*split->from);
  }));
  split->copy = GroupSplit::Merge(*split->from, map_.group(index), *split->merged_into, change);
  return OkStatus();
}

Status BaseStore::PrepareSplit(size_t index, const GroupChange& change, Split* split) {
  split->made.mount = MountOfNewGroup(index);
  ASSIGN_OR_RETURN(split->made_directory, mover_.MakeDirectory(change.made(), split->made));
  auto copy = GroupSplit::Split(*split->from, map_.group(index), change, split->made_directory,
                                options_.volume, options_.map_bytes);
  if (!copy.ok()) obsolete_.Add(split->made_directory);
  ASSIGN_OR_RETURN(split->copy, std::move(copy));
  return OkStatus();
}

/// Abandons the split or merge in progress. The rows that it has copied are removed before the next
/// attempt.
void BaseStore::AbortSplit() {
  if (!split_.has_value()) return;
  if (split_->merged_into == nullptr) {
    obsolete_.Add(split_->made_directory);
  } else {
    split_->merged_into->MarkRowsBeyondEnd();
    groups_->Refresh(*split_->merged_into).IgnoreError();  // The mark is recorded in any case.
  }
  split_.reset();
}

/// Makes the new group map durable. If this fails, all of it is repeated.
Status BaseStore::FinishSplit() {
  RETURN_IF_ERROR(split_->copy->Seal());
  const GroupChange& change = split_->copy->change();
  const size_t index = map_.IndexOfGroup(change.group);
  Manifest next = manifest();
  CHECK(next.changes.front() == change);
  next.changes.erase(next.changes.begin());
  next.map = map_.After(change);
  const auto entry = next.groups.begin() + static_cast<ptrdiff_t>(index);
  if (change.merges()) {
    RETURN_IF_ERROR(DescribeGroup(*split_->merged_into, &next.groups[index - 1]));
    next.groups.erase(entry);
  } else {
    RETURN_IF_ERROR(SyncDirectory(split_->made_directory));
    RETURN_IF_ERROR(DescribeGroup(split_->copy->into(), &split_->made));
    entry->has_rows_beyond_end = true;
    next.groups.insert(std::next(entry), split_->made);
  }
  RETURN_IF_ERROR(next.ResolveMounts(mover_.mounts()));
  RETURN_IF_ERROR(groups_->Store(&next, /*new_layout=*/true));
  next_manifest_ = std::move(next);
  return OkStatus();
}

Status BaseStore::InstallMap() {
  CHECK(has_new_map());
  CHECK_EQ(next_manifest_->map.changes(), map_.changes() + 1);
  if (!split_.has_value()) {  // Only the held ranges have changed.
    map_ = next_manifest_->map;
    groups_->Install(*std::exchange(next_manifest_, std::nullopt));
    return OkStatus();
  }
  const bool merges = split_->copy->change().merges();
  const size_t index = map_.IndexOfGroup(split_->from->id());
  if (merges) obsolete_.Add(manifest().DirectoryOf(directory(), index));
  map_ = next_manifest_->map;
  groups_->Install(*std::exchange(next_manifest_, std::nullopt));
  split_.reset();
  if (!merges)
    return ChangeGroup(index, [](BaseGroup& group) { return group.CheckForRowsBeyondEnd(); });
  SIM_MARK("groups are merged");
  return OkStatus();
}

bool BaseStore::UsesMount(const DataMount& mount) const {
  const bool splits_into = split_.has_value() && split_->made.mount == mount.label;
  return splits_into || mover_.destination() == mount.label ||
         totals().usage.contains(mount.label) ||
         obsolete_.AnyUnder(MountDirectory(options_, mount));
}

Status BaseStore::BeginMove(GroupId id, MountLabel to) {
  if (split_.has_value())
    return Unavailable("cannot move group {}: a split or merge is in progress", id);
  return mover_.Begin(id, to);
}

StatusOr<bool> BaseStore::BeginRewrite(size_t index, uint64_t space_factor) {
  if (moving() || !group_changes().empty()) return false;
  const GroupEntry entry = groups_->entry(index);
  ASSIGN_OR_RETURN(const uint64_t available,
                   AvailableBytesAt(manifest().DirectoryOf(directory(), index)));
  if (available / space_factor < entry.bytes) return false;
  RETURN_IF_ERROR(BeginMove(map_.group(index).id, entry.mount));
  return true;
}

StatusOr<MoveStep> BaseStore::AdvanceMove(size_t bytes) {
  if (split_.has_value()) return MoveStep();
  return mover_.Step(bytes);
}

Status BaseStore::SwitchGroups(const std::vector<GroupId>& ids, const GroupBuilder& build) {
  CHECK(!has_new_map(), "InstallMap() must be called first");
  AbortSplit();
  return mover_.Switch(ids, build);
}

}  // namespace sixfold::storage
