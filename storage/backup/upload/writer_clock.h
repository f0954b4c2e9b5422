// Follows the writer's clock through the batches of the log, because the backup process may run on
// another host, and either clock may be wrong (docs/internals/commit-times.md).
//
// A batch was stamped before it was fetched, and normally after the last survey that it was not
// part of. This gives two bounds for the current commit time that need no system clock.
//
// One thread at a time.
#pragma once

#include <optional>

#include "storage/backup/format/backup_objects.h"
#include "storage/log/time/commit_clock.h"

namespace sixfold::storage::backup {

class WriterClock {
 public:
  /// `clock` must outlive this object.
  explicit WriterClock(const Clock& clock) : clock_(clock), lower_(clock) {}

  /// Starts again at the end of the log of `head`. The next batch need not follow that log.
  void ContinueFrom(const Head& head);
  /// Processes the next batch, and records in `head` if it starts a clock segment.
  void OnBatch(const BatchView& batch, Head* head);
  /// Records that all batches have been processed that existed at the monotonic time `survey_ns`.
  void OnCaughtUp(uint64_t survey_ns) { caught_up_ns_ = survey_ns; }

  /// Returns a commit time that has certainly been reached, or 0. History expires by it.
  int64_t ReachedUs() const { return lower_.NowUs(); }
  /// Returns the best estimate of the current commit time.
  int64_t NowUs() const;
  /// Returns the amount by which the writer's clock is ahead of this host's, or behind if it is
  /// negative. Returns 0 unless that is known to exceed kClockSkewUs.
  int64_t SkewUs() const;

 private:
  void UpdateBounds(const BatchHeader& header);

  const Clock& clock_;
  CommitClock lower_;
  std::optional<CommitClock> upper_;
  std::optional<uint64_t> caught_up_ns_;
  int64_t last_us_ = 0;    // The commit time of the last batch.
  int64_t offset_us_ = 0;  // The offset of its segment.
  bool follows_batch_ = false;
};

}  // namespace sixfold::storage::backup
