#include "storage/copy/manifest/placement.h"

#include <algorithm>

namespace sixfold::storage {
namespace {

// The lock file and the preallocated space of a group. Counting them also spreads empty groups.
constexpr uint64_t kGroupOverheadBytes = 2 << 20;
// A move must leave its destination below this share of the load that its source had.
constexpr double kRebalanceThreshold = 0.9;

double LoadWith(const UsageByMount& usage, const DataMount& mount, uint64_t more_bytes) {
  const auto found = usage.find(mount.label);
  const MountUsage used = found == usage.end() ? MountUsage() : found->second;
  return static_cast<double>(used.bytes + used.groups * kGroupOverheadBytes + more_bytes) /
         static_cast<double>(std::max<uint64_t>(mount.capacity_bytes, 1));
}

/// Returns the mount that would have the lowest load with the group, or null if none accepts it.
/// With `needs_room`, the mount must also have space for the group to double.
const DataMount* LeastLoaded(const UsageByMount& usage, const std::vector<DataMount>& mounts,
                             uint64_t bytes, bool needs_room) {
  const uint64_t size = bytes + kGroupOverheadBytes;
  const DataMount* best = nullptr;
  for (const DataMount& mount : mounts) {
    if (!mount.accepts_groups || (needs_room && mount.available_bytes < 2 * size)) continue;
    if (best == nullptr || LoadWith(usage, mount, size) < LoadWith(usage, *best, size))
      best = &mount;
  }
  return best;
}

/// Returns the move of the largest group of `from` that can move.
std::optional<PlannedMove> PlanMoveOff(const DataMount& from, const std::vector<GroupEntry>& groups,
                                       const UsageByMount& usage,
                                       const std::vector<DataMount>& mounts) {
  std::optional<PlannedMove> best;
  for (size_t i = 0; i < groups.size(); ++i) {
    const GroupEntry& group = groups[i];
    if (group.mount != from.label || (best && groups[best->index].bytes >= group.bytes)) continue;
    const DataMount* const to = LeastLoaded(usage, mounts, group.bytes, /*needs_room=*/true);
    if (to == nullptr) continue;
    const bool evens_out = LoadWith(usage, *to, group.bytes + kGroupOverheadBytes) <
                           kRebalanceThreshold * LoadWith(usage, from, 0);
    if (!from.accepts_groups || evens_out) best = {i, to->label};
  }
  return best;
}

}  // namespace

UsageByMount UsageOf(const std::vector<GroupEntry>& groups) {
  UsageByMount usage;
  for (const GroupEntry& group : groups) {
    MountUsage& used = usage[group.mount];
    ++used.groups;
    used.bytes += group.bytes;
  }
  return usage;
}

MountLabel PlaceGroup(const UsageByMount& usage, const std::vector<DataMount>& mounts,
                      uint64_t bytes) {
  for (const bool needs_room : {true, false}) {
    if (const DataMount* mount = LeastLoaded(usage, mounts, bytes, needs_room)) return mount->label;
  }
  return kHomeMount;
}

std::optional<PlannedMove> PlanMove(const std::vector<GroupEntry>& groups,
                                    const std::vector<DataMount>& mounts) {
  const UsageByMount usage = UsageOf(groups);
  std::vector<DataMount> sources = mounts;
  std::ranges::stable_sort(sources, std::less(), [&](const DataMount& mount) {
    return std::pair(mount.accepts_groups, -LoadWith(usage, mount, 0));
  });
  for (const DataMount& from : sources) {
    if (const auto move = PlanMoveOff(from, groups, usage, mounts)) return move;
  }
  return std::nullopt;
}

}  // namespace sixfold::storage
