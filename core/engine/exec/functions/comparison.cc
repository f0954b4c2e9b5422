#include "core/engine/exec/functions/comparison.h"

#include <algorithm>
#include <cmath>

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

using types::CompareKind;
using types::DataType;
using types::TypeId;
using types::Value;

namespace {

bool MayMeanYear(const Expression& expression) {
  const DataType& type = expression.type();
  return expression.IsConstant() && !type.IsTemporal() && !type.IsHexLiteral();
}

/// Returns true if `expression` consists only of literals from the statement text, including
/// literals that the plan cache has replaced with parameters.
bool ConsistsOfLiterals(const Expression& expression) {
  if (const auto* constant = dynamic_cast<const plan::ConstantExpr*>(&expression))
    return ConsistsOfLiterals(*constant->inner());
  if (const auto* parameter = dynamic_cast<const plan::ParameterExpr*>(&expression))
    return parameter->example() != nullptr;
  const auto* call = dynamic_cast<const FunctionCall*>(&expression);
  if (call == nullptr) return dynamic_cast<const LiteralExpr*>(&expression) != nullptr;
  return call->IsConstant() && std::ranges::all_of(call->args(), [](const Expression* arg) {
           return ConsistsOfLiterals(*arg);
         });
}

// Returns the year that a constant denotes when it is compared with a YEAR value, or nullopt if the
// constant is not to be interpreted as a year.
std::optional<int64_t> YearOf(const Value& value, const DataType& type,
                              const types::ConversionContext& conversion) {
  if (value.is_string()) {
    size_t consumed;
    bool overflow;
    const types::Integer number = types::ParseInteger(value.bytes(), &consumed, &overflow);
    const bool is_year = consumed > 0 && consumed == value.bytes().size() && !overflow;
    if (!is_year || number.bits < 0 || number.bits > 99) return std::nullopt;
    return number.bits + (number.bits < 70 ? 2000 : 1900);
  }
  const int64_t number = types::ToInteger(value, type, conversion).bits;
  if (number < 0 || number > 2155 || (number > 99 && number < 1901)) return std::nullopt;
  if (number == 0 || number > 99) return number;
  return number + (number < 70 ? 2000 : 1900);
}

/// Returns the scale of an exact number, of a column such as FLOAT(5,4) or of an aggregate of such
/// a column. Returns -1 if the number of decimals is not fixed.
int FixedDecimals(const Expression& expression) {
  const DataType& type = expression.type();
  if (type.IsInteger() || type.id == TypeId::kDecimal) return type.scale;
  const bool real = type.id == TypeId::kFloat || type.id == TypeId::kDouble;
  const bool fixed = real && type.length > 0 && type.scale < types::kNotFixedDecimals &&
                     (dynamic_cast<const ColumnExpr*>(&expression) != nullptr ||
                      dynamic_cast<const plan::SlotExpr*>(&expression) != nullptr);
  return fixed ? type.scale : -1;
}

}  // namespace

std::optional<uint64_t> Comparison::ComparedDatetime(
    const Value& value, const DataType& type, const types::ConversionContext& conversion) const {
  if (type.id == TypeId::kYear)
    return types::DatetimeFromDate(types::PackDate(static_cast<int>(value.int_value()), 0, 0));
  types::DateRules rules = types::DateRulesOf(conversion.sql_mode);
  if (!strict_dates_ || !value.is_string()) rules.allow_zero_date = rules.allow_zero_in_date = true;
  if (!value.is_string()) rules.allow_invalid_dates = true;
  types::DateTime datetime;
  if (!types::ToDatetime(value, type, rules, conversion, &datetime)) return std::nullopt;
  return types::PackDatetime(datetime);
}

std::optional<uint64_t> Comparison::Hash(const Value& value, const DataType& type,
                                         const types::ConversionContext& conversion) const {
  if (tolerance_ > 0 || x_is_year_constant_ || y_is_year_constant_) return std::nullopt;
  switch (kind_) {
    case CompareKind::kInteger:
      return types::ToInteger(value, type, conversion).bits;
    case CompareKind::kDecimal:
      return types::ToDecimal(value, type, conversion).Hash();
    case CompareKind::kDouble:
      return types::HashOf(Value::Double(types::ToDouble(value, type, conversion)), type);
    case CompareKind::kString:
      if (collation_ == nullptr) return std::nullopt;
      if (same_charset_ && value.is_string()) return collation_->Hash(value.bytes());
      return collation_->Hash(types::ToTextIn(value, type, *collation_->charset, conversion));
    case CompareKind::kDatetime:
      return ComparedDatetime(value, type, conversion);
    case CompareKind::kTime: {
      int64_t micros = 0;
      types::ToTime(value, type, conversion, &micros);
      return micros;
    }
    case CompareKind::kJson:
      return types::HashOf(types::ToJsonValue(value, type, conversion), type);
  }
  return std::nullopt;
}

const types::Collation* Comparison::SharedCollation(const FunctionCall& call, BindContext& context,
                                                    const types::Collation** all) {
  if (*all != nullptr) return *all;
  uint8_t coercibility;
  return *all = AggregateCollations(call, 0, call.args().size(), context, &coercibility,
                                    CollationUse::kComparison);
}

Comparison::Comparison(const FunctionCall& call, size_t a, size_t b, BindContext& context,
                       const types::Collation** all)
    : x_type_(&call.arg(a).type()), y_type_(&call.arg(b).type()) {
  kind_ = types::CompareKindOf(*x_type_, *y_type_);
  if (kind_ == CompareKind::kDatetime || kind_ == CompareKind::kTime) {
    const Expression& text = x_type_->IsString() ? call.arg(a) : call.arg(b);
    strict_dates_ = text.type().IsString() && ConsistsOfLiterals(text);
  }
  // A computed TIME, or a variable of a stored program, is compared with a string as a string. A
  // TIME column is too, unless the string is a constant.
  auto is_computed_time = [](const Expression& e) {
    return e.type().id == TypeId::kTime &&
           (dynamic_cast<const FunctionCall*>(&e) != nullptr ||
            dynamic_cast<const plan::ParameterExpr*>(&e) != nullptr);
  };
  auto is_varying_text = [](const Expression& e) { return e.type().IsString() && !e.IsConstant(); };
  if (kind_ == CompareKind::kTime &&
      (is_varying_text(call.arg(a)) || is_varying_text(call.arg(b)))) {
    kind_ = CompareKind::kString;
  }
  if (kind_ == CompareKind::kTime && ((is_computed_time(call.arg(a)) && y_type_->IsString()) ||
                                      (is_computed_time(call.arg(b)) && x_type_->IsString()))) {
    kind_ = CompareKind::kString;
  }
  // A constant number that is compared with a temporal value is interpreted as a date or time.
  auto is_constant_number = [](const Expression& e) {
    return e.type().IsNumeric() && e.IsConstant();
  };
  if (kind_ == CompareKind::kDouble) {
    const bool left = x_type_->IsTemporal() && is_constant_number(call.arg(b));
    const bool right = y_type_->IsTemporal() && is_constant_number(call.arg(a));
    const DataType& temporal = left ? *x_type_ : *y_type_;
    if (left || right)
      kind_ = temporal.id == TypeId::kTime ? CompareKind::kTime : CompareKind::kDatetime;
  }
  // A non-constant DECIMAL is compared with a constant string exactly, as a decimal.
  auto is_decimal_and_text = [](const Expression& decimal, const Expression& text) {
    return decimal.type().id == TypeId::kDecimal && !decimal.IsConstant() &&
           text.type().IsString() && text.IsConstant();
  };
  if (kind_ == CompareKind::kDouble && (is_decimal_and_text(call.arg(a), call.arg(b)) ||
                                        is_decimal_and_text(call.arg(b), call.arg(a)))) {
    kind_ = CompareKind::kDecimal;
  }
  y_is_year_constant_ = x_type_->id == TypeId::kYear && MayMeanYear(call.arg(b));
  x_is_year_constant_ = y_type_->id == TypeId::kYear && MayMeanYear(call.arg(a));
  auto is_integer = [](const DataType& type) {
    return type.IsInteger() || type.id == TypeId::kYear || type.id == TypeId::kBit;
  };
  text_with_integer_ =
      kind_ == CompareKind::kDouble && ((is_integer(*x_type_) && y_type_->IsString()) ||
                                        (is_integer(*y_type_) && x_type_->IsString()));
  auto is_large_column = [](const Expression& e) {
    return types::IsLargeObject(e.type().id) && dynamic_cast<const ColumnExpr*>(&e) != nullptr;
  };
  quiet_ = kind_ == CompareKind::kDouble &&
           (is_large_column(call.arg(a)) || is_large_column(call.arg(b)));
  // Floating-point values with a fixed scale are compared at that scale, so that a FLOAT(5,4)
  // column that displays as 1.2345 equals 1.2345.
  const int decimals = std::min(FixedDecimals(call.arg(a)), FixedDecimals(call.arg(b)));
  if (kind_ == CompareKind::kDouble && decimals >= 0)
    tolerance_ = 0.5 * std::pow(10, -std::max(x_type_->scale, y_type_->scale));
  if (kind_ != CompareKind::kString) return;
  const types::Collation* pair = nullptr;
  collation_ = SharedCollation(call, context, all != nullptr ? all : &pair);
  same_charset_ = IsTextIn(*x_type_, *collation_) && IsTextIn(*y_type_, *collation_);
}

int Comparison::CompareMixed(const Value& x, const Value& y, EvalContext& context) const {
  types::ConversionContext conversion = ConversionOf(context);
  if (quiet_) conversion.diagnostics = nullptr;
  if (x_is_year_constant_ || y_is_year_constant_) {
    const auto year =
        x_is_year_constant_ ? YearOf(x, *x_type_, conversion) : YearOf(y, *y_type_, conversion);
    if (year && x_is_year_constant_)
      return types::CompareIntegers({*year, false}, {y.int_value(), false});
    if (year) return types::CompareIntegers({x.int_value(), false}, {*year, false});
  }
  if (text_with_integer_) {
    // A string that holds an integer is compared exactly, because a double could lose precision.
    const Value& text = x.is_string() ? x : y;
    size_t consumed;
    bool overflow;
    const types::Integer number = types::ParseInteger(text.bytes(), &consumed, &overflow);
    if (consumed == text.bytes().size() && consumed > 0 && !overflow) {
      const types::Integer other =
          types::ToInteger(x.is_string() ? y : x, x.is_string() ? *y_type_ : *x_type_, conversion);
      return x.is_string() ? types::CompareIntegers(number, other)
                           : types::CompareIntegers(other, number);
    }
  }
  if (tolerance_ > 0) {
    const double difference =
        types::ToDouble(x, *x_type_, conversion) - types::ToDouble(y, *y_type_, conversion);
    if (std::abs(difference) < tolerance_) return 0;
    return difference < 0 ? -1 : 1;
  }
  return types::CompareAs(kind_, x, *x_type_, y, *y_type_, collation_, conversion, strict_dates_);
}

}  // namespace sixfold::exec
