// Writes and searches the commit time index, which maps times to LSNs (storage/log/window_rows.h).
// Its rows ascend by time and by LSN alike. They are accompanied by a row for each clock segment,
// which relates their times to the writer's clock.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/client/volume_history.h"
#include "storage/log/time/clock_history.h"

namespace sixfold::storage {

/// An upper bound of the size of the record that EncodeCommitTimeRecord() returns.
inline constexpr size_t kCommitTimeRecordBytesMax = 160;

/// Returns the commit record that adds the time of a batch to the index. It must be the last record
/// of that batch. It also stores `segments`, of which there are at most two.
std::string EncodeCommitTimeRecord(Epoch epoch, int64_t time_us,
                                   std::span<const ClockSegment> segments = {});

/// Returns the key of a segment's row.
std::string ClockSegmentKey(const ClockSegment& segment);
/// Returns the stored segments in ascending order. Fails with DataLoss if one is malformed.
StatusOr<std::vector<ClockSegment>> ReadClockSegments(ReadView& view);

/// Searches the index in a view, which must outlive this object. One thread at a time.
class CommitTimeIndex {
 public:
  /// The rows on both sides of a position in the index.
  struct Neighbours {
    std::optional<CommitPoint> before;
    std::optional<CommitPoint> after;
  };

  explicit CommitTimeIndex(ReadView& view);

  /// Returns the last row whose time is at most `time_us`, and the row after it.
  StatusOr<Neighbours> AroundTime(int64_t time_us);
  /// Returns the last row whose LSN is at most `lsn`, and the row after it.
  StatusOr<Neighbours> AroundLsn(Lsn lsn);
  /// Returns the time of the last row, or 0 if there is none.
  StatusOr<int64_t> NewestTime();

 private:
  StatusOr<std::optional<CommitPoint>> CurrentRow() const;

  const std::unique_ptr<RowCursor> cursor_;
};

}  // namespace sixfold::storage
