// Finds the protection groups that a checkpoint changes, and writes the batch to each of them. The
// work is proportional to the size of the batch, and not to the number of groups.
#pragma once

#include <map>
#include <optional>
#include <string_view>

#include "storage/copy/checkpoint/checkpoint_batch.h"
#include "storage/copy/group/base_group.h"
#include "storage/copy/group/group_map.h"

namespace sixfold::storage {

/// The part of a checkpoint that goes to one group. An empty end means no upper bound.
struct GroupTask {
  std::string_view begin;
  std::string_view end;
  /// The end of the range whose dropped prefixes the group records. It is beyond `end` in the
  /// target of a split, merge or move, which will receive the remaining rows later.
  std::string_view dropped_end;
  /// The key from which the batch is read, if that is before `begin`. The planner saw no keys in
  /// between, but a batch from shared memory is verified only when it is read to the end.
  std::optional<std::string_view> gap_begin;

  /// Returns the task that covers the whole range of a group.
  static GroupTask Of(const GroupRange& range) { return {range.begin, range.end, range.end}; }
  /// Applies the changes in (from, to] in one transaction.
  StatusOr<CheckpointResult> Apply(BaseGroup& group, CheckpointBatch& batch, Lsn from, Lsn to,
                                   const CheckpointFloors& floors) const;
};

/// Returns a task for each group that has keys in `batch` or overlaps one of its dropped prefixes,
/// by index in the map. The tasks point into `map`.
StatusOr<std::map<size_t, GroupTask>> PlanCheckpoint(const GroupMap& map, CheckpointBatch& batch);

}  // namespace sixfold::storage
