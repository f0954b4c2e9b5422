#include "storage/client/commit_time_index.h"

#include <map>

#include "core/base/check.h"
#include "storage/log/record.h"
#include "storage/log/window_rows.h"

namespace sixfold::storage {

std::string EncodeCommitTimeRecord(Epoch epoch, int64_t time_us,
                                   std::span<const ClockSegment> segments) {
  const std::string key = CommitTimeKey(time_us);
  std::map<std::string, std::string> rows;
  for (const ClockSegment& segment : segments) segment.EncodeTo(&rows[ClockSegmentKey(segment)]);
  std::vector<Mutation> puts = {{MutationKind::kPut, key, ""}};
  for (const auto& row : rows) puts.push_back({MutationKind::kPut, row.first, row.second});
  std::string record;
  EncodeRecord({.epoch = epoch}, puts, {}, &record);
  CHECK_LE(record.size(), kCommitTimeRecordBytesMax);
  return record;
}

std::string ClockSegmentKey(const ClockSegment& segment) {
  std::string key(kClockSegmentPrefix);
  PutBigEndian64(&key, static_cast<uint64_t>(segment.commit_us));
  return key;
}

StatusOr<std::vector<ClockSegment>> ReadClockSegments(ReadView& view) {
  const std::string end = ClockSegmentKey({.commit_us = INT64_MAX});
  const auto cursor = view.NewCursor(kClockSegmentPrefix, end);
  std::vector<ClockSegment> segments;
  RETURN_IF_ERROR(cursor->SeekForward(kClockSegmentPrefix));
  while (cursor->Valid()) {
    ByteReader in(cursor->row().value);
    const std::optional<ClockSegment> segment = ClockSegment::Decode(in);
    if (!segment) return Corrupt("the clock segment at LSN {} is malformed", cursor->row().lsn);
    segments.push_back(*segment);
    RETURN_IF_ERROR(cursor->Next());
  }
  return segments;
}

CommitTimeIndex::CommitTimeIndex(ReadView& view)
    : cursor_(view.NewCursor(CommitTimeKey(0), CommitTimeKey(INT64_MAX) + '\0')) {}

StatusOr<std::optional<CommitPoint>> CommitTimeIndex::CurrentRow() const {
  if (!cursor_->Valid()) return std::nullopt;
  ASSIGN_OR_RETURN(const int64_t time_us, DecodeCommitTimeKey(cursor_->row().key));
  return CommitPoint{cursor_->row().lsn, time_us};
}

StatusOr<CommitTimeIndex::Neighbours> CommitTimeIndex::AroundTime(int64_t time_us) {
  const std::string later = time_us < 0 ? CommitTimeKey(0) : CommitTimeKey(time_us) + '\0';
  Neighbours rows;
  RETURN_IF_ERROR(cursor_->SeekBackward(later));
  ASSIGN_OR_RETURN(rows.before, CurrentRow());
  RETURN_IF_ERROR(cursor_->SeekForward(later));
  ASSIGN_OR_RETURN(rows.after, CurrentRow());
  return rows;
}

StatusOr<int64_t> CommitTimeIndex::NewestTime() {
  RETURN_IF_ERROR(cursor_->SeekBackward(""));
  ASSIGN_OR_RETURN(const std::optional<CommitPoint> last, CurrentRow());
  return last.value_or(CommitPoint()).time_us;
}

/// Bisects the range of times. Each probe narrows it to the time of a row.
StatusOr<CommitTimeIndex::Neighbours> CommitTimeIndex::AroundLsn(Lsn lsn) {
  int64_t low = -1, high = INT64_MAX - 1;
  while (true) {
    ASSIGN_OR_RETURN(const Neighbours rows, AroundTime(low + (high - low) / 2));
    if (rows.before.has_value() && rows.before->lsn > lsn) {
      high = rows.before->time_us - 1;
    } else if (rows.after.has_value() && rows.after->lsn <= lsn) {
      low = rows.after->time_us;
    } else {
      return rows;
    }
    if (low > high) return Corrupt("the commit time index is out of order near LSN {}", lsn);
  }
}

}  // namespace sixfold::storage
