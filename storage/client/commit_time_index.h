// Writes and searches the commit time index, which maps times to LSNs (storage/log/window_rows.h).
// Its rows ascend by time and by LSN alike.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "storage/client/volume_history.h"

namespace sixfold::storage {

/// An upper bound of the size of the record that EncodeCommitTimeRecord() returns.
inline constexpr size_t kCommitTimeRecordBytesMax = 128;

/// Returns the commit record that adds the time of a batch to the index. It must be the last record
/// of that batch.
std::string EncodeCommitTimeRecord(Epoch epoch, int64_t time_us);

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

 private:
  StatusOr<std::optional<CommitPoint>> CurrentRow() const;

  const std::unique_ptr<RowCursor> cursor_;
};

}  // namespace sixfold::storage
