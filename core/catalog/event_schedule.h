// When events run. Intervals count in the event's time zone, so that what runs daily keeps its hour
// when clocks change.
#pragma once

#include <cstdint>

#include "core/catalog/definitions.h"

namespace sixfold::catalog {

/// EVERY `amount` unit: a whole number, or the text of a composite unit. False: neither, or
/// nothing.
bool ReadEventInterval(std::string_view amount, types::IntervalUnit unit, types::Interval* out);

/// The first time after `after_us` at which the event is due, in microseconds since 1970; 0: never
/// again. ENABLE and DISABLE do not matter here.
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
