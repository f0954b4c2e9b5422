#include "storage/node/apply/feed_choice.h"

#include <algorithm>

#include "storage/log/batch.h"

namespace sixfold::storage {

namespace {

/// Returns true if the copy is serving and its log reaches back to `position`. An empty base store
/// is at LSN 0, which lies below the first batch of a volume.
bool LogReaches(const FeedSource& source, Lsn position) {
  return source.serves && source.log_start <= std::max(position, kFirstLogLsn);
}

}  // namespace

std::optional<size_t> ChooseFeed(std::span<const FeedSource> sources, Lsn position) {
  std::optional<size_t> best;
  for (size_t i = 0; i < sources.size(); ++i) {
    if (!LogReaches(sources[i], position) || sources[i].applicable <= position) continue;
    if (!best.has_value() || sources[i].applicable > sources[*best].applicable) best = i;
  }
  return best;
}

std::optional<Lsn> ChooseStart(std::span<const FeedSource> sources) {
  std::optional<Lsn> highest;
  for (const FeedSource& source : sources) {
    if (source.serves) highest = std::max(highest.value_or(Lsn()), source.base_applied);
  }
  std::optional<Lsn> start = highest;
  for (const FeedSource& base : sources) {
    if (!base.serves || base.base_applied >= *start) continue;
    const bool leads_up = std::any_of(sources.begin(), sources.end(), [&](const FeedSource& log) {
      return LogReaches(log, base.base_applied) && log.applicable >= *highest;
    });
    if (leads_up) start = base.base_applied;
  }
  return start;
}

std::optional<Lsn> ChooseReplay(std::span<const FeedSource> sources, Lsn covered_from,
                                Lsn applied) {
  std::optional<Lsn> lowest;
  if (applied == Lsn()) return lowest;
  for (const FeedSource& source : sources) {
    if (!source.serves || source.base_applied < covered_from || source.base_applied > applied)
      continue;
    lowest = std::min(lowest.value_or(kMaxLsn), source.base_applied);
  }
  return lowest;
}

}  // namespace sixfold::storage
