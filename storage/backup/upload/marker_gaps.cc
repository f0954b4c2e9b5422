#include "storage/backup/upload/marker_gaps.h"

#include <algorithm>

#include "storage/log/record_compression.h"
#include "storage/log/system_keys.h"

namespace sixfold::storage::backup {

namespace {

bool IsOpenMarkerGap(const Gap& gap) {
  return gap.before_us == Gap::kNoEnd &&
         (gap.cause == Gap::Cause::kBacktrack || gap.cause == Gap::Cause::kSeeding);
}

void RecordMarkerChange(Gap::Cause cause, bool exists, int64_t time_us, Head* head) {
  const auto gap = std::ranges::find_if(
      head->gaps, [&](const Gap& each) { return each.cause == cause && each.Contains(time_us); });
  if (gap == head->gaps.end() && exists)
    head->AddGap({cause, time_us - 1, Gap::kNoEnd});
  else if (gap != head->gaps.end() && !exists)
    gap->before_us = time_us;
}

/// The mutations of a record are sorted, so this reads only the first one of an ordinary commit.
void RecordMarkerChanges(const RecordView& record, int64_t time_us, Head* head) {
  MutationCursor mutations = record.mutations();
  for (Mutation row; mutations.Next(&row) && row.key <= kSeedingMarkerKey;) {
    if (row.key != kBacktrackMarkerKey && row.key != kSeedingMarkerKey) continue;
    const bool exists = row.kind != MutationKind::kDelete;
    // A large transaction may never commit, and its gap would then never end.
    if (exists && record.is_part()) continue;
    RecordMarkerChange(row.key == kSeedingMarkerKey ? Gap::Cause::kSeeding : Gap::Cause::kBacktrack,
                       exists, time_us, head);
  }
}

Status RecordMarkersOf(const RecordView& record, int64_t time_us, Head* head) {
  if (record.kind() != RecordKind::kCommit) return OkStatus();
  if (!record.is_compressed()) {
    RecordMarkerChanges(record, time_us, head);
  } else if (std::ranges::any_of(head->gaps, IsOpenMarkerGap)) {
    ASSIGN_OR_RETURN(const std::string expanded, ExpandRecord(record));
    std::string_view bytes = expanded;
    ASSIGN_OR_RETURN(const RecordView part, RecordView::Parse(&bytes, Lsn()));
    RecordMarkerChanges(part, time_us, head);
  }
  return OkStatus();
}

}  // namespace

Status RecordMarkerGaps(const BatchView& batch, Head* head) {
  return batch.ForEachRecord([&](const RecordView& record) {
    return RecordMarkersOf(record, batch.header().commit_time_us, head);
  });
}

}  // namespace sixfold::storage::backup
