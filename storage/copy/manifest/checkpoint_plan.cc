#include "storage/copy/manifest/checkpoint_plan.h"

#include "storage/copy/group/change_router.h"
#include "storage/copy/group/group_checkpoint.h"

namespace sixfold::storage {
namespace {

/// Returns true if some key in [begin, end) starts with `prefix`.
bool PrefixOverlaps(std::string_view prefix, std::string_view begin, std::string_view end) {
  return prefix >= begin ? end.empty() || prefix < end : begin.starts_with(prefix);
}

Status AddGroupsWithKeys(const GroupMap& map, CheckpointBatch& batch,
                         std::map<size_t, GroupTask>* tasks) {
  std::string_view position, key;
  std::vector<CheckpointVersion> versions;
  do {
    ASSIGN_OR_RETURN(const auto keys, batch.Keys(position, ""));
    ASSIGN_OR_RETURN(const bool found, keys->Next(&key, &versions));
    if (!found) break;
    const size_t index = map.IndexOf(key);
    GroupTask& task = (*tasks)[index] = GroupTask::Of(map.group(index));
    task.gap_begin = std::exchange(position, task.end);
  } while (!position.empty());
  return OkStatus();
}

}  // namespace

StatusOr<std::map<size_t, GroupTask>> PlanCheckpoint(const GroupMap& map, CheckpointBatch& batch) {
  std::map<size_t, GroupTask> tasks;
  RETURN_IF_ERROR(AddGroupsWithKeys(map, batch, &tasks));
  for (const DroppedPrefix& dropped : batch.dropped()) {
    for (size_t i = map.IndexOf(dropped.prefix); i < map.size(); ++i) {
      const GroupRange& range = map.group(i);
      if (!PrefixOverlaps(dropped.prefix, range.begin, range.end)) break;
      tasks.try_emplace(i, GroupTask::Of(range));
    }
  }
  return tasks;
}

StatusOr<CheckpointResult> GroupTask::Apply(BaseGroup& group, CheckpointBatch& batch, Lsn from,
                                            Lsn to, const CheckpointFloors& floors) const {
  ASSIGN_OR_RETURN(const auto checkpoint, group.BeginCheckpoint(to, floors));
  for (const DroppedPrefix& dropped : batch.dropped()) {
    if (dropped.lsn > from && PrefixOverlaps(dropped.prefix, begin, dropped_end))
      RETURN_IF_ERROR(checkpoint->AddDeadPrefix(dropped));
  }
  ChangeRouter router(group, *checkpoint);
  RETURN_IF_ERROR(router.Open());
  // The group's own state may be older than `from` although the group is current, or newer after an
  // interrupted checkpoint.
  const Lsn applied = std::max(from, group.applied());
  ASSIGN_OR_RETURN(const auto keys, batch.Keys(gap_begin.value_or(begin), end));
  std::string_view key;
  std::vector<CheckpointVersion> versions;
  while (true) {
    ASSIGN_OR_RETURN(const bool more, keys->Next(&key, &versions));
    if (!more) break;
    if (key < begin) return Unavailable("the batch of a checkpoint changed while it was read");
    std::erase_if(versions, [&](const CheckpointVersion& each) { return each.lsn <= applied; });
    RETURN_IF_ERROR(router.Add(key, versions));
  }
  RETURN_IF_ERROR(router.Finish());
  return checkpoint->Finish();
}

}  // namespace sixfold::storage
