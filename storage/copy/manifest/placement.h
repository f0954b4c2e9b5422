// Decides on which mount each protection group of a base store belongs. The load of a mount is the
// size of its groups divided by its capacity, and the aim is an equal load on all mounts that
// accept groups. The decisions depend only on the arguments, and no disk is accessed.
#pragma once

#include <optional>
#include <vector>

#include "storage/copy/manifest/manifest.h"

namespace sixfold::storage {

/// The groups that a base store has on one mount.
struct MountUsage {
  size_t groups = 0;
  uint64_t bytes = 0;
};
using UsageByMount = std::map<MountLabel, MountUsage>;

/// Adds up the groups on each mount.
UsageByMount UsageOf(const std::vector<GroupEntry>& groups);

/// Returns the mount for a new group of about `bytes`. It prefers mounts that have room for it.
/// Returns kHomeMount if no mount accepts groups.
MountLabel PlaceGroup(const UsageByMount& usage, const std::vector<DataMount>& mounts,
                      uint64_t bytes);

struct PlannedMove {
  size_t index;  // The group's index in the map.
  MountLabel to;
};

/// Returns the next move, or nullopt if none is needed or no mount has room for one. Groups on
/// mounts that accept none come first. Any other move lowers the highest load noticeably, so a
/// series of moves always ends.
std::optional<PlannedMove> PlanMove(const std::vector<GroupEntry>& groups,
                                    const std::vector<DataMount>& mounts);

}  // namespace sixfold::storage
