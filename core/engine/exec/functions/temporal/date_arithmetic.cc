// Implements NOW and related functions, date and time arithmetic, Unix timestamps and time zone
// conversion.
#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "core/base/clock.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/exec/functions/temporal/temporal_arguments.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/result_type.h"

namespace sixfold::exec {
namespace {

using types::DateTime;
using types::IntervalUnit;
using types::TypeId;
using types::Value;

/// Returns the literal fractional seconds precision of a call such as NOW(3), or 0 if it has no
/// argument.
int FspArgument(const FunctionCall& call, BindContext& context) {
  if (call.args().empty()) return 0;
  Arena arena;
  const Value known = BindTimeValue(call.arg(0), &arena);
  const int64_t fsp = known.kind() == types::ValueKind::kInt ? known.int_value() : -1;
  if (fsp < 0) throw MakeError(ErrorCode::kWrongArguments, call.def().name);
  if (fsp > 6) throw MakeError(ErrorCode::kTooBigPrecision, fsp, call.def().name, 6);
  return static_cast<int>(fsp);
}

void MarkNotNull(FunctionCall& call) {
  types::DataType type = call.type();
  type.nullable = false;
  call.set_type(type);
}
void BindNow(FunctionCall& call, BindContext& context) {
  BindDatetime(call, FspArgument(call, context));
  MarkNotNull(call);
}
void BindTimeNow(FunctionCall& call, BindContext& context) {
  BindTimeOfDay(call, FspArgument(call, context));
  MarkNotNull(call);
}
void BindToday(FunctionCall& call, BindContext&) {
  BindDate(call);
  MarkNotNull(call);
}

int64_t TruncateMicros(int64_t micros, int fsp) {
  static constexpr int64_t kUnits[] = {1'000'000, 100'000, 10'000, 1'000, 100, 10, 1};
  return micros - micros % kUnits[fsp];
}

Value EvalNow(const FunctionCall& call, EvalContext& context) {
  return DatetimeResult(LocalNow(context, call.type().scale));
}

Value EvalSysdate(const FunctionCall& call, EvalContext& context) {
  const int64_t utc = types::DatetimeFromUnixMicros(
      TruncateMicros(context.instance().clock().WallMicros(), call.type().scale));
  return Value::Datetime(SessionZone(context).TimestampToLocal(utc));
}

Value EvalCurdate(const FunctionCall&, EvalContext& context) {
  return DateResult(LocalNow(context, 0));
}
Value EvalCurtime(const FunctionCall& call, EvalContext& context) {
  return Value::Time(types::TimeMicros(LocalNow(context, call.type().scale)));
}

DateTime UtcNow(const FunctionCall& call, EvalContext& context) {
  return types::UnpackDatetime(types::DatetimeFromUnixMicros(
      TruncateMicros(context.environment->statement_time_us(), call.type().scale)));
}
Value EvalUtcTimestamp(const FunctionCall& call, EvalContext& context) {
  return DatetimeResult(UtcNow(call, context));
}
Value EvalUtcDate(const FunctionCall& call, EvalContext& context) {
  return DateResult(UtcNow(call, context));
}
Value EvalUtcTime(const FunctionCall& call, EvalContext& context) {
  return Value::Time(types::TimeMicros(UtcNow(call, context)));
}

/// Converts `seconds` to microseconds. Returns false if they do not fit in 64 bits.
bool SecondsToMicros(types::Decimal seconds, types::DecimalRounding rounding, int64_t* micros) {
  using types::Decimal;
  Decimal::Multiply(seconds, Decimal::FromInt(types::kMicrosPerSecond), &seconds);
  Decimal::Round(seconds, 0, rounding, &seconds);
  return seconds.ToInt64(micros) == types::DecimalStatus::kOk;
}

/// Reads argument `i` as the amount of an INTERVAL in `unit`. Returns false if it is NULL or
/// invalid.
bool IntervalArg(const FunctionCall& call, size_t i, IntervalUnit unit, EvalContext& context,
                 types::Interval* interval) {
  if (types::IsCompositeUnit(unit)) {
    std::string_view text;
    if (!Utf8Arg(call, i, context, &text)) return false;
    return types::ParseInterval(text, unit, interval);
  }
  if (unit == IntervalUnit::kSecond && !call.arg(i).type().IsInteger()) {
    // SECOND is the only simple unit that accepts a fraction.
    types::Decimal seconds;
    if (!DecimalArg(call, i, context, &seconds)) return false;
    int64_t micros;
    if (!SecondsToMicros(seconds, types::DecimalRounding::kTruncate, &micros))
      micros = INT64_MAX;  // Out of range for any date.
    *interval = types::IntervalOf(micros, IntervalUnit::kMicrosecond);
    return true;
  }
  int64_t amount;
  bool is_unsigned;
  if (!IntArg(call, i, context, &amount, &is_unsigned)) return false;
  const bool is_text = call.arg(i).type().IsString();
  if (is_unsigned && amount < 0 && !is_text) amount = INT64_MAX;  // Out of range for any date.
  *interval = types::IntervalOf(amount, unit);
  return true;
}

IntervalUnit UnitOf(const FunctionCall& call) {
  EvalContext none;
  return static_cast<IntervalUnit>(call.arg(2).Eval(none).int_value());
}

int IntervalFsp(const FunctionCall& call, IntervalUnit unit) {
  if (types::UnitHasMicroseconds(unit)) return 6;
  if (unit != IntervalUnit::kSecond) return 0;
  const types::DataType& amount = call.arg(1).type();
  if (amount.id == TypeId::kDecimal) return std::min<int>(amount.scale, 6);
  return amount.IsInteger() ? 0 : 6;
}

void BindDateAdd(FunctionCall& call, BindContext& context) {
  const IntervalUnit unit = UnitOf(call);
  const TypeId id = call.arg(0).type().id;
  const int fsp = std::max(FspOf(call, 0), IntervalFsp(call, unit));
  if (id == TypeId::kDate && !types::UnitHasTime(unit)) return BindDate(call);
  // MySQL counts DAY_MICROSECOND as a unit of time, unlike DAY_SECOND.
  if (id == TypeId::kTime && (!types::UnitHasDate(unit) || unit == IntervalUnit::kDayMicrosecond))
    return BindTime(call, fsp);
  if (call.arg(0).type().IsTemporal()) return BindDatetime(call, fsp);
  // It is not known until execution whether a string holds a date or a datetime, so the result is a
  // string.
  BindTemporalText(call, context);
}

std::string DateText(const DateTime& t) {
  std::string text;
  if (t.kind == types::TemporalKind::kDate)
    types::AppendDate(types::PackDate(t), &text);
  else
    types::AppendDatetime(types::PackDatetime(t), t.microsecond != 0 ? 6 : 0, &text);
  return text;
}

// Evaluates DATE_ADD or DATE_SUB. The date is read first, so that an invalid date causes a warning
// even if the interval is NULL.
template <bool subtract>
Value EvalDateAdd(const FunctionCall& call, EvalContext& context) {
  const IntervalUnit unit = UnitOf(call);
  const bool is_time = call.type().id == TypeId::kTime;
  DateTime t;
  int64_t micros;
  if (is_time ? !TimeArg(call, 0, context, &micros) : !CompleteDateArg(call, 0, context, &t))
    return Value::Null();
  types::Interval interval;
  if (!IntervalArg(call, 1, unit, context, &interval)) return Value::Null();
  if (subtract) interval.negative = !interval.negative;
  if (is_time ? !types::AddIntervalToTime(&micros, interval)
              : !types::AddInterval(&t, interval, unit)) {
    context.diagnostics->Warn(ErrorCode::kDatetimeFunctionOverflow, is_time ? "time" : "datetime");
    return Value::Null();
  }
  if (is_time) return Value::Time(micros);
  if (call.type().id == TypeId::kDate) return DateResult(t);
  if (call.type().id == TypeId::kDatetime) return DatetimeResult(t);
  return TextResult(context, DateText(t));
}

void BindDateText(FunctionCall& call, BindContext&) { BindDouble(call); }

/// Evaluates the internal function "date text", which converts a date string to a number in the
/// same way as a DATETIME: '2024-02-29 10:00:00' becomes 20240229100000.
Value EvalDateText(const FunctionCall& call, EvalContext& context) {
  std::string_view text;
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  std::string digits;
  for (const char c : text)
    if (c == '.' || (c >= '0' && c <= '9')) digits += c;
  return Value::Double(std::strtod(digits.c_str(), nullptr));
}

bool IsTimeType(const FunctionCall& call, size_t i) {
  return call.arg(i).type().id == TypeId::kTime;
}

/// Returns true if argument `i` is a time without a date. If its type is not temporal, its text is
/// parsed to decide.
bool ReadsAsTime(const FunctionCall& call, size_t i, EvalContext& context) {
  if (call.arg(i).type().IsTemporal()) return IsTimeType(call, i);
  std::string_view text;
  types::ParsedTemporal parsed;
  if (!Utf8Arg(call, i, context, &text)) return true;
  return !types::ParseTime(text, &parsed) || parsed.value.kind == types::TemporalKind::kTime;
}

void BindAddTime(FunctionCall& call, BindContext& context) {
  const int fsp = std::max(FspOf(call, 0), FspOf(call, 1));
  const TypeId id = call.arg(0).type().id;
  if (id == TypeId::kTime) return BindTime(call, fsp);
  if (id == TypeId::kDatetime || id == TypeId::kTimestamp || id == TypeId::kDate)
    return BindDatetime(call, fsp);
  BindTemporalText(call, context);
}

// Clamps `micros` to the range of TIME (at most 838 hours), and adds a warning if it was out of
// range.
int64_t ClampedTime(int64_t micros, EvalContext& context) {
  if (std::abs(micros) <= types::kMaxTimeMicros) return micros;
  const int64_t seconds = std::abs(micros) / types::kMicrosPerSecond;
  context.diagnostics->Warn(ErrorCode::kTruncatedWrongValue, "time",
                            fmt::format("{}{:02}:{:02}:{:02}", micros < 0 ? "-" : "",
                                        seconds / 3600, seconds / 60 % 60, seconds % 60));
  return micros < 0 ? -types::kMaxTimeMicros : types::kMaxTimeMicros;
}

template <bool subtract>
Value EvalAddTime(const FunctionCall& call, EvalContext& context) {
  const TypeId type = call.type().id;
  const bool is_text = type != TypeId::kDatetime && type != TypeId::kTime;
  DateTime t;
  int64_t micros, add;
  bool has_date = type == TypeId::kDatetime;
  if (is_text) {  // The string may or may not include a date.
    std::string_view text;
    if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
    types::ParsedTemporal parsed;
    has_date =
        types::ParseTime(text, &parsed) && parsed.value.kind == types::TemporalKind::kDatetime;
    t = parsed.value;
    const bool needs_conversion = parsed.has_offset || parsed.nanoseconds > 0;
    if (has_date && needs_conversion && !DatetimeArg(call, 0, context, &t)) return Value::Null();
  } else if (has_date && !DatetimeArg(call, 0, context, &t)) {
    return Value::Null();
  }
  if (!has_date && !TimeArg(call, 0, context, &micros)) return Value::Null();
  if (!ReadsAsTime(call, 1, context) || !TimeArg(call, 1, context, &add)) return Value::Null();
  if (subtract) add = -add;
  if (has_date) {
    if (!AddMicrosOrWarn(add, context, &t)) return Value::Null();
    return is_text ? TextResult(context, DateText(t)) : DatetimeResult(t);
  }
  micros = ClampedTime(micros + add, context);
  if (!is_text) return Value::Time(micros);
  std::string result;
  types::AppendTime(micros, micros % types::kMicrosPerSecond != 0 ? 6 : 0, &result);
  return TextResult(context, result);
}

void BindTimeDiff(FunctionCall& call, BindContext&) {
  BindTime(call, std::max(FspOf(call, 0), FspOf(call, 1)));
}

// Evaluates TIMEDIFF. If one argument is a datetime, a string argument is read as a datetime too.
Value EvalTimeDiff(const FunctionCall& call, EvalContext& context) {
  const auto is_datetime = [&](size_t i) {
    return call.arg(i).type().IsTemporal() && !IsTimeType(call, i);
  };
  const bool datetimes = is_datetime(0) || is_datetime(1);
  const auto is_time = [&](size_t i) {
    return IsTimeType(call, i) || (IsNumber(call, i) && ReadsAsTime(call, i, context));
  };
  if (datetimes && (is_time(0) || is_time(1))) return Value::Null();
  const bool times = !datetimes && ReadsAsTime(call, 0, context);
  if (!datetimes && times != ReadsAsTime(call, 1, context)) return Value::Null();
  int64_t a, b;
  if (times) {
    if (!TimeArg(call, 0, context, &a) || !TimeArg(call, 1, context, &b)) return Value::Null();
  } else {
    DateTime from, to;
    if (!DatetimeArg(call, 0, context, &from) || !DatetimeArg(call, 1, context, &to))
      return Value::Null();
    if (from.kind != to.kind) return Value::Null();  // One is a date and the other a datetime.
    a = types::DatetimeMicros(from);
    b = types::DatetimeMicros(to);
  }
  return Value::Time(ClampedTime(a - b, context));
}

void BindTimestampDiff(FunctionCall& call, BindContext&) { BindNullableInt(call, 21); }

Value EvalTimestampDiff(const FunctionCall& call, EvalContext& context) {
  int64_t unit;
  DateTime from, to;
  if (!IntArg(call, 0, context, &unit) || !CompleteDateArg(call, 1, context, &from) ||
      !CompleteDateArg(call, 2, context, &to))
    return Value::Null();
  return Value::Int(types::DifferenceIn(static_cast<IntervalUnit>(unit), from, to));
}

void BindUnixTimestamp(FunctionCall& call, BindContext&) {
  const int fsp = call.args().empty() ? 0 : FspOf(call, 0);
  if (fsp == 0) return BindInt(call, 21);
  types::DataType type;
  type.id = TypeId::kDecimal;
  type.precision = static_cast<uint8_t>(11 + fsp);
  type.scale = static_cast<uint8_t>(fsp);
  type.length = static_cast<uint32_t>(12 + fsp);
  type.nullable = AnyNullable(call);
  call.set_type(type);
}

/// Converts the local datetime `t` to microseconds since the Unix epoch. Returns false if it is
/// outside the supported range.
bool ToUnixMicros(const DateTime& t, EvalContext& context, int64_t* micros) {
  const int64_t local = types::UnixMicrosOfDatetime(types::PackDatetime(t));
  const int64_t fraction = t.microsecond;
  const int64_t utc = SessionZone(context).ToUtc((local - fraction) / types::kMicrosPerSecond);
  if (utc < 0 || utc > types::TimeZone::kLastSecond) return false;
  *micros = utc * types::kMicrosPerSecond + fraction;
  return true;
}

Value EvalUnixTimestamp(const FunctionCall& call, EvalContext& context) {
  if (call.args().empty()) return Value::Int(context.environment->statement_time_us() / 1'000'000);
  DateTime t;
  int64_t micros;
  if (call.arg(0).type().id == TypeId::kTimestamp) {
    // Use the stored UTC value, which is unambiguous even in the hour that repeats when daylight
    // saving time ends.
    const Value value = call.EvalArg(0, context);
    if (value.is_null()) return value;
    micros = value.int_value() == 0 ? 0 : types::UnixMicrosOfDatetime(value.int_value());
    if (call.type().id != TypeId::kDecimal) return Value::Int(micros / 1'000'000);
    return DecimalResult(context, micros, 6, call.type().scale);
  }
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  const bool is_valid = ReadDatetime(value, call.arg(0).type(), context, &t) &&
                        HasCompleteDate(t) && t.day <= types::DaysInMonth(t.year, t.month);
  if (!is_valid || !ToUnixMicros(t, context, &micros)) micros = 0;
  if (call.type().id != TypeId::kDecimal) return Value::Int(micros / 1'000'000);
  return DecimalResult(context, micros, 6, call.type().scale);
}

void BindFromUnixtime(FunctionCall& call, BindContext& context) {
  if (call.args().size() > 1) return BindFormatted(call, context);
  BindDatetime(call, std::min(types::ScaleOf(call.arg(0).type()), 6));
}

Value EvalFromUnixtime(const FunctionCall& call, EvalContext& context) {
  types::Decimal seconds;
  int64_t micros;
  if (!DecimalArg(call, 0, context, &seconds) || seconds.is_negative() ||
      !SecondsToMicros(seconds, types::DecimalRounding::kHalfUp, &micros) ||
      micros / types::kMicrosPerSecond > types::TimeZone::kLastSecond)
    return Value::Null();
  const int64_t local =
      SessionZone(context).TimestampToLocal(types::DatetimeFromUnixMicros(micros));
  if (call.args().size() == 1) return Value::Datetime(local);
  std::string_view format;
  if (!TextArg(call, 1, context, &format)) return Value::Null();
  std::string text;
  if (!FormatDateTime(types::UnpackDatetime(local), format, DateNames(call, context), &text))
    return Value::Null();
  return TextResult(context, text);
}

void BindConvertTz(FunctionCall& call, BindContext&) { BindDatetime(call, FspOf(call, 0)); }

Value EvalConvertTz(const FunctionCall& call, EvalContext& context) {
  DateTime t;
  std::string_view from, to;
  if (!CompleteDateArg(call, 0, context, &t) || !Utf8Arg(call, 1, context, &from) ||
      !Utf8Arg(call, 2, context, &to))
    return Value::Null();
  const types::TimeZone *from_zone = types::TimeZone::Find(from),
                        *to_zone = types::TimeZone::Find(to);
  if (from_zone == nullptr || to_zone == nullptr) return Value::Null();
  int64_t utc;
  if (!from_zone->LocalToTimestamp(types::PackDatetime(t), &utc, types::TimeZone::kLastSecond))
    return DatetimeResult(t);
  return Value::Datetime(to_zone->TimestampToLocal(utc));
}

// Binds the operand of CAST(... AT TIME ZONE 'UTC' AS DATETIME).

void BindAtUtc(FunctionCall& call, BindContext& context) {
  const types::TypeId from = call.arg(0).type().id;
  if (from != types::TypeId::kTimestamp && from != types::TypeId::kDatetime &&
      from != types::TypeId::kNull)
    throw MakeError(ErrorCode::kInvalidCast, "TIMESTAMP WITH TIME ZONE");
  BindConvertTz(call, context);
}

/// Returns the argument as a datetime in UTC. A TIMESTAMP is not converted through the session's
/// time zone, because local time is ambiguous when clocks are set back.
Value EvalAtUtc(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  int64_t utc = value.int_value();
  if (call.arg(0).type().id == types::TypeId::kDatetime &&
      !ConversionOf(context).time_zone->LocalToTimestamp(value.int_value(), &utc,
                                                         types::TimeZone::kLastSecond))
    return Value::Null();
  return Value::Datetime(types::TimeZone::Utc().TimestampToLocal(utc));
}

constexpr FunctionDef kDateArithmeticTable[] = {
    {"addtime", 2, 2, BindAddTime, EvalAddTime<false>},
    {"at utc", 1, 1, BindAtUtc, EvalAtUtc},
    {"convert_tz", 3, 3, BindConvertTz, EvalConvertTz},
    {"curdate", 0, 0, BindToday, EvalCurdate, true},
    {"current_date", 0, 0, BindToday, EvalCurdate, true},
    {"current_time", 0, 1, BindTimeNow, EvalCurtime, true},
    {"curtime", 0, 1, BindTimeNow, EvalCurtime, true},
    {"date text", 1, 1, BindDateText, EvalDateText},
    {"date_add", 3, 3, BindDateAdd, EvalDateAdd<false>},
    {"date_sub", 3, 3, BindDateAdd, EvalDateAdd<true>},
    {"from_unixtime", 1, 2, BindFromUnixtime, EvalFromUnixtime},
    {"now", 0, 1, BindNow, EvalNow, true},
    {"subtime", 2, 2, BindAddTime, EvalAddTime<true>},
    {"sysdate", 0, 1, BindNow, EvalSysdate, false},
    {"timediff", 2, 2, BindTimeDiff, EvalTimeDiff},
    {"timestampdiff", 3, 3, BindTimestampDiff, EvalTimestampDiff},
    {"unix_timestamp", 0, 1, BindUnixTimestamp, EvalUnixTimestamp},
    {"utc_date", 0, 0, BindToday, EvalUtcDate, true},
    {"utc_time", 0, 1, BindTimeNow, EvalUtcTime, true},
    {"utc_timestamp", 0, 1, BindNow, EvalUtcTimestamp, true},
};

}  // namespace

FunctionTable DateArithmeticFunctions() { return kDateArithmeticTable; }

}  // namespace sixfold::exec
