#include "core/engine/exec/functions/temporal/temporal_arguments.h"

#include <algorithm>
#include <cmath>

#include "core/engine/exec/functions/json/json_conversion.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::exec {

using types::DataType;
using types::TypeId;
using types::Value;

namespace {

/// Returns true if a date such as February 30 is accepted. A stored date always is, and a string
/// is under ALLOW_INVALID_DATES.
bool AcceptsInvalidDate(const DataType& type, EvalContext& context) {
  return type.IsTemporal() || (type.IsString() && (context.environment->sql_mode() &
                                                   types::kSqlModeAllowInvalidDates) != 0);
}

}  // namespace

bool DatetimeArg(const FunctionCall& call, size_t i, EvalContext& context, types::DateTime* out) {
  const Value value = call.EvalArg(i, context);
  return !value.is_null() && !RejectNonTemporalJson(value, call.arg(i), context) &&
         ReadDatetime(value, call.arg(i).type(), context, out);
}

bool ReadDatetime(const Value& value, const DataType& type, EvalContext& context,
                  types::DateTime* out) {
  types::DateRules rules;
  rules.allow_invalid_dates = AcceptsInvalidDate(type, context);
  // Zero dates and zero parts are accepted here, and functions that cannot use them return NULL.
  // NO_ZERO_DATE rejects a zero date only if it is given as a string.
  rules.allow_zero_date =
      !value.is_string() || (context.environment->sql_mode() & types::kSqlModeNoZeroDate) == 0;
  return types::ToDatetime(value, type, rules, ConversionOf(context), out);
}

bool StrictDateArg(const FunctionCall& call, size_t i, EvalContext& context, types::DateTime* out) {
  if (!DatetimeArg(call, i, context, out)) return false;
  const types::DataType& type = call.arg(i).type();
  const bool is_zero = out->year == 0 && out->month == 0 && out->day == 0;
  if (!is_zero || !(type.IsNumeric() || type.id == TypeId::kTimestamp) ||
      (context.environment->sql_mode() & types::kSqlModeNoZeroDate) == 0)
    return true;
  const types::ConversionContext conversion = ConversionOf(context);
  types::WarnIncorrect(conversion, "datetime",
                       types::ToText(call.EvalArg(i, context), type, conversion));
  return false;
}

bool CompleteDateArg(const FunctionCall& call, size_t i, EvalContext& context,
                     types::DateTime* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null() || RejectNonTemporalJson(value, call.arg(i), context)) return false;
  const types::DataType& type = call.arg(i).type();
  types::DateRules rules;
  rules.allow_zero_date = rules.allow_zero_in_date = type.IsTemporal();
  rules.allow_invalid_dates = AcceptsInvalidDate(type, context);
  return types::ToDatetime(value, type, rules, ConversionOf(context), out) && HasCompleteDate(*out);
}

bool IsNumberOutOfTimeRange(const Value& value, const DataType& type,
                            const types::ConversionContext& conversion) {
  if (!type.IsNumeric()) return false;
  const double number = std::abs(types::ToDouble(value, type, conversion));
  constexpr double kLastTime = 8'385'959, kFirstDatetime = 1e10, kLastDatetime = 99'991'231'235'959;
  return number > kLastTime && (number < kFirstDatetime || number > kLastDatetime);
}

bool AddMicrosOrWarn(int64_t micros, EvalContext& context, types::DateTime* t) {
  const bool is_date = !t->IsZeroDate();
  if (AddMicros(micros, t)) return true;
  if (is_date) context.diagnostics->Warn(ErrorCode::kDatetimeFunctionOverflow, "add_time");
  return false;
}

bool TimeArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* micros) {
  const Value value = call.EvalArg(i, context);
  const types::DataType& type = call.arg(i).type();
  if (value.is_null() || RejectNonTemporalJson(value, call.arg(i), context) ||
      !types::ToTime(value, type, ConversionOf(context), micros))
    return false;
  return !IsNumberOutOfTimeRange(value, type, ConversionOf(context));
}

types::DateTime LocalNow(EvalContext& context, int fsp) {
  static constexpr int64_t kUnits[] = {1'000'000, 100'000, 10'000, 1'000, 100, 10, 1};
  const int64_t now = context.environment->statement_time_us();
  const int64_t utc = types::DatetimeFromUnixMicros(now - now % kUnits[fsp]);
  return types::UnpackDatetime(SessionZone(context).TimestampToLocal(utc));
}

namespace {

void SetTemporal(FunctionCall& call, TypeId id, uint32_t base_length, int fsp) {
  DataType type;
  type.id = id;
  type.scale = static_cast<uint8_t>(fsp);
  type.length = base_length + (fsp > 0 ? 1 + static_cast<uint32_t>(fsp) : 0);
  call.set_type(type);
  call.set_coercibility(5);
}

}  // namespace

void BindDate(FunctionCall& call) { SetTemporal(call, TypeId::kDate, 10, 0); }
void BindDatetime(FunctionCall& call, int fsp) { SetTemporal(call, TypeId::kDatetime, 19, fsp); }
void BindTime(FunctionCall& call, int fsp) { SetTemporal(call, TypeId::kTime, 10, fsp); }
void BindTimeOfDay(FunctionCall& call, int fsp) { SetTemporal(call, TypeId::kTime, 8, fsp); }
void BindTemporalText(FunctionCall& call, BindContext& context) {
  constexpr uint32_t kMaxTemporalLength = 29;
  BindPlainText(call, context, kMaxTemporalLength);
  DataType type = call.type();
  type.id = TypeId::kChar;
  call.set_type(std::move(type));
}

int FspOf(const FunctionCall& call, size_t i) {
  constexpr int kMax = 6;
  if (i >= call.args().size()) return 0;
  const DataType& type = call.arg(i).type();
  if (type.id == TypeId::kNull) return 0;
  if (!type.IsString() || !call.arg(i).IsConstant()) return std::min(types::ScaleOf(type), kMax);
  // For a literal, count the digits after the decimal point.
  Arena arena;
  const Value value = BindTimeValue(call.arg(i), &arena);
  const types::ConversionContext quiet{.arena = &arena};
  types::DateTime t;
  int64_t micros;
  if (!value.is_string() || (!types::ToDatetime(value, type, {}, quiet, &t) &&
                             !types::ToTime(value, type, quiet, &micros)))
    return kMax;
  const size_t point = value.bytes().rfind('.');
  if (point == std::string_view::npos) return 0;
  const std::string_view fraction = value.bytes().substr(point + 1, kMax);
  return static_cast<int>(std::min(fraction.find_first_not_of("0123456789"), fraction.size()));
}

Value DateResult(const types::DateTime& t) { return Value::Date(types::PackDate(t)); }
Value DatetimeResult(const types::DateTime& t) { return Value::Datetime(types::PackDatetime(t)); }

}  // namespace sixfold::exec
