// Provides the functions with which date and time functions read arguments of any type as temporal
// values and return temporal results. A string that is not a valid date or time causes the warning
// ER_TRUNCATED_WRONG_VALUE (1292) and is read as NULL.
//
// Throughout, `fsp` is the fractional seconds precision, from 0 to 6.
#pragma once

#include <cstdint>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/types/temporal/interval.h"
#include "core/engine/types/temporal/locale.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::exec {

/// Reads argument `i` as a datetime. Returns false if it is NULL or not a valid date. A TIME is
/// added to the current date, and a TIMESTAMP is converted to the session's time zone. Zero dates
/// and zero parts are accepted, except for a zero date in a string under NO_ZERO_DATE.
bool DatetimeArg(const FunctionCall& call, size_t i, EvalContext& context, types::DateTime* out);
/// Converts the non-NULL `value` to a datetime under the rules of DatetimeArg(). Returns false if
/// it is not a valid date.
bool ReadDatetime(const types::Value& value, const types::DataType& type, EvalContext& context,
                  types::DateTime* out);
/// Reads argument `i` like DatetimeArg(), for functions that return the date itself. Under
/// NO_ZERO_DATE, it also rejects a number that denotes the zero date, with a warning.
bool StrictDateArg(const FunctionCall& call, size_t i, EvalContext& context, types::DateTime* out);
/// Returns true if `value` is a number that exceeds 838:59:59 and is not in the range of datetime
/// numbers (from 10^10). Such a number is not a valid TIME, whereas an equally large string is
/// clamped to the maximum.
bool IsNumberOutOfTimeRange(const types::Value& value, const types::DataType& type,
                            const types::ConversionContext& conversion);
/// Reads argument `i` as a datetime with a nonzero month and day. Returns false if it is NULL, is
/// invalid or has a zero month or day. A zero month or day causes a warning unless the argument has
/// a temporal type.
bool CompleteDateArg(const FunctionCall& call, size_t i, EvalContext& context,
                     types::DateTime* out);
/// Reads argument `i` as a TIME in microseconds. A datetime yields its time of day. Returns false
/// if the argument is NULL or not a valid time.
bool TimeArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* micros);

/// Adds `micros`, which may be negative, to `*t`. Returns false if the result is outside the years
/// 1 to 9999.
inline bool AddMicros(int64_t micros, types::DateTime* t) {
  return types::DatetimeFromMicros(types::DatetimeMicros(*t) + micros, t) && !t->IsZeroDate();
}

/// Adds `micros` to `*t` like AddMicros(), for ADDTIME and similar functions. On overflow, it also
/// adds the warning ER_DATETIME_FUNCTION_OVERFLOW (1441), unless `*t` was the zero date.
bool AddMicrosOrWarn(int64_t micros, EvalContext& context, types::DateTime* t);

/// Returns true if neither the month nor the day of `t` is zero.
inline bool HasCompleteDate(const types::DateTime& t) { return t.month != 0 && t.day != 0; }

/// Returns the statement's start time in the session's time zone, truncated to `fsp` fractional
/// digits.
types::DateTime LocalNow(EvalContext& context, int fsp);

/// Sets the result type to a nullable DATE.
void BindDate(FunctionCall& call);
/// Sets the result type to a nullable DATETIME(fsp).
void BindDatetime(FunctionCall& call, int fsp);
/// Sets the result type to a nullable TIME(fsp).
void BindTime(FunctionCall& call, int fsp);
/// Sets the result type to a TIME(fsp) whose display width allows for no sign and two hour digits.
void BindTimeOfDay(FunctionCall& call, int fsp);
/// Sets the result type to a string that can hold any temporal value, for calls whose argument type
/// does not determine the temporal type of the result.
void BindTemporalText(FunctionCall& call, BindContext& context);
/// Returns the fractional seconds precision of argument `i` when it is read as a temporal value, or
/// 0 if the call has no such argument.
int FspOf(const FunctionCall& call, size_t i);

types::Value DateResult(const types::DateTime& t);
types::Value DatetimeResult(const types::DateTime& t);
/// Supplies month and day names in the locale of lc_time_names, in the character set of a call's
/// result.
class DateNames {
 public:
  DateNames(const FunctionCall& call, EvalContext& context);
  /// Appends the name at the 0-based `position` of `list` to `out`.
  void Append(std::string_view types::LocaleWords::*list, int position, std::string* out) const;

 private:
  const types::LocaleWords& words_;
  const types::Charset& charset_;
};

/// Sets the result type of a function that formats argument 0 with the format string in argument 1.
void BindFormatted(FunctionCall& call, BindContext& context);
/// Appends `t` to `out`, formatted as by DATE_FORMAT. Returns false if the date lacks a part that a
/// specifier needs.
bool FormatDateTime(const types::DateTime& t, std::string_view format, const DateNames& names,
                    std::string* out);

}  // namespace sixfold::exec
