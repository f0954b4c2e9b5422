#include "core/engine/catalog/event_schedule.h"

#include <algorithm>
#include <charconv>

#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::catalog {
namespace {

using types::DateTime;
using types::Interval;

/// Returns the day and time fields of the interval in microseconds.
int64_t FixedStep(const Interval& interval) {
  constexpr int64_t kDaySeconds = 86'400;
  const int64_t seconds = static_cast<int64_t>(interval.day) * kDaySeconds +
                          static_cast<int64_t>(interval.hour) * 3600 +
                          static_cast<int64_t>(interval.minute) * 60 +
                          static_cast<int64_t>(interval.second);
  return seconds * types::kMicrosPerSecond + static_cast<int64_t>(interval.microsecond);
}

/// Converts a UTC time to the zone's local time. Both are in microseconds.
int64_t ToLocal(const types::TimeZone& zone, int64_t utc_us) {
  return utc_us + zone.OffsetAt(utc_us / types::kMicrosPerSecond) * types::kMicrosPerSecond;
}
int64_t ToUtc(const types::TimeZone& zone, int64_t local_us) {
  const int64_t seconds = local_us / types::kMicrosPerSecond;
  return zone.ToUtc(seconds) * types::kMicrosPerSecond + local_us % types::kMicrosPerSecond;
}

/// Returns the local time `months` months after the start, or 0 if it is out of range.
int64_t AddMonths(int64_t start_local_us, int64_t months) {
  DateTime at = types::UnpackDatetime(types::DatetimeFromUnixMicros(start_local_us));
  Interval interval;
  interval.month = static_cast<uint64_t>(months);
  if (!types::AddInterval(&at, interval, types::IntervalUnit::kMonth)) return 0;
  return types::UnixMicrosOfDatetime(types::PackDatetime(at));
}

int64_t NextByMonths(int64_t start, int64_t after, int64_t step) {
  const DateTime first = types::UnpackDatetime(types::DatetimeFromUnixMicros(start));
  const DateTime now = types::UnpackDatetime(types::DatetimeFromUnixMicros(after));
  const int64_t passed = (now.year - first.year) * 12 + now.month - first.month;
  // Start with the last run that is not in a later month than `after`. Its day and time determine
  // whether it or the following run is the next one.
  for (int64_t steps = std::max<int64_t>(0, passed / step);; ++steps) {
    const int64_t next = AddMonths(start, steps * step);
    if (next == 0 || next > after) return next;
  }
}

}  // namespace

bool ParseEventInterval(std::string_view amount, types::IntervalUnit unit, types::Interval* out) {
  if (types::IsCompositeUnit(unit)) {
    if (!types::ParseInterval(amount, unit, out)) return false;
  } else {
    int64_t number = 0;
    std::from_chars(amount.data(), amount.data() + amount.size(), number);
    if (number <= 0) return false;
    *out = types::IntervalOf(number, unit);
  }
  return !out->negative &&
         (out->year | out->month | out->day | out->hour | out->minute | out->second) != 0;
}

int64_t NextScheduledTime(const EventDef& event, int64_t after_us) {
  if (event.at_us != 0) return event.at_us > after_us ? event.at_us : 0;
  if (event.starts_us > after_us) return event.starts_us;
  Interval interval;
  if (!ParseEventInterval(event.every, event.unit, &interval)) return 0;
  const types::TimeZone* found = types::TimeZone::Find(event.time_zone);
  const types::TimeZone& zone = found != nullptr ? *found : types::TimeZone::Utc();
  const int64_t start = ToLocal(zone, event.starts_us);
  const int64_t after = ToLocal(zone, after_us);
  const auto months = static_cast<int64_t>(interval.year * 12 + interval.month);
  int64_t next = 0;
  if (months != 0) {
    next = NextByMonths(start, after, months);
  } else if (const int64_t step = FixedStep(interval); step > 0) {
    next = start + ((after - start) / step + 1) * step;
  }
  if (next == 0) return 0;
  // One local hour occurs twice when daylight saving time ends.
  const int64_t next_us = std::max(ToUtc(zone, next), after_us + 1);
  return event.ends_us != 0 && next_us > event.ends_us ? 0 : next_us;
}

int64_t ResumeTime(const EventDef& event, int64_t last_run_us, int64_t now_us) {
  constexpr int64_t kCatchUpWindowUs = 60'000'000;
  if (event.status != EventStatus::kEnabled) return 0;
  if (event.at_us != 0) return last_run_us >= event.at_us ? 0 : event.at_us;
  if (last_run_us > now_us + kClockToleranceUs) {
    const int64_t next_us = NextScheduledTime(event, now_us);
    if (next_us != 0 && next_us < last_run_us) return next_us;
  }
  const int64_t altered_us = std::min(event.altered_us, now_us);
  const int64_t first_us =
      std::max(event.starts_us, altered_us - altered_us % types::kMicrosPerSecond);
  return NextScheduledTime(event, std::max({last_run_us, first_us - 1, now_us - kCatchUpWindowUs}));
}

}  // namespace sixfold::catalog
