#include "storage/copy/manifest/merge_plan.h"

#include <algorithm>

namespace sixfold::storage {

namespace {

constexpr double kOverdueRunFill = 1.2;
constexpr size_t kOverdueFullTiers = 3;

/// Returns the size of a group's runs, with `progress` of the next one, as a fraction of their
/// limit.
double RunFill(const GroupEntry& group, const RunOptions& options, double progress) {
  const uint64_t row_bytes =
      group.bytes - std::min(group.bytes, group.history_bytes + group.runs.bytes);
  const double run_bytes = static_cast<double>(group.runs.bytes) +
                           progress * static_cast<double>(group.runs.checkpoint_bytes);
  return run_bytes / (options.share_max * static_cast<double>(row_bytes) + 1);
}

PlannedMerge PlanGroupMerge(size_t index, const GroupEntry& group, const RunOptions& options,
                            double progress) {
  using enum PlannedMerge::Urgency;
  const MergeTarget fewer_runs =
      group.runs.has_full_tier ? MergeTarget::kNextTier : MergeTarget::kRows;
  if (RunFill(group, options, 0) > kOverdueRunFill) return {index, MergeTarget::kRows, kOverdue};
  if (group.runs.count > kOverdueFullTiers * options.fan_in) return {index, fewer_runs, kOverdue};
  const bool due = group.runs.has_full_tier || RunFill(group, options, progress) > 1;
  return {index, fewer_runs, due ? kDue : kOptional};
}

}  // namespace

std::optional<PlannedMerge> PlanMerge(std::span<const GroupEntry> groups, const RunOptions& options,
                                      double progress, const std::set<size_t>& skipped) {
  const auto rank = [&](const PlannedMerge& merge) {
    return std::pair(merge.urgency, RunFill(groups[merge.index], options, progress));
  };
  std::optional<PlannedMerge> best;
  for (size_t i = 0; i < groups.size(); ++i) {
    if (groups[i].runs.count == 0 || skipped.contains(i)) continue;
    const PlannedMerge merge = PlanGroupMerge(i, groups[i], options, progress);
    if (!best.has_value() || rank(merge) > rank(*best)) best = merge;
  }
  return best;
}

}  // namespace sixfold::storage
