// Converts the constant operand of a comparison once, instead of for each row. Each case mirrors
// what Comparison::Compare() does with the same operands.
#include "core/engine/exec/functions/comparison.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using types::CompareKind;
using types::DataType;
using types::TypeId;
using types::Value;
using types::ValueKind;

bool IsIntegerValue(const Value& value) {
  return value.kind() == ValueKind::kInt || value.kind() == ValueKind::kUint;
}

bool IsNumberValue(const Value& value) {
  return IsIntegerValue(value) || value.kind() == ValueKind::kDecimal ||
         value.kind() == ValueKind::kDouble;
}

Value ValueOfInteger(types::Integer number) {
  return number.is_unsigned ? Value::Uint(static_cast<uint64_t>(number.bits))
                            : Value::Int(number.bits);
}

std::optional<Value> IntegerOfWholeText(const Value& text) {
  if (!text.is_string()) return std::nullopt;
  size_t consumed;
  bool overflow;
  const types::Integer number = types::ParseInteger(text.bytes(), &consumed, &overflow);
  if (consumed == 0 || consumed != text.bytes().size() || overflow) return std::nullopt;
  return ValueOfInteger(number);
}

}  // namespace

bool IsTextIn(const DataType& type, const types::Collation& collation) {
  const bool is_text = type.IsString() || type.id == TypeId::kEnum || type.id == TypeId::kSet;
  if (!is_text || type.collation == nullptr) return false;
  return type.collation->charset == collation.charset || collation.IsBinary();
}

std::optional<Value> Comparison::ConvertNumber(const Value& constant, const DataType& type,
                                               const DataType& column,
                                               const types::ConversionContext& conversion) const {
  if (column.IsInteger() && kind_ == CompareKind::kInteger && IsIntegerValue(constant))
    return constant;
  if (column.IsInteger() && text_with_integer_) return IntegerOfWholeText(constant);
  if (column.id == TypeId::kDecimal && kind_ == CompareKind::kDecimal) {
    return Value::DecimalRef(
        conversion.arena->New<types::Decimal>(types::ToDecimal(constant, type, conversion)));
  }
  const bool is_real = column.id == TypeId::kFloat || column.id == TypeId::kDouble;
  if (is_real && kind_ == CompareKind::kDouble && IsNumberValue(constant))
    return Value::Double(types::ToDouble(constant, type, conversion));
  return std::nullopt;
}

std::optional<Value> Comparison::ConvertTemporal(const Value& constant, const DataType& type,
                                                 const DataType& column,
                                                 const types::ConversionContext& conversion) const {
  if (column.id == TypeId::kTime) {
    int64_t micros = 0;
    if (kind_ != CompareKind::kTime || !types::ToTime(constant, type, conversion, &micros))
      return std::nullopt;
    return Value::Time(micros);
  }
  // Two TIMESTAMP values are compared in UTC rather than in local time.
  if (kind_ != CompareKind::kDatetime || type.id == TypeId::kTimestamp) return std::nullopt;
  const std::optional<uint64_t> packed = ComparedDatetime(constant, type, conversion);
  return packed ? std::optional(Value::Datetime(static_cast<int64_t>(*packed))) : std::nullopt;
}

std::optional<Value> Comparison::ConvertConstant(const Value& constant, bool is_left,
                                                 EvalContext& context) const {
  if (tolerance_ > 0 || x_is_year_constant_ || y_is_year_constant_) return std::nullopt;
  const DataType& type = is_left ? *x_type_ : *y_type_;
  const DataType& column = is_left ? *y_type_ : *x_type_;
  types::Diagnostics diagnostics;
  types::ConversionContext conversion = ConversionOf(context);
  conversion.diagnostics = &diagnostics;
  std::optional<Value> converted;
  if (column.IsNumeric()) {
    converted = ConvertNumber(constant, type, column, conversion);
  } else if (column.IsTemporal()) {
    converted = ConvertTemporal(constant, type, column, conversion);
  } else if (kind_ == CompareKind::kString && collation_ != nullptr && constant.is_string() &&
             IsTextIn(column, *collation_)) {
    converted = Value::String(types::ToTextIn(constant, type, *collation_->charset, conversion));
  }
  return diagnostics.total() == 0 ? converted : std::nullopt;
}

bool Comparison::ComparesPackedValues() const {
  const auto is_signed = [](const DataType& type) { return type.IsInteger() && !type.is_unsigned; };
  if (is_signed(*x_type_) && is_signed(*y_type_)) return true;
  return kind_ == CompareKind::kDatetime && x_type_->id == y_type_->id && x_type_->IsTemporal() &&
         x_type_->id != TypeId::kTime;
}

}  // namespace sixfold::exec
