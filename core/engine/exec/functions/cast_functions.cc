// Implements CAST, CONVERT ... USING, COLLATE and BINARY. The binder stores the target type in the
// call's type before it calls the bind function.
#include <cmath>

#include "core/engine/exec/functions/json/json_conversion.h"
#include "core/engine/exec/functions/numeric/number.h"
#include "core/engine/exec/functions/spatial/spatial_cast.h"
#include "core/engine/exec/functions/string/well_formed_text.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/exec/functions/temporal/temporal_arguments.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using types::DataType;
using types::Decimal;
using types::TypeId;
using types::Value;

constexpr uint32_t kUnlimited = UINT32_MAX;
constexpr uint32_t kMaxRealLength = 23, kMaxYearLength = 5;  // Both include a sign.

// Stores the n of CAST(x AS CHAR(n)) or BINARY(n). The length in the call's type is that of the
// result, and is set even if the cast specifies none.
struct CastState : CallState {
  uint32_t limit = kUnlimited;  // In characters, or in bytes for BINARY.
  bool pads = false;            // BINARY(n) is padded with zero bytes.
};

void BindTextCast(FunctionCall& call, BindContext& context, DataType type) {
  auto state = std::make_unique<CastState>();
  const bool is_binary = type.collation->IsBinary();
  state->limit = type.length;
  state->pads = is_binary && type.length != kUnlimited;
  if (type.length == kUnlimited) {
    // A cast to BINARY measures the length in bytes rather than characters.
    const types::Collation* from = call.arg(0).type().collation;
    const uint64_t width = is_binary && from != nullptr ? from->charset->mbmaxlen : 1;
    type.length =
        static_cast<uint32_t>(std::min(ArgLength(call, 0) * width, kMaxComputedTextLength));
  }
  const uint64_t bytes = uint64_t{type.length} * type.collation->charset->mbmaxlen;
  if (bytes > 16777215) {
    type.id = is_binary ? TypeId::kLongBlob : TypeId::kLongText;
  } else if (bytes > 65535) {
    type.id = is_binary ? TypeId::kMediumBlob : TypeId::kMediumText;
  } else {
    type.id = is_binary ? TypeId::kVarbinary : TypeId::kVarchar;
  }
  call.set_type(type);
  call.set_coercibility(2);
  call.set_state(std::move(state));
  SetTextNullability(call, context);
}

void BindCast(FunctionCall& call, BindContext& context) {
  DataType type = call.type();
  // A cast to a temporal type or to JSON can fail, so its result is always nullable.
  type.nullable = call.arg(0).type().nullable || type.IsTemporal() || type.id == TypeId::kJson;
  if (type.IsString()) return BindTextCast(call, context, type);
  if (type.id == TypeId::kFloat || type.id == TypeId::kDouble) type.length = kMaxRealLength;
  if (type.id == TypeId::kYear) {
    type.length = kMaxYearLength;
    type.is_unsigned = false;
    type.nullable = true;
  }
  call.set_type(type);
  call.set_coercibility(5);
}

std::string_view TruncateOrPad(const FunctionCall& call, std::string_view text,
                               EvalContext& context) {
  const auto& state = static_cast<const CastState&>(*call.state());
  const types::Charset& charset = CharsetOf(call);
  const size_t fits =
      state.limit == kUnlimited ? text.size() : types::PrefixBytes(charset, text, state.limit);
  if (fits < text.size()) {
    const std::string kind =
        fmt::format("{}({})", call.type().collation->IsBinary() ? "BINARY" : "CHAR", state.limit);
    types::WarnTruncated(ConversionOf(context), kind, text);
    return text.substr(0, fits);
  }
  if (!state.pads || text.size() >= state.limit) return text;
  std::string padded(text);
  padded.resize(state.limit, '\0');
  return context.arena->Copy(padded);
}

Value CastToText(const FunctionCall& call, const Value& value, EvalContext& context) {
  const DataType& from = call.arg(0).type();
  const types::Charset& charset = CharsetOf(call);
  std::string_view text = types::ToTextIn(value, from, charset, ConversionOf(context));
  const bool from_binary = from.collation != nullptr && from.collation->IsBinary();
  if (from_binary && !TruncateToWellFormed(charset, context, &text)) return Value::Null();
  return Value::String(TruncateOrPad(call, text, context));
}

constexpr double kSignedLimit = 9223372036854775808.0;

Value CastToInteger(const FunctionCall& call, const Value& value, EvalContext& context) {
  const types::ConversionContext conversion =
      NumericConversionFor(value, call.arg(0), "INTEGER", context);
  const DataType& from = call.arg(0).type();
  types::Integer number = types::ToInteger(value, from, conversion);
  if (value.kind() == types::ValueKind::kDouble) {
    // Floating-point values are converted as signed numbers, even if the target is unsigned.
    WarnIfIntegerOverflow(value, from, number, conversion);
    if (value.double_value() >= kSignedLimit) number = {INT64_MAX, false};
  } else if (value.kind() == types::ValueKind::kDecimal) {
    if (!call.type().is_unsigned && number.is_unsigned && number.bits < 0)
      number = {INT64_MAX, false};
    WarnIfIntegerOverflow(value, from, number, conversion);
  } else if (value.kind() == types::ValueKind::kJson && number.is_unsigned &&
             types::JsonView(value.bytes()).type() == types::Json::Type::kDouble) {
    number = {INT64_MAX, false};
  }
  if (call.type().is_unsigned) {
    if (value.is_string() && number.IsNegative()) {
      context.diagnostics->Add(
          types::Severity::kWarning, ErrorCode::kUnknownError,
          "Cast to unsigned converted negative integer to its positive complement");
    }
    return Value::Uint(static_cast<uint64_t>(number.bits));
  }
  if (number.is_unsigned && number.bits < 0) {
    if (value.is_string()) {
      context.diagnostics->Add(
          types::Severity::kWarning, ErrorCode::kUnknownError,
          "Cast to signed converted positive out-of-range integer to its negative complement");
    }
  }
  return Value::Int(number.bits);
}

Value CastToDecimal(const FunctionCall& call, const Value& value, EvalContext& context) {
  const DataType& to = call.type();
  Decimal result = types::ToDecimal(value, call.arg(0).type(),
                                    NumericConversionFor(value, call.arg(0), "DECIMAL", context))
                       .Rounded(to.scale);
  if (result.IntegerDigits() > to.precision - to.scale) {
    const auto* written = static_cast<const plan::WrittenCall*>(call.state());
    context.diagnostics->Warn(ErrorCode::kWarnDataOutOfRange,
                              written != nullptr ? written->text : std::string("CAST"),
                              context.diagnostics->row());
    result = Decimal::Max(to.precision, to.scale, result.is_negative());
  }
  return DecimalValue(context, result);
}

Value CastToTemporal(const FunctionCall& call, const Value& value, EvalContext& context) {
  const DataType& to = call.type();
  const DataType& from = call.arg(0).type();
  const types::ConversionContext conversion = ConversionOf(context);
  const bool truncates = (conversion.sql_mode & types::kSqlModeTimeTruncateFractional) != 0;
  if (RejectNonTemporalJson(value, call.arg(0), context)) return Value::Null();
  if (to.id == TypeId::kTime) {
    int64_t micros;
    if (!types::ToTime(value, from, conversion, &micros)) return Value::Null();
    if (IsNumberOutOfTimeRange(value, from, conversion)) return Value::Null();
    return Value::Time(types::RoundTimeMicros(micros, 0, to.scale, truncates));
  }
  types::DateTime t;
  // The SQL mode does not apply to a DATE or DATETIME that is already stored.
  const bool is_stored = from.IsTemporal() && from.id != TypeId::kTimestamp;
  const types::DateRules rules = is_stored ? types::DateRules{.allow_invalid_dates = true}
                                           : types::DateRulesOf(conversion.sql_mode);
  if (!types::ToDatetime(value, from, rules, conversion, &t)) return Value::Null();
  if (to.id == TypeId::kDate) return Value::Date(types::PackDate(t));
  if (!types::RoundDatetime(&t, 0, to.scale, truncates)) return Value::Null();
  return Value::Datetime(types::PackDatetime(t));
}

bool HasDigits(std::string_view text) {
  size_t consumed;
  bool overflow;
  types::ParseInteger(text, &consumed, &overflow);
  return consumed > 0;
}

Value CastToYear(const FunctionCall& call, const Value& value, EvalContext& context) {
  const types::ConversionContext conversion = ConversionOf(context);
  int64_t year;
  if (call.arg(0).type().IsTemporal()) {
    types::DateTime t;
    if (!types::ToDatetime(value, call.arg(0).type(), {.allow_invalid_dates = true}, conversion,
                           &t))
      return Value::Null();
    year = t.year;
  } else {
    year = types::ToInteger(value, call.arg(0).type(), conversion).bits;
    if (year == 0 && value.is_string() && !HasDigits(value.bytes())) return Value::Null();
    if (year > 0 && year < 70) year += 2000;
    if (year >= 70 && year < 100) year += 1900;
    if (year == 0 && value.is_string()) year = 2000;
  }
  if (year != 0 && (year < 1901 || year > 2155)) {
    types::WarnTruncated(conversion, "YEAR", types::ToText(value, call.arg(0).type(), conversion));
    return Value::Null();
  }
  return Value::Int(year);
}

Value CastToJson(const FunctionCall& call, const Value& value, EvalContext& context) {
  const DataType& from = call.arg(0).type();
  const types::ConversionContext conversion = ConversionOf(context);
  const bool is_text = value.is_string() && from.id != TypeId::kEnum && from.id != TypeId::kSet &&
                       (from.collation == nullptr || !from.collation->IsBinary());
  if (!is_text) return types::ToJsonValue(value, from, conversion);
  types::Json json;
  std::string error;
  size_t error_at;
  if (!types::ParseJson(types::ToTextIn(value, from, types::kUtf8mb4Charset, conversion), &json,
                        &error, &error_at)) {
    throw MakeError(ErrorCode::kInvalidJsonTextInParam, 1, "cast_as_json", error, error_at);
  }
  return types::JsonValue(json, context.arena);
}

Value EvalCast(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  const DataType& to = call.type();
  if (to.IsString()) return CastToText(call, value, context);
  if (to.IsInteger()) return CastToInteger(call, value, context);
  if (to.IsTemporal()) return CastToTemporal(call, value, context);
  switch (to.id) {
    case TypeId::kDecimal:
      return CastToDecimal(call, value, context);
    case TypeId::kYear:
      return CastToYear(call, value, context);
    case TypeId::kJson:
      return CastToJson(call, value, context);
    case TypeId::kGeometry:
      return spatial::CastToSpatial(call, value, context);
    case TypeId::kFloat:
    case TypeId::kDouble: {
      const Value real =
          types::ConvertToType(value, call.arg(0).type(), to,
                               NumericConversionFor(value, call.arg(0), "DOUBLE", context));
      if (!std::isfinite(real.double_value())) ThrowOutOfRange(call, context, "DOUBLE");
      return real;
    }
    default:
      return types::ConvertToType(value, call.arg(0).type(), to,
                                  NumericConversionFor(value, call.arg(0), "DOUBLE", context));
  }
}

// Binds CONVERT(x USING charset).

void BindConvertUsing(FunctionCall& call, BindContext& context) {
  DataType type = call.type();
  type.id = TypeId::kVarchar;
  type.length = kUnlimited;
  BindTextCast(call, context, type);
}

Value EvalConvertUsing(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  return value.is_null() ? value : CastToText(call, value, context);
}

// Binds `x COLLATE collation`.

void BindCollate(FunctionCall& call, BindContext& context) {
  const types::Collation* collation = call.type().collation;
  const types::Collation* from = call.arg(0).type().collation;
  if (call.arg(0).type().IsString() && from != nullptr && from->charset != collation->charset) {
    throw MakeError(ErrorCode::kCollationCharsetMismatch, collation->name, from->charset->name);
  }
  BindTextCast(call, context,
               {.id = TypeId::kVarchar, .length = kUnlimited, .collation = collation});
  call.set_coercibility(0);
}

Value EvalCollate(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  return Value::String(
      types::ToTextIn(value, call.arg(0).type(), CharsetOf(call), ConversionOf(context)));
}

void BindBinaryOperator(FunctionCall& call, BindContext& context) {
  BindTextCast(
      call, context,
      {.id = TypeId::kVarbinary, .length = kUnlimited, .collation = &types::kBinaryCollation});
}

void BindQuietNumber(FunctionCall& call, BindContext&) { BindDouble(call); }

/// Converts a string argument of an aggregate such as SUM(DISTINCT ...) to a DOUBLE, without a
/// warning if it is not a valid number.
Value EvalQuietNumber(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  if (value.is_null()) return value;
  types::ConversionContext conversion = ConversionOf(context);
  conversion.diagnostics = nullptr;
  return Value::Double(types::ToDouble(value, call.arg(0).type(), conversion));
}

constexpr FunctionDef kCastTable[] = {
    {"binary", 1, 1, BindBinaryOperator, EvalConvertUsing},
    {"cast", 1, 1, BindCast, EvalCast},
    {"collate", 1, 1, BindCollate, EvalCollate},
    {"convert using", 1, 1, BindConvertUsing, EvalConvertUsing},
    {"quiet number", 1, 1, BindQuietNumber, EvalQuietNumber},
};

}  // namespace

FunctionTable CastFunctions() { return kCastTable; }

}  // namespace sixfold::exec
