#include "storage/log/time/clock_history.h"

#include <algorithm>
#include <cstdlib>
#include <numeric>
#include <span>

#include "core/base/sim_hooks.h"

namespace sixfold::storage {
namespace {

constexpr int kClockReadAttempts = 10;
constexpr uint64_t kClockReadNs = 200'000;
/// A clock that is still wrong can return to the setting of one of this many expired segments.
constexpr size_t kExpiredSegmentsKept = 8;

/// Stands for the log before the first segment. No real reading agrees with it.
constexpr ClockSegment kUnrecordedSegment{.reading = {.monotonic_us = -kTimeMaxUs}};

/// The positions of the first and the last segment that have one setting of the clock.
struct SettingExtent {
  size_t first = 0;
  size_t last = 0;
};

/// Returns for each segment the extent of those whose readings agree with its own.
std::vector<SettingExtent> FindSettingExtents(std::span<const ClockSegment> segments) {
  std::vector<size_t> order(segments.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, {}, [&](size_t i) { return segments[i].reading.origin_us(); });
  std::vector<SettingExtent> extents(segments.size());
  for (auto begin = order.begin(); begin != order.end();) {
    const auto end = std::find_if_not(begin, order.end(), [&](size_t i) {
      return segments[i].reading.AgreesWith(segments[*begin].reading);
    });
    const auto [first, last] = std::minmax_element(begin, end);
    for (; begin != end; ++begin) extents[*begin] = {*first, *last};
  }
  return extents;
}

/// Returns the positions within `outer` of the segments that have another setting than its first
/// one, but share a monotonic clock with a segment of that setting.
std::vector<size_t> FindDeviations(std::span<const ClockSegment> segments, SettingExtent outer) {
  const ClockReading setting = segments[outer.first].reading;
  const auto agrees = [&](const ClockSegment& each) { return each.reading.AgreesWith(setting); };
  std::vector<size_t> deviations;
  for (size_t begin = outer.first, end = begin; begin <= outer.last; begin = end) {
    ++end;
    while (end <= outer.last && segments[end - 1].MeasuredUntil(segments[end])) ++end;
    if (std::ranges::none_of(segments.subspan(begin, end - begin), agrees)) continue;
    for (size_t i = begin; i < end; ++i) {
      if (!agrees(segments[i])) deviations.push_back(i);
    }
  }
  return deviations;
}

}  // namespace

/// A thread that is preempted between the two clocks would see a step that has not happened.
ClockReading ClockReading::Take(const Clock& clock) {
  for (int attempt = 1;; ++attempt) {
    const uint64_t before_ns = clock.MonotonicNanos();
    const int64_t clock_us = clock.WallMicros();
    if (clock.MonotonicNanos() - before_ns <= kClockReadNs || attempt == kClockReadAttempts)
      return {clock_us, static_cast<int64_t>(before_ns / 1000)};
  }
}

bool ClockReading::AgreesWith(const ClockReading& other) const {
  return std::abs(origin_us() - other.origin_us()) <= kClockStepUs;
}

/// The monotonic clocks are the same if the commit times or the clock times confirm them.
std::optional<int64_t> ClockSegment::MeasuredUntil(const ClockSegment& next) const {
  const int64_t elapsed_us = next.reading.monotonic_us - reading.monotonic_us;
  const bool confirmed = std::abs(next.commit_us - commit_us - elapsed_us) <= kClockStepUs ||
                         reading.AgreesWith(next.reading);
  return confirmed && elapsed_us >= 0 ? std::optional(elapsed_us) : std::nullopt;
}

void ClockSegment::EncodeTo(std::string* out) const {
  for (const int64_t time_us : {commit_us, reading.clock_us, reading.monotonic_us, previous_us})
    PutFixed(out, time_us);
  PutFixed(out, static_cast<uint8_t>(by_majority));
}

std::optional<ClockSegment> ClockSegment::Decode(ByteReader& in) {
  int64_t times_us[4];
  for (int64_t& time_us : times_us) {
    time_us = in.Fixed<int64_t>();
    if (time_us < 0 || time_us > kTimeMaxUs) return std::nullopt;
  }
  const bool by_majority = in.Fixed<uint8_t>() != 0;
  if (!in.ok()) return std::nullopt;
  return ClockSegment{times_us[0], {times_us[1], times_us[2]}, times_us[3], by_majority};
}

void ClockHistory::Add(const ClockSegment& segment) {
  segments_.resize(PositionOf(segment.commit_us - 1));
  if (segments_.empty() || segments_.back().offset_us() != segment.offset_us() ||
      !segments_.back().reading.AgreesWith(segment.reading))
    segments_.push_back(segment);
}

void ClockHistory::ForgetBefore(int64_t commit_us) {
  const std::vector<ClockSegment> corrected = CorrectedSegments();
  size_t kept = PositionOf(commit_us);
  kept -= std::min(kept, kExpiredSegmentsKept);
  // A correction depends on the segment before the wrong ones.
  while (kept > 1 && corrected[kept] != segments_[kept - 1]) --kept;
  if (kept > 1) segments_.erase(segments_.begin(), segments_.begin() + std::ptrdiff_t(kept - 1));
}

std::vector<ClockSegment> ClockHistory::CorrectedSegments() const {
  std::vector<ClockSegment> segments = {kUnrecordedSegment};
  segments.insert(segments.end(), segments_.begin(), segments_.end());
  const std::vector<SettingExtent> extents = FindSettingExtents(segments);
  for (size_t i = 0; i < segments.size(); ++i) {
    const SettingExtent outer = extents[i];
    if (outer.first != i) continue;
    // If two settings of one host alternate and neither encloses the other, either may be the right
    // one.
    const std::vector<size_t> deviations = FindDeviations(segments, outer);
    const auto is_enclosed = [&](size_t inner) {
      return extents[inner].first >= outer.first && extents[inner].last <= outer.last;
    };
    if (!std::ranges::all_of(deviations, is_enclosed)) continue;
    for (const size_t wrong : deviations) {
      ClockReading& reading = segments[wrong].reading;
      // Commit times continue across a step. They are more exact than the setting, which may be
      // that of another host that was booted at nearly the same time.
      reading.clock_us = segments[wrong].commit_us - segments[wrong - 1].offset_us();
      if (!reading.AgreesWith(segments[i].reading))
        reading.clock_us = segments[i].reading.origin_us() + reading.monotonic_us;
    }
  }
  return segments;
}

size_t ClockHistory::PositionOf(int64_t commit_us) const {
  return std::ranges::upper_bound(segments_, commit_us, {}, &ClockSegment::commit_us) -
         segments_.begin();
}

int64_t ClockHistory::OffsetAt(int64_t commit_us) const {
  const size_t position = PositionOf(commit_us);
  return position == 0 ? 0 : segments_[position - 1].offset_us();
}

int64_t ClockHistory::ClockTimeOf(int64_t commit_us) const {
  return commit_us - CorrectedSegments()[PositionOf(commit_us)].offset_us();
}

int64_t ClockHistory::CommitTimeBefore(int64_t commit_us, int64_t elapsed_us) const {
  if (SIM_BROKEN(kExpiryFollowsClock)) return commit_us - elapsed_us;
  const std::vector<ClockSegment> segments = CorrectedSegments();
  int64_t time_us = commit_us - elapsed_us;
  for (size_t i = PositionOf(commit_us); i > 0 && time_us < segments[i].commit_us; --i) {
    const ClockSegment &earlier = segments[i - 1], &later = segments[i];
    // An older release may have dated its last commits in the future.
    const int64_t end_us =
        std::min(later.previous_us, i == 1 ? later.reading.clock_us : kTimeMaxUs);
    const int64_t length_us =
        earlier.MeasuredUntil(later).value_or(std::max<int64_t>(end_us - earlier.commit_us, 0));
    const int64_t remaining_us = later.commit_us - time_us;
    time_us = std::min(earlier.commit_us + length_us - remaining_us, later.commit_us - 1);
  }
  return time_us;
}

}  // namespace sixfold::storage
