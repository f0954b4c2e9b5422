#include "storage/backup/upload/writer_clock.h"

#include <algorithm>
#include <utility>

namespace sixfold::storage::backup {

void WriterClock::ContinueFrom(const Head& head) {
  const std::vector<ClockSegment>& segments = head.clocks.segments();
  last_us_ =
      std::max(head.last_log.last_commit_us, segments.empty() ? 0 : segments.back().commit_us);
  offset_us_ = head.clocks.OffsetAt(last_us_);
  // An older release may have dated its last commits in the future.
  lower_.Set(segments.empty() ? std::min(last_us_, clock_.WallMicros()) : last_us_);
  upper_.reset();
  caught_up_ns_.reset();
  follows_batch_ = false;
}

void WriterClock::OnBatch(const BatchView& batch, Head* head) {
  const BatchHeader& header = batch.header();
  // Old releases recorded no commit time, and no writer has sent the seed of a restored volume.
  if (header.commit_time_us == 0 || header.sent_ns == 0) return;
  const ClockSegment segment{header.commit_time_us,
                             {batch.clock_time_us(), static_cast<int64_t>(header.sent_ns / 1000)},
                             std::min(last_us_, header.commit_time_us - 1),
                             (header.flags & kBatchMajorityClock) != 0};
  UpdateBounds(header);
  if (!follows_batch_ || header.opens_epoch() || segment.offset_us() != offset_us_)
    head->clocks.Add(segment);
  // The time that was claimed with the previous offset may cover commits that are yet to come.
  if (segment.offset_us() != offset_us_)
    head->latest_us = std::min(head->latest_us, std::max(segment.commit_us, head->earliest_us));
  last_us_ = segment.commit_us;
  offset_us_ = segment.offset_us();
  follows_batch_ = true;
}

void WriterClock::UpdateBounds(const BatchHeader& header) {
  if (!follows_batch_ || header.opens_epoch()) {
    lower_.Set(header.commit_time_us);
    upper_.reset();
  }
  lower_.Advance(header.commit_time_us);
  if (!caught_up_ns_) return;
  const auto age_us = static_cast<int64_t>((clock_.MonotonicNanos() - *caught_up_ns_) / 1000);
  const int64_t upper_us = header.commit_time_us + age_us;
  // A batch may have been delayed, and the monotonic clocks of two hosts drift apart. Either makes
  // the bounds contradict each other, so the wider ones apply.
  lower_.Set(std::min(lower_.NowUs(), upper_us));
  if (!upper_) upper_.emplace(clock_);
  upper_->Advance(upper_us);
}

int64_t WriterClock::SkewUs() const {
  const int64_t own_us = clock_.WallMicros() + offset_us_;
  const bool is_plausible = own_us >= lower_.NowUs() - kClockSkewUs &&
                            (!upper_ || own_us <= upper_->NowUs() + kClockSkewUs);
  return is_plausible ? 0 : lower_.NowUs() - own_us;
}

int64_t WriterClock::NowUs() const {
  // This host's clock may not have made the steps of the writer's, so close bounds are preferred.
  const bool has_close_bounds = upper_ && upper_->NowUs() - lower_.NowUs() <= kClockSkewUs;
  if ((offset_us_ != 0 && has_close_bounds) || SkewUs() != 0) return lower_.NowUs();
  return clock_.WallMicros() + offset_us_;
}

}  // namespace sixfold::storage::backup
