// Provides the packed forms of dates and times, calendar calculations, parsing, rounding and
// formatting.
//
// Every packed form is an int64_t whose numeric order is the SQL order:
//
//   DATE       (year * 13 + month) << 5 | day; the zero date is 0
//   DATETIME   (date << 17 | hour << 12 | minute << 6 | second) << 24 | microsecond
//   TIMESTAMP  like DATETIME, but in UTC
//   TIME       signed microseconds, between -838:59:59 and 838:59:59
//
// A TIMESTAMP is in UTC in rows, in keys and in Values. Code that displays one or computes with it
// first converts it to the session time zone (core/engine/types/convert.h).
//
// The month and the day may be zero if the SQL mode allowed that when the value was created.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold::types {

enum class TemporalKind : uint8_t { kNone, kDate, kDatetime, kTime };

/// A date, a time or a datetime, unpacked into fields.
struct DateTime {
  int32_t year = 0;
  int32_t month = 0;
  int32_t day = 0;
  int32_t hour = 0;  // Up to 838 for a TIME.
  int32_t minute = 0;
  int32_t second = 0;
  int32_t microsecond = 0;
  bool negative = false;  // Only a TIME can be negative.
  TemporalKind kind = TemporalKind::kDatetime;

  bool IsZeroDate() const { return year == 0 && month == 0 && day == 0; }
  bool HasZeroInDate() const { return month == 0 || day == 0; }
};

inline constexpr int64_t kMicrosPerSecond = 1000000;
inline constexpr int64_t kMaxTimeMicros = ((838 * 60 + 59) * 60 + 59) * kMicrosPerSecond;
inline constexpr int kDatetimeMicrosecondBits = 24;
inline constexpr int kDatetimeDayShift = 41;

inline int64_t PackDate(int year, int month, int day) {
  return (int64_t{year} * 13 + month) << 5 | day;
}
inline int64_t PackDate(const DateTime& t) { return PackDate(t.year, t.month, t.day); }
inline int64_t PackDatetime(const DateTime& t) {
  const int64_t seconds =
      PackDate(t) << 17 | int64_t{t.hour} << 12 | int64_t{t.minute} << 6 | t.second;
  return seconds << kDatetimeMicrosecondBits | t.microsecond;
}
inline int64_t DatetimeFromDate(int64_t packed_date) { return packed_date << kDatetimeDayShift; }
inline int64_t DateOfDatetime(int64_t packed) { return packed >> kDatetimeDayShift; }
DateTime UnpackDate(int64_t packed);
DateTime UnpackDatetime(int64_t packed);
DateTime UnpackTime(int64_t micros);
/// Returns the time fields of `t` as signed microseconds.
int64_t TimeMicros(const DateTime& t);

// Calendar calculations.

/// Returns the number of days in the month. `month` must be between 1 and 12.
int DaysInMonth(int year, int month);
bool IsLeapYear(int year);
/// Returns the number of days since year 0, like TO_DAYS(), or 0 for the zero date.
int64_t DayNumber(int year, int month, int day);
/// Sets the date fields of `*out` from a day number, like FROM_DAYS(). They are set to zero if the
/// number is at most 365 or greater than kMaxDayNumber.
void DateFromDayNumber(int64_t number, DateTime* out);
inline constexpr int64_t kMaxDayNumber = 3652424;  // 9999-12-31
inline constexpr int64_t kUnixEpochDay = 719528;
/// Returns the day of the week, from 0 for Monday to 6 for Sunday.
int Weekday(int64_t day_number);
/// Returns WEEK(date, mode) and stores the year that the week belongs to in `*year`.
int WeekOfYear(const DateTime& date, int mode, int* year);

/// Returns the number of microseconds from day number 0 to `t`.
int64_t DatetimeMicros(const DateTime& t);
/// Reverses DatetimeMicros(). Returns false if the year is outside the range 0 to 9999.
bool DatetimeFromMicros(int64_t micros, DateTime* out);

/// The rules for valid dates, which are derived from sql_mode.
struct DateRules {
  bool allow_zero_in_date = true;    // True unless NO_ZERO_IN_DATE is set.
  bool allow_zero_date = true;       // True unless NO_ZERO_DATE is set.
  bool allow_invalid_dates = false;  // True if ALLOW_INVALID_DATES is set.
};

/// The problems found while converting a string or a number to a temporal value.
struct TemporalWarnings {
  bool truncated = false;  // The value is malformed or is followed by other characters.
  bool out_of_range = false;
  bool zero_date = false;  // The value is the zero date, which the rules do not allow.
  bool zero_in_date = false;
  bool any() const { return truncated || out_of_range || zero_date || zero_in_date; }
};

/// Returns true if the rules allow the date. Otherwise sets the reason in `*warnings`. Each field
/// must already be within its general range, such as 0 to 31 for the day.
bool CheckDate(const DateTime& date, const DateRules& rules, TemporalWarnings* warnings);

// Parsing. These functions return false if the input is not a valid value. They may set warnings
// even if they return true.

/// A delimiter between the fields of a date that is accepted but is not the standard one.
struct DeprecatedDelimiter {
  int position = -1;  // The offset in the text, or -1 if there is no such delimiter.
  char standard = 0;  // The expected delimiter, or 0 if this one is superfluous.
};

/// The result of parsing a date or time string.
struct ParsedTemporal {
  DateTime value;
  int nanoseconds = 0;      // The seventh fractional digit times 100, used for rounding.
  int fraction_digits = 0;  // The number of fractional digits written, at most 6.
  bool has_offset = false;  // True if the text ends with an offset such as +02:00.
  int offset_seconds = 0;
  TemporalWarnings warnings;
  DeprecatedDelimiter deprecated_delimiter;  // The first nonstandard delimiter.
};

/// Parses a date or a datetime in any format that MySQL accepts.
bool ParseDatetime(std::string_view text, const DateRules& rules, ParsedTemporal* out);
/// Parses a time. If the text is a complete datetime, the result has the kind kDatetime.
bool ParseTime(std::string_view text, ParsedTemporal* out);
/// Converts a number such as 20240229 or 240229123456 to a date or a datetime.
bool NumberToDatetime(int64_t number, const DateRules& rules, DateTime* out,
                      TemporalWarnings* warnings);
/// Converts a number to a time, so that 1234 becomes 00:12:34. A number outside the range of TIME
/// is read as a datetime if possible, and is otherwise clamped with a warning.
bool NumberToTime(int64_t number, DateTime* out, TemporalWarnings* warnings);

/// Rounds half up to `fsp` fractional digits, or truncates if `truncate` is true. `nanoseconds` is
/// the remainder below one microsecond. Returns false if the year would exceed 9999.
bool RoundDatetime(DateTime* t, int nanoseconds, int fsp, bool truncate);
/// Rounds or truncates a TIME like RoundDatetime(), and clamps the result to the range of TIME.
int64_t RoundTimeMicros(int64_t micros, int nanoseconds, int fsp, bool truncate);

// Formatting, as in the text protocol. `fsp` is the number of fractional digits.

void AppendDate(int64_t packed, std::string* out);
void AppendDatetime(int64_t packed, int fsp, std::string* out);
void AppendTime(int64_t micros, int fsp, std::string* out);
/// Returns a packed date as the number YYYYMMDD.
int64_t DateNumber(int64_t packed);
/// Returns a packed datetime as the number YYYYMMDDhhmmss, dropping the fraction.
int64_t DatetimeNumber(int64_t packed);
/// Returns a time as the number [-]hhmmss, dropping the fraction.
int64_t TimeNumber(int64_t micros);

}  // namespace sixfold::types
