// Reads the placement that a base store has, for the operations that work on one checkpoint. The
// functions must not run concurrently with a checkpoint.
#pragma once

#include "storage/placement/placement.h"

namespace sixfold::storage {

class BaseStore;

/// Returns the placement of `volume` at the applied LSN of `base`. Its version is 0 unless it has
/// additional nodes. Returns NotHeld() if the base store of `node` lacks the system rows or a key
/// that it owns, which without such a placement is any key.
StatusOr<Placement> ReadStoredPlacement(const BaseStore& base, const Uuid& volume,
                                        std::string_view node);

/// Returns the first placement of a clone whose ID is `volume`. Its nodes have the names and the
/// ranges that they have in `parent`. Their first reports supply their addresses.
Placement PlacementOfClone(Placement parent, const Uuid& volume);

/// Returns the system rows and the keys that `node` owns, divided wherever an owner changes in any
/// AZ. All nodes that have a key therefore have it in the same range.
std::vector<KeySpan> ComparedRanges(const Placement& placement, std::string_view node);

}  // namespace sixfold::storage
