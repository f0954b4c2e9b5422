#include "storage/log/time/time_map.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/sim_hooks.h"
#include "core/base/utc_time.h"

namespace sixfold::storage {
namespace {

/// Returns the last time that the clock is known to have shown during `segment`.
int64_t LastClockTime(const ClockSegment& segment, const ClockSegment& next) {
  if (segment.reading.AgreesWith(next.reading)) return next.reading.clock_us - 1;
  if (const auto elapsed_us = segment.MeasuredUntil(next))
    return segment.reading.clock_us + *elapsed_us - 1;
  return std::max(next.previous_us, segment.commit_us) - segment.offset_us();
}

/// Returns the same times as ascending periods that neither overlap nor touch.
std::vector<Period> MergePeriods(std::vector<Period> periods) {
  std::erase_if(periods, [](const Period& period) { return period.empty(); });
  std::ranges::sort(periods);
  std::vector<Period> merged;
  for (const Period& period : periods) {
    if (merged.empty() || period.from_us > merged.back().to_us + 1) merged.push_back(period);
    merged.back().to_us = std::max(merged.back().to_us, period.to_us);
  }
  return merged;
}

/// Appends the parts of `period` that are outside the ascending periods of `excluded`.
void AppendExcluding(Period period, const std::vector<Period>& excluded, std::vector<Period>* out) {
  auto next = std::ranges::lower_bound(excluded, period.from_us, {}, &Period::to_us);
  for (; next != excluded.end() && next->from_us <= period.to_us; ++next) {
    out->push_back({period.from_us, next->from_us - 1});
    period.from_us = next->to_us + 1;
  }
  out->push_back(period);
}

}  // namespace

Period Period::Within(const Period& other) const {
  return {std::max(from_us, other.from_us), std::min(to_us, other.to_us)};
}

TimeMap::TimeMap(const ClockHistory& history, Period extent, std::vector<Period> available,
                 std::optional<int64_t> now_us)
    : available_(std::move(available)), present_us_(history.ClockTimeOf(extent.to_us)) {
  const std::vector<ClockSegment> segments = history.CorrectedSegments();
  for (auto segment = segments.begin(); segment != segments.end(); ++segment) {
    const auto next = std::next(segment);
    const bool is_last = next == segments.end() || next->commit_us > extent.to_us;
    const int64_t offset_us = segment->offset_us();
    const Period commits =
        extent.Within({segment->commit_us, is_last ? extent.to_us : next->commit_us - 1});
    const int64_t end_us = is_last ? present_us_ : LastClockTime(*segment, *next);
    spans_.push_back({{commits.from_us - offset_us, commits.empty() ? -kTimeMaxUs : end_us},
                      commits,
                      offset_us});
    if (is_last) break;
  }
  AddOutages(segments, now_us);
  std::erase_if(spans_, [](const Span& span) { return span.clock.empty(); });
}

void TimeMap::AddOutages(const std::vector<ClockSegment>& segments, std::optional<int64_t> now_us) {
  const std::vector<Span> shown = spans_;
  for (size_t i = 0; i + 1 < spans_.size(); ++i) {
    if (shown[i].commits.empty() || segments[i].MeasuredUntil(segments[i + 1])) continue;
    const Period outage{shown[i].clock.to_us + 1, shown[i + 1].clock.from_us - 1};
    const auto overlaps = [&](const Span& span) { return !outage.Within(span.clock).empty(); };
    const bool is_now = now_us && outage.Contains(*now_us) && *now_us + kClockSkewUs < outage.to_us;
    const bool is_credible =
        segments[i + 1].by_majority || (!is_now && std::ranges::none_of(shown, overlaps));
    if (!outage.empty() && is_credible) spans_[i].clock.to_us = outage.to_us;
  }
}

StatusOr<int64_t> TimeMap::CommitTimeAt(int64_t clock_us) const {
  const Span* found = nullptr;
  bool follows_a_span = false;
  for (const Span& span : spans_) {
    follows_a_span |= span.clock.to_us < clock_us;
    if (!span.clock.Contains(clock_us)) continue;
    if (found != nullptr && !SIM_BROKEN(kRepeatedTimeAccepted))
      return UnsafeTimeError(clock_us, /*repeated=*/true);
    found = &span;
  }
  if (found != nullptr) return std::min(clock_us + found->offset_us, found->commits.to_us);
  if (follows_a_span && clock_us < present_us_)
    return UnsafeTimeError(clock_us, /*repeated=*/false);
  return absl::OutOfRangeError("that time is outside the retained history");
}

Status TimeMap::UnsafeTimeError(int64_t clock_us, bool repeated) const {
  const std::vector<Period> safe = SafePeriods();
  const auto later = std::ranges::upper_bound(safe, clock_us, {}, &Period::from_us);
  std::vector<std::string> nearest;
  if (later != safe.begin()) nearest.push_back(FormatUtcTime(std::prev(later)->to_us));
  if (later != safe.end() && later->from_us <= present_us_)
    nearest.push_back(FormatUtcTime(later->from_us));
  const char* const lead[] = {"No time is safe yet", "The nearest safe time is ",
                              "The nearest safe times are "};
  return InvalidArgument("that time is ambiguous, because the writer's clock {}. {}{}",
                         repeated ? "went back and showed it twice" : "jumped over it",
                         lead[nearest.size()], fmt::join(nearest, " and "));
}

std::vector<Period> TimeMap::RepeatedPeriods() const {
  std::vector<Span> spans = spans_;
  std::ranges::sort(spans, {}, &Span::clock);
  std::vector<Period> repeated;
  int64_t end_us = -kTimeMaxUs;
  for (const Span& span : spans) {
    repeated.push_back({span.clock.from_us, std::min(span.clock.to_us, end_us)});
    end_us = std::max(end_us, span.clock.to_us);
  }
  return MergePeriods(std::move(repeated));
}

std::vector<Period> TimeMap::SafePeriods() const {
  const std::vector<Period> repeated = RepeatedPeriods();
  std::vector<Period> safe;
  for (const Span& span : spans_) {
    for (const Period& available : available_) {
      const Period commits = available.Within(span.commits);
      if (commits.empty()) continue;
      const int64_t end_us =
          commits.to_us == span.commits.to_us ? span.clock.to_us : commits.to_us - span.offset_us;
      const Period clock = span.clock.Within({commits.from_us - span.offset_us, end_us});
      if (!clock.empty()) AppendExcluding(clock, repeated, &safe);
    }
  }
  return MergePeriods(std::move(safe));
}

int64_t TimeMap::RemainingRepetitionUs() const {
  std::vector<Period> shown;
  shown.reserve(spans_.size());
  for (const Span& span : spans_) shown.push_back(span.clock);
  for (const Period& period : MergePeriods(std::move(shown))) {
    if (period.Contains(present_us_)) return period.to_us - present_us_;
  }
  return 0;
}

}  // namespace sixfold::storage
