// Implements INTERVAL arithmetic: it parses intervals such as '2:30' HOUR_MINUTE and adds them to
// dates and times.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/engine/types/temporal/temporal.h"

namespace sixfold::types {

/// The units of an interval. The order must match that of sql::IntervalUnit.
enum class IntervalUnit : uint8_t {
  kMicrosecond,
  kSecond,
  kMinute,
  kHour,
  kDay,
  kWeek,
  kMonth,
  kQuarter,
  kYear,
  kSecondMicrosecond,
  kMinuteMicrosecond,
  kMinuteSecond,
  kHourMicrosecond,
  kHourSecond,
  kHourMinute,
  kDayMicrosecond,
  kDaySecond,
  kDayMinute,
  kDayHour,
  kYearMonth,
};

/// An amount of time. The sign in `negative` applies to all fields.
struct Interval {
  bool negative = false;
  uint64_t year = 0;
  uint64_t month = 0;
  uint64_t day = 0;
  uint64_t hour = 0;
  uint64_t minute = 0;
  uint64_t second = 0;
  uint64_t microsecond = 0;
};

/// Returns true if the unit spans several fields, like HOUR_MINUTE, and so is written as a string.
bool IsCompositeUnit(IntervalUnit unit);
/// Returns true if the unit has a part smaller than a day. Adding it to a date yields a datetime.
bool UnitHasTime(IntervalUnit unit);
/// Returns true if the unit has a date part, and so cannot be added to a plain TIME.
bool UnitHasDate(IntervalUnit unit);
bool UnitHasMicroseconds(IntervalUnit unit);

/// Returns an interval of `amount` units. The unit must not be composite.
Interval IntervalOf(int64_t amount, IntervalUnit unit);
/// Parses the string of a composite unit. Any non-digit characters separate the numbers. If there
/// are fewer numbers than the unit has fields, they fill the smallest fields. Returns false if
/// there are too many numbers.
bool ParseInterval(std::string_view text, IntervalUnit unit, Interval* out);

/// Adds an interval to a date or datetime. If the unit has a time part, the result is a datetime.
/// Returns false if the result is outside the years 0000 to 9999, which MySQL reports as "Datetime
/// function: datetime field overflow". The caller must reject dates with a zero month or day.
bool AddInterval(DateTime* t, const Interval& interval, IntervalUnit unit);
/// Adds an interval to a TIME. Returns false if the result is outside the range of TIME.
bool AddIntervalToTime(int64_t* micros, const Interval& interval);

/// Returns TIMESTAMPDIFF(unit, from, to). The unit must not be composite.
int64_t DifferenceIn(IntervalUnit unit, const DateTime& from, const DateTime& to);

}  // namespace sixfold::types
