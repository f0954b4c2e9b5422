// Implements the functions that extract parts of dates and times or construct them from parts, such
// as YEAR, EXTRACT, TO_DAYS and MAKETIME.
#include <algorithm>

#include "core/engine/exec/functions/tables.h"
#include "core/engine/exec/functions/temporal/temporal_arguments.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/locale.h"

namespace sixfold::exec {
namespace {

using types::DateTime;
using types::IntervalUnit;
using types::Value;

int64_t DayOf(const DateTime& t) { return types::DayNumber(t.year, t.month, t.day); }

template <int64_t (*part)(const DateTime&), bool needs_real_date>
Value EvalPart(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  const bool has_date =
      needs_real_date ? CompleteDateArg(call, 0, context, &t) : DatetimeArg(call, 0, context, &t);
  return has_date ? Value::Int(part(t)) : Value::Null();
}

int64_t YearOf(const DateTime& t) { return t.year; }
int64_t MonthOf(const DateTime& t) { return t.month; }
int64_t DayOfMonth(const DateTime& t) { return t.day; }
int64_t QuarterOf(const DateTime& t) { return (t.month + 2) / 3; }
int64_t DayOfWeekOf(const DateTime& t) { return (types::Weekday(DayOf(t)) + 1) % 7 + 1; }
int64_t WeekdayOf(const DateTime& t) { return types::Weekday(DayOf(t)); }
int64_t DayOfYearOf(const DateTime& t) { return DayOf(t) - types::DayNumber(t.year, 1, 1) + 1; }
int64_t ToDays(const DateTime& t) { return DayOf(t); }
int64_t ToSeconds(const DateTime& t) {
  return ((DayOf(t) * 24 + t.hour) * 60 + t.minute) * 60 + t.second;
}
int64_t WeekOfYearIso(const DateTime& t) {
  int year;
  return types::WeekOfYear(t, 3, &year);
}

template <int64_t (*part)(const DateTime&)>
Value EvalTimePart(const FunctionCall& call, EvalContext& context) {
  int64_t micros;
  if (!TimeArg(call, 0, context, &micros)) return Value::Null();
  return Value::Int(part(types::UnpackTime(micros)));
}

int64_t HourOf(const DateTime& t) { return t.hour; }
int64_t MinuteOf(const DateTime& t) { return t.minute; }
int64_t SecondOf(const DateTime& t) { return t.second; }
int64_t MicrosecondOf(const DateTime& t) { return t.microsecond; }

template <bool with_year>
Value EvalWeek(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  int64_t mode =
      with_year
          ? 0
          : static_cast<int64_t>(context.environment->UnsignedVariable("default_week_format"));
  if (!CompleteDateArg(call, 0, context, &t)) return Value::Null();
  if (call.args().size() > 1 && !IntArg(call, 1, context, &mode)) mode = 0;
  int year;
  // YEARWEEK always numbers weeks from 1, so week 0 belongs to the previous year.
  const int week = types::WeekOfYear(t, static_cast<int>(mode & 7) | (with_year ? 2 : 0), &year);
  return Value::Int(with_year ? int64_t{year} * 100 + week : week);
}

Value EvalDayName(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  if (!CompleteDateArg(call, 0, context, &t)) return Value::Null();
  std::string name;
  DateNames(call, context).Append(&types::LocaleWords::days, static_cast<int>(WeekdayOf(t)), &name);
  return TextResult(context, name);
}

Value EvalMonthName(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  if (!DatetimeArg(call, 0, context, &t) || t.month == 0) return Value::Null();
  std::string name;
  DateNames(call, context).Append(&types::LocaleWords::months, t.month - 1, &name);
  return TextResult(context, name);
}

Value EvalLastDay(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  if (!DatetimeArg(call, 0, context, &t)) return Value::Null();
  if (t.month == 0) {
    std::string text;
    types::AppendDate(types::PackDate(t), &text);
    types::WarnIncorrect(ConversionOf(context), "datetime", text);
    return Value::Null();
  }
  t.day = types::DaysInMonth(t.year, t.month);
  return DateResult(t);
}

Value EvalFromDays(const FunctionCall& call, EvalContext& context) {
  int64_t days;
  if (!IntArg(call, 0, context, &days)) return Value::Null();
  DateTime t;
  types::DateFromDayNumber(days, &t);
  return DateResult(t);
}

Value EvalMakeDate(const FunctionCall& call, EvalContext& context) {
  int64_t year, day;
  if (!IntArg(call, 0, context, &year) || !IntArg(call, 1, context, &day)) return Value::Null();
  if (day < 1 || day > types::kMaxDayNumber || year < 0 || year > 9999) return Value::Null();
  if (year < 100) year += year < 70 ? 2000 : 1900;
  const int64_t number = types::DayNumber(static_cast<int>(year), 1, 1) + day - 1;
  if (number > types::kMaxDayNumber) return Value::Null();
  DateTime t;
  types::DateFromDayNumber(number, &t);
  return DateResult(t);
}

Value EvalMakeTime(const FunctionCall& call, EvalContext& context) {
  types::Integer hour;
  int64_t minute;
  double second;
  if (!IntArg(call, 0, context, &hour.bits, &hour.is_unsigned) ||
      !IntArg(call, 1, context, &minute) || !DoubleArg(call, 2, context, &second))
    return Value::Null();
  if (minute < 0 || minute > 59 || second < 0 || second >= 60) return Value::Null();
  const int64_t sign = hour.IsNegative() ? -1 : 1;
  const uint64_t hours =
      hour.IsNegative() ? 0 - static_cast<uint64_t>(hour.bits) : static_cast<uint64_t>(hour.bits);
  const int64_t rest = minute * 60'000'000 + static_cast<int64_t>(second * 1e6 + 0.5);
  if (hours > 838 || static_cast<int64_t>(hours) * 3'600'000'000 + rest > types::kMaxTimeMicros) {
    context.diagnostics->Warn(ErrorCode::kTruncatedWrongValue, "time",
                              fmt::format("{}{}:{:02}:{:02}", sign < 0 ? "-" : "", hours, minute,
                                          static_cast<int>(second)));
    return Value::Time(sign * types::kMaxTimeMicros);
  }
  return Value::Time(sign * (static_cast<int64_t>(hours) * 3'600'000'000 + rest));
}

Value EvalSecToTime(const FunctionCall& call, EvalContext& context) {
  double seconds;
  if (!DoubleArg(call, 0, context, &seconds)) return Value::Null();
  const double limit = static_cast<double>(types::kMaxTimeMicros) / 1e6;
  if (seconds > limit || seconds < -limit) {
    context.diagnostics->Warn(ErrorCode::kTruncatedWrongValue, "time", fmt::format("{}", seconds));
    return Value::Time(seconds < 0 ? -types::kMaxTimeMicros : types::kMaxTimeMicros);
  }
  return Value::Time(static_cast<int64_t>(seconds * 1e6 + (seconds < 0 ? -0.5 : 0.5)));
}

Value EvalTimeToSec(const FunctionCall& call, EvalContext& context) {
  int64_t micros;
  if (!TimeArg(call, 0, context, &micros)) return Value::Null();
  return Value::Int(micros / types::kMicrosPerSecond);
}

Value EvalDateDiff(const FunctionCall& call, EvalContext& context) {
  DateTime a, b;
  if (!CompleteDateArg(call, 0, context, &a) || !CompleteDateArg(call, 1, context, &b))
    return Value::Null();
  return Value::Int(DayOf(a) - DayOf(b));
}

/// Converts a period in the form YYMM or YYYYMM to a number of months. Returns false if the period
/// is invalid.
bool PeriodMonths(int64_t period, int64_t* months) {
  if (period < 0 || period % 100 == 0 || period % 100 > 12) return false;
  int64_t year = period / 100;
  if (year < 100) year += year < 70 ? 2000 : 1900;
  *months = year * 12 + period % 100 - 1;
  return true;
}

Value EvalPeriodAdd(const FunctionCall& call, EvalContext& context) {
  int64_t period, add, months;
  if (!IntArg(call, 0, context, &period) || !IntArg(call, 1, context, &add)) return Value::Null();
  if (!PeriodMonths(period, &months)) throw MakeError(ErrorCode::kWrongArguments, "period_add");
  // Use unsigned arithmetic, as MySQL does.
  const uint64_t sum = static_cast<uint64_t>(months) + static_cast<uint64_t>(add);
  if (sum == 0) return Value::Int(0);
  uint64_t year = sum / 12;
  if (year < 100) year += year < 70 ? 2000 : 1900;
  return Value::Int(static_cast<int64_t>(year * 100 + sum % 12 + 1));
}

Value EvalPeriodDiff(const FunctionCall& call, EvalContext& context) {
  int64_t a, b, a_months, b_months;
  if (!IntArg(call, 0, context, &a) || !IntArg(call, 1, context, &b)) return Value::Null();
  if (!PeriodMonths(a, &a_months) || !PeriodMonths(b, &b_months))
    throw MakeError(ErrorCode::kWrongArguments, "period_diff");
  return Value::Int(a_months - b_months);
}

bool ExtractsTimeOnly(IntervalUnit unit) {
  switch (unit) {
    case IntervalUnit::kMicrosecond:
    case IntervalUnit::kSecond:
    case IntervalUnit::kMinute:
    case IntervalUnit::kHour:
    case IntervalUnit::kSecondMicrosecond:
    case IntervalUnit::kMinuteMicrosecond:
    case IntervalUnit::kMinuteSecond:
    case IntervalUnit::kHourMicrosecond:
    case IntervalUnit::kHourSecond:
    case IntervalUnit::kHourMinute:
      return true;
    default:
      return false;
  }
}

/// Returns true for the composite units that start with DAY. Their operand may be a date or only a
/// time, in which case its days count as hours.
bool ExtractsFromDay(IntervalUnit unit) {
  return unit == IntervalUnit::kDayMicrosecond || unit == IntervalUnit::kDaySecond ||
         unit == IntervalUnit::kDayMinute || unit == IntervalUnit::kDayHour;
}

bool HasNoDate(const FunctionCall& call, size_t i, EvalContext& context) {
  const types::DataType& type = call.arg(i).type();
  if (type.IsTemporal()) return type.id == types::TypeId::kTime;
  constexpr double kFirstDatetime = 1e10;
  if (double number; type.IsNumeric())
    return !DoubleArg(call, i, context, &number) || number < kFirstDatetime;
  std::string_view text;
  types::ParsedTemporal parsed;
  return !Utf8Arg(call, i, context, &text) || !types::ParseDatetime(text, {}, &parsed);
}

int64_t Extract(IntervalUnit unit, const DateTime& t) {
  const int64_t time = int64_t{t.hour} * 10000 + t.minute * 100 + t.second;
  int year;
  switch (unit) {
    case IntervalUnit::kMicrosecond:
      return t.microsecond;
    case IntervalUnit::kSecond:
      return t.second;
    case IntervalUnit::kMinute:
      return t.minute;
    case IntervalUnit::kHour:
      return t.hour;
    case IntervalUnit::kDay:
      return t.day;
    case IntervalUnit::kWeek:
      return types::WeekOfYear(t, 0, &year);
    case IntervalUnit::kMonth:
      return t.month;
    case IntervalUnit::kQuarter:
      return QuarterOf(t);
    case IntervalUnit::kYear:
      return t.year;
    case IntervalUnit::kSecondMicrosecond:
      return t.second * 1'000'000 + t.microsecond;
    case IntervalUnit::kMinuteMicrosecond:
      return (t.minute * 100 + t.second) * int64_t{1'000'000} + t.microsecond;
    case IntervalUnit::kMinuteSecond:
      return t.minute * 100 + t.second;
    case IntervalUnit::kHourMicrosecond:
      return time * 1'000'000 + t.microsecond;
    case IntervalUnit::kHourSecond:
      return time;
    case IntervalUnit::kHourMinute:
      return t.hour * 100 + t.minute;
    case IntervalUnit::kDayMicrosecond:
      return (int64_t{t.day} * 1'000'000 + time) * 1'000'000 + t.microsecond;
    case IntervalUnit::kDaySecond:
      return int64_t{t.day} * 1'000'000 + time;
    case IntervalUnit::kDayMinute:
      return int64_t{t.day} * 10000 + t.hour * 100 + t.minute;
    case IntervalUnit::kDayHour:
      return int64_t{t.day} * 100 + t.hour;
    case IntervalUnit::kYearMonth:
      return int64_t{t.year} * 100 + t.month;
  }
  return 0;
}

Value EvalExtract(const FunctionCall& call, EvalContext& context) {
  int64_t ordinal;
  if (!IntArg(call, 0, context, &ordinal)) return Value::Null();
  const auto unit = static_cast<IntervalUnit>(ordinal);
  DateTime t;
  if (ExtractsTimeOnly(unit) || (ExtractsFromDay(unit) && HasNoDate(call, 1, context))) {
    int64_t micros;
    if (!TimeArg(call, 1, context, &micros)) return Value::Null();
    const int64_t value = Extract(unit, types::UnpackTime(micros));
    return Value::Int(micros < 0 ? -value : value);
  }
  if (!DatetimeArg(call, 1, context, &t)) return Value::Null();
  if (unit == IntervalUnit::kWeek && !HasCompleteDate(t)) return Value::Null();
  return Value::Int(Extract(unit, t));
}

Value EvalDate(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  const bool rejects_zeros = call.arg(0).type().IsString() &&
                             (context.environment->sql_mode() & types::kSqlModeNoZeroInDate) != 0;
  if (!rejects_zeros) return StrictDateArg(call, 0, context, &t) ? DateResult(t) : Value::Null();
  const Value text = call.EvalArg(0, context);
  const types::DateRules rules = types::DateRulesOf(context.environment->sql_mode());
  return !text.is_null() &&
                 types::ToDatetime(text, call.arg(0).type(), rules, ConversionOf(context), &t)
             ? DateResult(t)
             : Value::Null();
}

Value EvalTime(const FunctionCall& call, EvalContext& context) {
  int64_t micros;
  return TimeArg(call, 0, context, &micros) ? Value::Time(micros) : Value::Null();
}

Value EvalTimestamp(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  if (!StrictDateArg(call, 0, context, &t)) return Value::Null();
  if (call.args().size() > 1) {
    int64_t micros;
    // A constant datetime contributes its time of day. A non-constant one makes the result NULL.
    const types::DataType& type = call.arg(1).type();
    const bool is_datetime = type.IsTemporal() && type.id != types::TypeId::kTime;
    if (is_datetime && !call.arg(1).IsConstant()) return Value::Null();
    if (!TimeArg(call, 1, context, &micros) || !AddMicrosOrWarn(micros, context, &t))
      return Value::Null();
  }
  return DatetimeResult(t);
}

template <uint32_t length>
void BindNumber(FunctionCall& call, BindContext&) {
  BindNullableInt(call, length);
}
template <uint32_t length>
void BindPeriod(FunctionCall& call, BindContext&) {
  BindInt(call, length);
}
// Binds EXTRACT. kLengths holds the display width, including a sign, for each IntervalUnit.
void BindExtract(FunctionCall& call, BindContext&) {
  static constexpr uint8_t kLengths[] = {7,  3, 3,  4, 3, 3,  3,  2,  5, 9,
                                         11, 5, 14, 8, 6, 20, 13, 11, 9, 7};
  Arena arena;
  const auto unit = static_cast<size_t>(BindTimeValue(call.arg(0), &arena).int_value());
  BindNullableInt(call, kLengths[unit]);
}
void BindDateOnly(FunctionCall& call, BindContext&) { BindDate(call); }
void BindFromDays(FunctionCall& call, BindContext&) {
  BindDate(call);
  types::DataType type = call.type();
  type.nullable = AnyNullable(call);
  call.set_type(std::move(type));
}
void BindLocalName(FunctionCall& call, BindContext& context) { BindPlainText(call, context, 9); }
void BindTimeLike(FunctionCall& call, BindContext&) {
  BindTime(call, FspOf(call, call.args().size() - 1));
}
// Binds a function whose last argument is a number of seconds.
void BindTimeOfSeconds(FunctionCall& call, BindContext&) {
  const types::DataType& seconds = call.arg(call.args().size() - 1).type();
  BindTime(call, seconds.IsHexLiteral() ? 0 : std::min(types::ScaleOf(seconds), 6));
}
void BindTimestamp(FunctionCall& call, BindContext&) {
  int fsp = FspOf(call, 0);
  if (call.args().size() > 1) fsp = std::max(fsp, FspOf(call, 1));
  BindDatetime(call, fsp);
}

constexpr FunctionDef kDatePartTable[] = {
    {"date", 1, 1, BindDateOnly, EvalDate},
    {"datediff", 2, 2, BindNumber<9>, EvalDateDiff},
    {"day", 1, 1, BindNumber<3>, EvalPart<DayOfMonth, false>},
    {"dayname", 1, 1, BindLocalName, EvalDayName},
    {"dayofmonth", 1, 1, BindNumber<3>, EvalPart<DayOfMonth, false>},
    {"dayofweek", 1, 1, BindNumber<2>, EvalPart<DayOfWeekOf, true>},
    {"dayofyear", 1, 1, BindNumber<4>, EvalPart<DayOfYearOf, true>},
    {"extract", 2, 2, BindExtract, EvalExtract},
    {"from_days", 1, 1, BindFromDays, EvalFromDays},
    {"hour", 1, 1, BindNumber<4>, EvalTimePart<HourOf>},
    {"last_day", 1, 1, BindDateOnly, EvalLastDay},
    {"makedate", 2, 2, BindDateOnly, EvalMakeDate},
    {"maketime", 3, 3, BindTimeOfSeconds, EvalMakeTime},
    {"microsecond", 1, 1, BindNumber<21>, EvalTimePart<MicrosecondOf>},
    {"minute", 1, 1, BindNumber<3>, EvalTimePart<MinuteOf>},
    {"month", 1, 1, BindNumber<3>, EvalPart<MonthOf, false>},
    {"monthname", 1, 1, BindLocalName, EvalMonthName},
    {"period_add", 2, 2, BindPeriod<21>, EvalPeriodAdd},
    {"period_diff", 2, 2, BindPeriod<21>, EvalPeriodDiff},
    {"quarter", 1, 1, BindNumber<2>, EvalPart<QuarterOf, false>},
    {"sec_to_time", 1, 1, BindTimeOfSeconds, EvalSecToTime},
    {"second", 1, 1, BindNumber<3>, EvalTimePart<SecondOf>},
    {"time", 1, 1, BindTimeLike, EvalTime},
    {"time_to_sec", 1, 1, BindNumber<10>, EvalTimeToSec},
    {"timestamp", 1, 2, BindTimestamp, EvalTimestamp},
    {"to_days", 1, 1, BindNumber<8>, EvalPart<ToDays, true>},
    {"to_seconds", 1, 1, BindNumber<21>, EvalPart<ToSeconds, true>},
    {"week", 1, 2, BindNumber<3>, EvalWeek<false>},
    {"weekday", 1, 1, BindNumber<2>, EvalPart<WeekdayOf, true>},
    {"weekofyear", 1, 1, BindNumber<3>, EvalPart<WeekOfYearIso, true>},
    {"year", 1, 1, BindNumber<5>, EvalPart<YearOf, false>},
    {"yearweek", 1, 2, BindNumber<7>, EvalWeek<true>},
};

}  // namespace

FunctionTable DatePartFunctions() { return kDatePartTable; }

}  // namespace sixfold::exec
