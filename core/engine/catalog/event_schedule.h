// Computes when the events of CREATE EVENT run. NextScheduledTime() follows the event's schedule
// alone. ResumeTime() also considers the event's status and its last run; the scheduler calls it
// when it loads an event.
//
// Times are in microseconds since the Unix epoch. Intervals are counted in the event's time zone,
// so a daily event keeps its local time across daylight saving time changes.
#pragma once

#include <cstdint>

#include "core/engine/catalog/definitions.h"

namespace sixfold::catalog {

/// Parses the interval of a recurring event into `*out`. For example, the clause EVERY 5 MINUTE has
/// the amount "5" and the unit kMinute, and EVERY '1:30' HOUR_MINUTE has the amount "1:30" and the
/// unit kHourMinute. Returns false if the amount is malformed or not positive.
bool ParseEventInterval(std::string_view amount, types::IntervalUnit unit, types::Interval* out);

/// Returns the first time in the event's schedule that is later than `after_us`, or 0 if there is
/// none. Ignores whether the event is enabled.
int64_t NextScheduledTime(const EventDef& event, int64_t after_us);

/// If the system clock is set back by no more than this, events are not rescheduled.
inline constexpr int64_t kClockToleranceUs = 60'000'000;

/// Returns the time of the event's first run after the scheduler loads it, or 0 if it is disabled
/// or has no runs left. `last_run_us` is 0 if it has never run. The result is in the past if a run
/// is overdue, but a recurring event skips runs that were missed more than a minute ago, or
/// before it was created or last altered. Another server may have performed those.
///
/// If `last_run_us` is more than kClockToleranceUs after `now_us`, the clock has been set back. A
/// recurring event then continues in one of two ways:
/// - If a scheduled time lies between `now_us` and the last run, the event resumes at the first
///   such time, so that it does not pause until the clock catches up.
/// - If none does, the event resumes after its last run, so that this run is not repeated.
int64_t ResumeTime(const EventDef& event, int64_t last_run_us, int64_t now_us);

}  // namespace sixfold::catalog
