// Chooses the protection group whose sorted runs are merged next (storage/copy/runs/README.md). The
// choice depends only on the arguments, and no disk is accessed.
#pragma once

#include <optional>
#include <set>

#include "storage/copy/group/run_merge.h"
#include "storage/copy/manifest/manifest.h"

namespace sixfold::storage {

struct PlannedMerge {
  enum class Urgency {
    kOptional,  // It only makes reads faster.
    kDue,       // It makes room for the next checkpoint, or merges a full tier.
    kOverdue,   // The next checkpoint should wait for it.
  };

  size_t index = 0;  // The group's index in the map.
  MergeTarget target = MergeTarget::kRows;
  Urgency urgency = Urgency::kOptional;
};

/// Returns the most urgent merge, or nullopt if no group has runs. `progress` is the fraction of
/// the time until the next checkpoint that has passed. Each group should by then have room for that
/// fraction of its next run. The groups whose indexes are in `skipped` are not considered.
std::optional<PlannedMerge> PlanMerge(std::span<const GroupEntry> groups, const RunOptions& options,
                                      double progress, const std::set<size_t>& skipped);

}  // namespace sixfold::storage
