#include "storage/client/writer/commit_sequence.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

void CommitSequence::ContinueFrom(const CommitStamp& last, const ClockComparison& clocks) {
  last_ = last;
  opening_clocks_ = clocks;
  new_segments_.clear();
  if (!clocks.is_doubtful()) return;
  log::Warning(
      "the system clock differs by {} s from that of another host, which counts as a jump; "
      "synchronize the clocks",
      std::abs(clocks.difference_us) / 1'000'000);
}

bool CommitSequence::IsStep(const ClockReading& now) const {
  return std::abs(now.origin_us() - origin_us_) > kClockStepUs && !SIM_BROKEN(kClockStepIgnored);
}

void CommitSequence::StartSegment(const ClockReading& now, int64_t commit_us, bool by_majority) {
  int64_t offset_us = std::max(commit_us, last_.time_us + 1) - now.clock_us;
  if (std::abs(offset_us) < kClockStepUs / 2) offset_us = 0;
  commit_us = std::max(now.clock_us + offset_us, last_.time_us + 1);
  segment_ = {commit_us, {commit_us - offset_us, now.monotonic_us}, last_.time_us, by_majority};
  origin_us_ = now.origin_us();
  new_segments_.push_back(segment_);
}

void CommitSequence::Stamp(uint64_t commits, BatchHeader* header) {
  ClockReading now = ClockReading::Take(clock_);
  if (const auto clocks = std::exchange(opening_clocks_, std::nullopt)) {
    if (clocks->is_doubtful()) now.clock_us += clocks->difference_us;
    if (clocks->is_outvoted()) header->flags |= kBatchMajorityClock;
    StartSegment(now, now.clock_us, clocks->is_outvoted());
  } else if (IsStep(now)) {
    const int64_t step_us = now.origin_us() - origin_us_;
    log::Warning(
        "the system clock has jumped {} by {} ms; AS OF TIMESTAMP, backtracks and restores refuse "
        "the times that this makes ambiguous",
        step_us > 0 ? "forward" : "back", std::abs(step_us) / 1'000);
    StartSegment(now, now.clock_us - step_us + segment_.offset_us(), /*by_majority=*/false);
  }
  last_ = {std::max(now.clock_us + segment_.offset_us(), last_.time_us + 1),
           last_.number + commits};
  header->sent_ns = static_cast<uint64_t>(now.monotonic_us) * 1000;
  header->commit_time_us = last_.time_us;
  header->commit_number = last_.number;
}

}  // namespace sixfold::storage
