#include "storage/copy/history/history_scrubber.h"

namespace sixfold::storage {

StatusOr<HistoryScrubber::Step> HistoryScrubber::Advance(BaseStore& base, size_t bytes) {
  const Manifest manifest = base.manifest();
  const GroupMap& map = manifest.map;
  size_t index = map.IndexOf(begin_);
  // A group with nothing to trim has no history, and need not be opened.
  while (index + 1 < map.size() && manifest.groups[index].untrimmed == kMaxLsn) ++index;
  begin_ = map.group(index).begin;
  if (group_ != map.group(index).id) position_ = {};
  group_ = map.group(index).id;
  auto step = CheckGroup(base, index, bytes);
  if (step.ok() && step->corruption.ok() && position_.part != HistoryPosition::Part::kEnd)
    return step;
  position_ = {};
  if (step.ok() && !step->corruption.ok()) return step;  // The group may have more such entries.
  begin_ = map.group(index).end;
  if (step.ok()) step->ends_pass = begin_.empty();
  return step;
}

StatusOr<HistoryScrubber::Step> HistoryScrubber::CheckGroup(BaseStore& base, size_t index,
                                                            size_t bytes) {
  ASSIGN_OR_RETURN(const auto group, base.OpenGroup(index));
  // A crash may have come between a loss of history and the record of that loss.
  const bool interrupted = base.totals().highest > base.applied_lsn();
  if (!interrupted && group->window_floor() > base.window_floor())
    RETURN_IF_ERROR(base.MarkWindowLost());
  ASSIGN_OR_RETURN(auto read, group->BeginRead());
  ASSIGN_OR_RETURN(const auto checked,
                   CheckHistory(read->get(), group->tables(), bytes, &position_));
  read.reset();
  if (!checked.corruption.ok()) RETURN_IF_ERROR(base.DiscardHistory(index, position_));
  return Step{checked.bytes, checked.corruption};
}

}  // namespace sixfold::storage
