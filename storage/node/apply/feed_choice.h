// Chooses which copy of an AZ feeds the recent layer, and from which base store the layer restarts
// when no copy can feed it. The recent layer holds the newest row versions in shared memory, and
// feeding it means applying a copy's log to it. A base store holds a copy's checkpointed rows.
// These functions are pure.
//
// The recent layer must cover every change above the applied LSN of the base store with which it is
// read. It is therefore fed only from a log that starts at or below the layer's position. If no log
// does, and a base store is further ahead because it was rebuilt from a peer, the layer restarts
// from that base store. The layer never moves backward.
#pragma once

#include <optional>
#include <span>

#include "core/base/ids.h"

namespace sixfold::storage {

/// Describes the positions of one copy.
struct FeedSource {
  bool serves = false;  // The copy is healthy, has a base store, and is not being rebuilt.
  Lsn log_start;        // The lowest LSN that its log still holds.
  Lsn applicable;       // The LSN up to which its log may be applied.
  Lsn base_applied;     // The LSN up to which its base store is checkpointed.
};

/// Returns the index of the copy whose log continues from `position` without a gap and reaches
/// furthest. Returns nullopt if no log continues from there.
std::optional<size_t> ChooseFeed(std::span<const FeedSource> sources, Lsn position);

/// Returns the LSN at which a new recent layer starts, or nullopt if no copy is serving. It is the
/// LSN of the lowest base store from which a log leads up to the highest one, so that as many
/// copies as possible can be checkpointed from the layer.
std::optional<Lsn> ChooseStart(std::span<const FeedSource> sources);

/// Returns the LSN from which to replay the log into a layer that readers still use, and that
/// covers (covered_from, applied]. It is the LSN of the lowest base store with which the layer can
/// be read. Returns nullopt if there is no such base store.
std::optional<Lsn> ChooseReplay(std::span<const FeedSource> sources, Lsn covered_from, Lsn applied);

}  // namespace sixfold::storage
