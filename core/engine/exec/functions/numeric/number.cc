#include "core/engine/exec/functions/numeric/number.h"

#include <cmath>

#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::exec {
namespace {

using types::TypeId;

std::string DescribeCall(const FunctionCall& call, EvalContext& context);

// Formats `expression` for an error message: a column as its name, a call as the function and its
// arguments, and anything else as its value.
std::string Describe(const Expression& expression, EvalContext& context) {
  if (const auto* constant = dynamic_cast<const plan::ConstantExpr*>(&expression))
    return Describe(*constant->inner(), context);
  if (const auto* call = dynamic_cast<const FunctionCall*>(&expression))
    return DescribeCall(*call, context);
  const auto* column = dynamic_cast<const plan::ColumnExpr*>(&expression);
  if (column != nullptr && column->table() != nullptr) {
    const plan::TableRef& table = *column->table();
    const std::string name =
        "`" + table.alias + "`.`" + table.columns[column->ordinal()].info.name + "`";
    return table.schema.empty() ? name : "`" + table.schema + "`." + name;
  }
  const types::Value value = expression.Eval(context);
  if (value.is_null()) return "NULL";
  const std::string text(types::ToText(value, expression.type(), ConversionOf(context)));
  if (expression.type().IsString()) return "'" + text + "'";
  // MySQL shows a negative literal as unary minus applied to a positive one.
  const bool is_literal = dynamic_cast<const LiteralExpr*>(&expression) != nullptr;
  return is_literal && text.starts_with('-') ? "-(" + text.substr(1) + ")" : text;
}

// Formats `call` for an error message, for example "(1 + 2)" or "-(`db`.`t`.`c`)".
std::string DescribeCall(const FunctionCall& call, EvalContext& context) {
  auto operand = [&](size_t i) { return Describe(call.arg(i), context); };
  const std::string name(call.def().name);
  const bool is_word =
      name[0] >= 'a' && name[0] <= 'z' && name != "div" && name != "mod" && name != "unary minus";
  if (name == "unary minus") return "-(" + operand(0) + ")";
  if (name == "cast") return "cast(" + operand(0) + " as " + types::DataTypeName(call.type()) + ")";
  if (!is_word && call.args().size() == 2) {
    return "(" + operand(0) + " " +
           (name == "div"   ? "DIV"
            : name == "mod" ? "%"
                            : name) +
           " " + operand(1) + ")";
  }
  std::string text = name + "(";
  for (size_t i = 0; i < call.args().size(); ++i) text += (i > 0 ? "," : "") + operand(i);
  return text + ")";
}

}  // namespace

NumberKind NumberKindOf(const types::DataType& type) {
  if (type.IsHexLiteral() || type.IsInteger() || type.id == TypeId::kYear ||
      type.id == TypeId::kBit || type.id == TypeId::kDate)
    return NumberKind::kInteger;
  if (type.id == TypeId::kDecimal) return NumberKind::kDecimal;
  if (type.IsTemporal()) return type.scale > 0 ? NumberKind::kDecimal : NumberKind::kInteger;
  return NumberKind::kReal;
}

NumberKind NumberKindOf(const types::DataType& a, const types::DataType& b) {
  return std::max(NumberKindOf(a), NumberKindOf(b));
}

NumberKind RoundingKindOf(const types::DataType& type) {
  return type.IsTemporal() || type.IsHexLiteral() ? NumberKind::kReal : NumberKindOf(type);
}

bool IsUnsignedNumber(const types::DataType& type) {
  return type.is_unsigned || type.id == TypeId::kBit || type.id == TypeId::kYear;
}

types::DataType IntegerType(bool is_unsigned, uint32_t length) {
  return {.id = TypeId::kBigInt, .is_unsigned = is_unsigned, .length = length};
}

types::DataType IntegerOfDigits(int digits, bool is_unsigned) {
  return IntegerType(is_unsigned, static_cast<uint32_t>(digits + (is_unsigned ? 0 : 1)));
}

types::DataType DecimalType(int integer_digits, int scale) {
  scale = std::min(scale, types::Decimal::kMaxScale);
  const int precision = std::clamp(integer_digits + scale, 1, types::Decimal::kMaxPrecision);
  return {.id = TypeId::kDecimal,
          .precision = static_cast<uint8_t>(precision),
          .scale = static_cast<uint8_t>(std::min(scale, precision))};
}

types::DataType RealType(int scale) {
  constexpr uint32_t kRealDigits = 17, kMaxRealLength = 23;
  return {.id = TypeId::kDouble,
          .scale = static_cast<uint8_t>(scale),
          .length = scale < 31 ? kRealDigits + static_cast<uint32_t>(scale) : kMaxRealLength};
}

void SetNumberType(FunctionCall& call, types::DataType type) {
  type.nullable = AnyNullable(call);
  call.set_type(type);
  call.set_coercibility(5);
}

void ThrowOutOfRange(const FunctionCall& call, EvalContext& context, std::string_view type_name) {
  throw MakeError(ErrorCode::kDataOutOfRange, type_name, DescribeCall(call, context));
}

void WarnWrongArgument(const FunctionCall& call, EvalContext& context, std::string_view kind) {
  context.diagnostics->Warn(ErrorCode::kWrongValueForType, kind, Describe(call.arg(0), context),
                            call.def().name);
}

types::Value DivisionByZero(EvalContext& context) {
  const uint64_t mode = context.environment != nullptr ? context.environment->sql_mode() : 0;
  if ((mode & types::kSqlModeErrorForDivisionByZero) != 0 && context.diagnostics != nullptr) {
    context.diagnostics->Warn(ErrorCode::kDivisionByZero);
  }
  return types::Value::Null();
}

types::Value FiniteResult(const FunctionCall& call, EvalContext& context, double value) {
  if (!std::isfinite(value)) ThrowOutOfRange(call, context, "DOUBLE");
  return types::Value::Double(value);
}

}  // namespace sixfold::exec
