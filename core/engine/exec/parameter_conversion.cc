#include "core/engine/exec/parameter_conversion.h"

#include <algorithm>

#include "core/engine/types/convert.h"
#include "core/engine/types/format.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using plan::ParameterContext;

/// Returns a parameter of the type DECIMAL(65,30), unless the value needs more integer digits.
Parameter DecimalParameter(const types::Decimal& value, Arena* arena) {
  constexpr int kPrecision = 65, kScale = 30;
  const int integer_digits = value.Precision() - value.scale();
  Parameter parameter{types::Value::DecimalRef(arena->New<types::Decimal>(value)),
                      {.id = types::TypeId::kDecimal}};
  parameter.type.precision = kPrecision;
  parameter.type.scale = static_cast<uint8_t>(std::clamp(kPrecision - integer_digits, 0, kScale));
  return parameter;
}

Parameter NumberFromText(const Parameter& given, ParameterContext context,
                         const types::ConversionContext& conversion) {
  constexpr std::string_view kSpace = " \t\n\r";
  std::string_view text =
      types::ToTextIn(given.value, given.type, types::kUtf8mb4Charset, conversion);
  text.remove_prefix(std::min(text.find_first_not_of(kSpace), text.size()));
  types::Decimal number;
  size_t consumed = 0;
  const types::DecimalStatus status = types::Decimal::FromString(text, &number, &consumed);
  if (consumed == 0 || status == types::DecimalStatus::kOverflow ||
      text.find_first_not_of(kSpace, consumed) != std::string_view::npos) {
    return given;
  }
  if (context == ParameterContext::kDouble) {
    return {types::Value::Double(types::ToDouble(given.value, given.type, conversion)),
            {.id = types::TypeId::kDouble, .scale = types::kNotFixedScale}};
  }
  const bool is_integer_context = context == ParameterContext::kInteger;
  int64_t integer = 0;
  if (is_integer_context && text.substr(0, consumed).find_first_of(".eE") == text.npos &&
      number.ToInt64(&integer) == types::DecimalStatus::kOk) {
    return {types::Value::Int(integer), {.id = types::TypeId::kBigInt, .length = 20}};
  }
  return DecimalParameter(number, conversion.arena);
}

Parameter InContext(const Parameter& given, ParameterContext context,
                    const types::ConversionContext& conversion) {
  if (given.value.is_null() || context == ParameterContext::kRowCount) return given;
  if (given.type.IsString()) return NumberFromText(given, context, conversion);
  const bool is_decimal = given.type.id == types::TypeId::kDecimal ||
                          (given.type.IsInteger() && context == ParameterContext::kDecimal);
  if (!is_decimal) return given;
  return DecimalParameter(types::ToDecimal(given.value, given.type, conversion), conversion.arena);
}

}  // namespace

std::vector<Parameter> ConvertParameters(std::span<const Parameter> parameters,
                                         const plan::ParameterContexts& contexts, Arena* arena) {
  const types::ConversionContext conversion{.arena = arena};
  std::vector<Parameter> converted(parameters.begin(), parameters.end());
  for (const auto& [ordinal, context] : contexts) {
    if (ordinal < converted.size())
      converted[ordinal] = InContext(parameters[ordinal], context, conversion);
  }
  return converted;
}

}  // namespace sixfold::exec
