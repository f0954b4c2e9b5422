// Computes when scheduled events run. Intervals are counted in the event's time zone, so a daily
// event keeps its local time across daylight saving time changes.
#pragma once

#include <cstdint>

#include "core/catalog/definitions.h"

namespace sixfold::catalog {

/// Parses the interval of EVERY `amount` `unit`. `amount` is an integer, or a string such as '1:30'
/// for a composite unit. Returns false if it is malformed or not positive.
bool ReadEventInterval(std::string_view amount, types::IntervalUnit unit, types::Interval* out);

/// Returns the first time after `after_us` at which the event is due, in microseconds since the
/// Unix epoch, or 0 if it is never due again. Ignores whether the event is enabled.
int64_t NextRun(const EventDef& event, int64_t after_us);

/// The clock may be set back this far without any event being rescheduled.
inline constexpr int64_t kClockToleranceUs = 60'000'000;

/// Returns when the scheduler should next run the event, or 0 if it is disabled or finished.
/// `last_run_us` is 0 if it has never run. A recurring event does not make up for runs that were
/// missed more than a minute ago.
///
/// A last run in the future means that the clock was set back. The event waits for the clock if
/// that skips at most one run, so that a daily job does not run twice. Otherwise it resumes now.
int64_t DueTime(const EventDef& event, int64_t last_run_us, int64_t now_us);

}  // namespace sixfold::catalog
