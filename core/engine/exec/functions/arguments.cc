#include "core/engine/exec/functions/arguments.h"

#include <cmath>

#include "core/engine/exec/functions/json/json_conversion.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/store.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {

using types::Collation;
using types::DataType;
using types::TypeId;
using types::Value;

types::ConversionContext ConversionOf(EvalContext& context) {
  types::ConversionContext conversion;
  conversion.diagnostics = context.diagnostics;
  conversion.arena = context.arena;
  if (context.environment != nullptr) {
    conversion.sql_mode = context.environment->sql_mode();
    conversion.time_zone = &SessionZone(context);
    conversion.statement_time_us = context.environment->statement_time_us();
  }
  return conversion;
}

namespace {

// Returns the context for converting `value` to a number. MySQL converts the values of TEXT and
// BLOB columns without warnings.
types::ConversionContext NumberConversionOf(const Value& value, const Expression& arg,
                                            std::string_view wanted, EvalContext& context) {
  types::ConversionContext conversion = NumericConversionFor(value, arg, wanted, context);
  if (types::IsStoredLargeObject(arg.type())) conversion.diagnostics = nullptr;
  return conversion;
}

}  // namespace

const types::TimeZone& SessionZone(EvalContext& context) {
  // Cache the last time zone to avoid a lookup for each row. TimeZone objects are never destroyed.
  static thread_local std::string name;
  static thread_local const types::TimeZone* zone = nullptr;
  const std::string& wanted = context.environment->time_zone();
  if (zone == nullptr || name != wanted) {
    name = wanted;
    zone = types::TimeZone::Find(wanted);
    if (zone == nullptr) zone = &types::TimeZone::System();
  }
  return *zone;
}

namespace {

// Throws ER_CANNOT_CONVERT_STRING (3854) if `bytes` is not well formed in `charset`.
void RequireWellFormed(std::string_view bytes, const types::Charset& charset) {
  if (types::WellFormedBytes(charset, bytes) == bytes.size()) return;
  throw MakeError(ErrorCode::kCannotConvertString, types::HexEscaped(bytes), "binary",
                  charset.name);
}

}  // namespace

bool TextArg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  const DataType& type = call.arg(i).type();
  const Collation* wanted = call.type().collation;
  // No conversion is needed if the character sets match or either side has none.
  if (value.is_string() && (wanted == nullptr || type.collation == nullptr ||
                            type.collation->charset == wanted->charset)) {
    *out = value.bytes();
    return true;
  }
  if (value.is_string() && type.collation->IsBinary())
    RequireWellFormed(value.bytes(), *wanted->charset);
  const types::ConversionContext conversion = ConversionOf(context);
  *out = wanted != nullptr ? types::ToTextIn(value, type, *wanted->charset, conversion)
                           : types::ToText(value, type, conversion);
  return true;
}

bool BytesArg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  *out = value.is_string() ? value.bytes()
                           : types::ToText(value, call.arg(i).type(), ConversionOf(context));
  return true;
}

bool Utf8Arg(const FunctionCall& call, size_t i, EvalContext& context, std::string_view* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  *out = types::ToTextIn(value, call.arg(i).type(), types::kUtf8mb4Charset, ConversionOf(context));
  return true;
}

std::string_view EncodeAscii(const types::Charset& charset, std::string_view ascii,
                             EvalContext& context) {
  if (charset.IsAsciiBased()) return ascii;
  std::string text;
  types::ConvertCharset(ascii, types::kUtf8mb4Charset, charset, &text);
  return context.arena->Copy(text);
}

void WarnIfIntegerOverflow(const Value& value, const DataType& type, const types::Integer& integer,
                           const types::ConversionContext& conversion) {
  constexpr double kSignedLimit = 9223372036854775808.0;
  if (value.kind() == types::ValueKind::kDouble) {
    if (std::abs(value.double_value()) >= kSignedLimit)
      types::WarnTruncated(conversion, "INTEGER", types::ToText(value, type, conversion));
    return;
  }
  const types::Decimal converted =
      integer.is_unsigned ? types::Decimal::FromUint(static_cast<uint64_t>(integer.bits))
                          : types::Decimal::FromInt(integer.bits);
  if (value.decimal().Rounded(0) != converted)
    types::WarnTruncated(conversion, "DECIMAL", types::ToText(value, type, conversion));
}

bool IntArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* out,
            bool* is_unsigned) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  if (value.kind() == types::ValueKind::kInt) {
    *out = value.int_value();
    if (is_unsigned != nullptr) *is_unsigned = false;
    return true;
  }
  const types::ConversionContext conversion =
      NumberConversionOf(value, call.arg(i), "INTEGER", context);
  const types::Integer integer = types::ToInteger(value, call.arg(i).type(), conversion);
  // An out-of-range DECIMAL always causes a warning, but a DOUBLE does so only if it is a column.
  if (value.kind() == types::ValueKind::kDecimal ||
      (value.kind() == types::ValueKind::kDouble && call.arg(i).type().id == TypeId::kDouble &&
       dynamic_cast<const plan::ColumnExpr*>(&call.arg(i)) != nullptr))
    WarnIfIntegerOverflow(value, call.arg(i).type(), integer, conversion);
  *out = integer.bits;
  if (is_unsigned != nullptr) *is_unsigned = integer.is_unsigned;
  return true;
}

bool CountArg(const FunctionCall& call, size_t i, EvalContext& context, int64_t* out) {
  bool is_unsigned;
  if (!IntArg(call, i, context, out, &is_unsigned)) return false;
  if (is_unsigned && *out < 0) *out = INT64_MAX;
  return true;
}

bool DoubleArg(const FunctionCall& call, size_t i, EvalContext& context, double* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  *out = value.kind() == types::ValueKind::kDouble
             ? value.double_value()
             : types::ToDouble(value, call.arg(i).type(),
                               NumberConversionOf(value, call.arg(i), "DOUBLE", context));
  return true;
}

bool DecimalArg(const FunctionCall& call, size_t i, EvalContext& context, types::Decimal* out) {
  const Value value = call.EvalArg(i, context);
  if (value.is_null()) return false;
  *out = value.kind() == types::ValueKind::kDecimal
             ? value.decimal()
             : types::ToDecimal(value, call.arg(i).type(),
                                NumericConversionFor(value, call.arg(i), "DECIMAL", context));
  return true;
}

Value BindTimeValue(const Expression& expression, Arena* arena) {
  EvalContext none;
  none.arena = arena;
  if (dynamic_cast<const LiteralExpr*>(&expression) != nullptr) return expression.Eval(none);
  const auto* call = dynamic_cast<const FunctionCall*>(&expression);
  // Only these functions are evaluated here, because they do not need a session.
  if (call == nullptr || (call->def().name != "unary minus" && call->def().name != "get_format"))
    return Value::Null();
  for (const Expression* arg : call->args()) {
    if (BindTimeValue(*arg, arena).is_null()) return Value::Null();
  }
  return expression.Eval(none);
}

Value TextResult(EvalContext& context, std::string_view text) {
  return Value::String(context.arena->Copy(text));
}

Value DecimalValue(EvalContext& context, const types::Decimal& decimal) {
  return Value::DecimalRef(context.arena->New<types::Decimal>(decimal));
}

Value DecimalResult(EvalContext& context, int64_t units, int units_scale, int scale) {
  // Insert the decimal point into the digit string, which avoids a division.
  std::string digits = std::to_string(units < 0 ? -units : units);
  while (static_cast<int>(digits.size()) <= units_scale) digits.insert(digits.begin(), '0');
  digits.insert(digits.size() - static_cast<size_t>(units_scale), ".");
  if (units < 0) digits.insert(digits.begin(), '-');
  types::Decimal decimal;
  size_t consumed;
  types::Decimal::FromString(digits, &decimal, &consumed);
  types::Decimal::Round(decimal, scale, types::DecimalRounding::kTruncate, &decimal);
  return DecimalValue(context, decimal);
}

const types::Charset& CharsetOf(const FunctionCall& call) {
  return call.type().collation != nullptr ? *call.type().collation->charset
                                          : types::kUtf8mb4Charset;
}

const types::Charset& CharsetOfArg(const FunctionCall& call, size_t i) {
  const types::Collation* collation = call.arg(i).type().collation;
  return collation != nullptr ? *collation->charset : types::kUtf8mb4Charset;
}

bool ExceedsMaxPacket(const FunctionCall& call, EvalContext& context, uint64_t bytes) {
  constexpr uint64_t kMinLimit = 1024;  // The minimum value of max_allowed_packet.
  if (bytes <= kMinLimit) return false;
  const uint64_t limit = context.environment->UnsignedVariable("max_allowed_packet");
  if (bytes <= limit) return false;
  context.diagnostics->Warn(ErrorCode::kWarnAllowedPacketOverflowed, call.def().name, limit);
  return true;
}

}  // namespace sixfold::exec
