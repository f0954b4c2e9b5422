#include "storage/copy/manifest/group_mover.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/disk/replace_file.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

void GroupMover::SetMounts(std::vector<DataMount> mounts) {
  MutexLock lock(mutex_);
  mounts_ = std::move(mounts);
}

std::vector<DataMount> GroupMover::mounts() const {
  MutexLock lock(mutex_);
  return mounts_;
}

std::optional<MountLabel> GroupMover::destination() const {
  MutexLock lock(mutex_);
  return destination_;
}

StatusOr<std::string> GroupMover::MakeDirectory(GroupId id, const GroupEntry& entry) {
  const std::vector<DataMount> present = mounts();
  const auto mount = std::ranges::find(present, entry.mount, &DataMount::label);
  if (mount == present.end() && entry.mount != kHomeMount)
    return NotFound("{} has no mount with the label {:016x}", options_.directory, entry.mount);
  const std::string& parent = entry.mount == kHomeMount ? options_.directory : mount->directory;
  std::string directory = GroupDirectory(parent, id, entry.incarnation);
  RETURN_IF_ERROR(obsolete_.Reuse(directory));
  return directory;
}

Status GroupMover::Begin(GroupId id, MountLabel to) {
  Abort();
  RETURN_IF_ERROR(groups_.Settle());
  const GroupMap map = groups_.map();
  const size_t index = map.IndexOfGroup(id);
  if (index == map.size()) return NotFound("{} has no group {}", options_.directory, id);
  ASSIGN_OR_RETURN(auto from, groups_.Read(index));
  const GroupEntry moved{.mount = to, .incarnation = groups_.entry(index).incarnation + 1};
  ASSIGN_OR_RETURN(directory_, MakeDirectory(id, moved));
  auto move = GroupMove::Begin(std::move(from), map.group(index), directory_, options_.volume,
                               options_.map_bytes);
  if (!move.ok()) obsolete_.Add(directory_);
  ASSIGN_OR_RETURN(move_, std::move(move));
  MutexLock lock(mutex_);
  destination_ = to;
  return OkStatus();
}

void GroupMover::Abort() {
  if (move_ == nullptr) return;
  move_.reset();
  obsolete_.Add(directory_);
  MutexLock lock(mutex_);
  destination_.reset();
}

StatusOr<MoveStep> GroupMover::Step(size_t bytes) {
  const std::vector<DataMount> present = mounts();
  const auto to = std::ranges::find(present, destination(), &DataMount::label);
  const bool wanted = to != present.end() && to->accepts_groups;
  if (move_ != nullptr && (!wanted || move_->copy().out_of_sync())) Abort();
  if (move_ == nullptr) {
    const Manifest manifest = groups_.manifest();
    const auto planned = PlanMove(manifest.groups, present);
    if (!planned.has_value()) return MoveStep{.idle = true};
    RETURN_IF_ERROR(Begin(manifest.map.group(planned->index).id, planned->to));
  }
  auto step = Advance(bytes);
  if (!step.ok()) Abort();
  return step;
}

StatusOr<MoveStep> GroupMover::Advance(size_t bytes) {
  if (!move_->complete()) {
    ASSIGN_OR_RETURN(const size_t processed, move_->Step(bytes));
    return MoveStep{.bytes = processed};
  }
  RETURN_IF_ERROR(Finish());
  return MoveStep{.switched = true};
}

Status GroupMover::Finish() {
  CHECK(move_->complete(), "the copy of a group must be verified before it is used");
  RETURN_IF_ERROR(move_->Seal());
  RETURN_IF_ERROR(SyncDirectory(directory_));
  Manifest next = groups_.manifest();
  const size_t index = next.map.IndexOfGroup(move_->from().id());
  GroupEntry& entry = next.groups[index];
  entry.mount = *destination();
  ++entry.incarnation;
  RETURN_IF_ERROR(DescribeGroup(move_->copy().into(), &entry));
  RETURN_IF_ERROR(CommitSwitch(std::move(next), {index}));
  SIM_MARK("a group is moved");
  move_.reset();
  MutexLock lock(mutex_);
  destination_.reset();
  return OkStatus();
}

Status GroupMover::Switch(const std::vector<GroupId>& ids, const GroupBuilder& build) {
  Abort();
  RETURN_IF_ERROR(groups_.Settle());
  Manifest next = groups_.manifest();
  std::vector<size_t> indexes;
  std::vector<std::string> made;
  Status status;
  for (size_t i = 0; i < ids.size() && status.ok(); ++i) {
    indexes.push_back(next.map.IndexOfGroup(ids[i]));
    status = indexes.back() < next.map.size()
                 ? BuildReplacement(indexes.back(), build, &next, &made)
                 : NotFound("{} has no group {}", options_.directory, ids[i]);
  }
  if (status.ok()) status = CommitSwitch(std::move(next), indexes);
  if (status.ok()) return status;
  for (std::string& directory : made) obsolete_.Add(std::move(directory));
  return status;
}

/// Builds the next incarnation of a group, checks that it opens, and records it in `*next`.
Status GroupMover::BuildReplacement(size_t index, const GroupBuilder& build, Manifest* next,
                                    std::vector<std::string>* made) {
  ASSIGN_OR_RETURN(const auto old, groups_.Read(index));
  const std::string from = next->DirectoryOf(options_.directory, index);
  GroupEntry& entry = next->groups[index];
  ++entry.incarnation;
  ASSIGN_OR_RETURN(const std::string to, MakeDirectory(old->id(), entry));
  made->push_back(to);
  RETURN_IF_ERROR(build(from, to));
  ASSIGN_OR_RETURN(const auto built,
                   BaseGroup::Open(to, old->id(), options_.volume, options_.map_bytes));
  if (built->applied() != old->applied()) {
    return Corrupt("{} is at LSN {}, but the group that it replaces is at LSN {}", to,
                   built->applied(), old->applied());
  }
  built->SetMapPosition(next->map.changes(), next->map.group(index).end);
  RETURN_IF_ERROR(built->CheckForRowsBeyondEnd());
  RETURN_IF_ERROR(DescribeGroup(*built, &entry));
  return SyncDirectory(to);
}

Status GroupMover::CommitSwitch(Manifest next, const std::vector<size_t>& indexes) {
  const Manifest before = groups_.manifest();
  // Invariant 2 of the manifest: it must cease to name the directories that become obsolete.
  for (const size_t index : indexes)
    CHECK_NE(next.groups[index].incarnation, before.groups[index].incarnation);
  RETURN_IF_ERROR(next.ResolveMounts(mounts()));
  RETURN_IF_ERROR(groups_.Commit(std::move(next), /*new_layout=*/true));
  for (const size_t index : indexes) obsolete_.Add(before.DirectoryOf(options_.directory, index));
  return OkStatus();
}

}  // namespace sixfold::storage
