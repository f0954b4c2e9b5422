// Provides the common parts of the numeric functions: choosing the kind of arithmetic, constructing
// result types, and reporting out-of-range results and invalid arguments.
#pragma once

#include <string>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/numeric/decimal.h"

namespace sixfold::exec {

/// The kinds of arithmetic, from narrowest to widest.
enum class NumberKind : uint8_t { kInteger, kDecimal, kReal };

/// Returns the kind of arithmetic used for values of `type`. Strings are treated as floating-point
/// numbers. Temporal values are integers, or decimals if they have fractional seconds.
NumberKind NumberKindOf(const types::DataType& type);
/// Returns the wider of the kinds of `a` and `b`.
NumberKind NumberKindOf(const types::DataType& a, const types::DataType& b);
/// Returns the kind of arithmetic that ABS, ROUND and similar functions use for `type`. Unlike
/// NumberKindOf(), it treats temporal values and hexadecimal literals as floating-point numbers.
NumberKind RoundingKindOf(const types::DataType& type);
/// Returns true if `type` is unsigned, BIT or YEAR.
bool IsUnsignedNumber(const types::DataType& type);

/// Returns a BIGINT type with a display width of `length`.
types::DataType IntegerType(bool is_unsigned, uint32_t length = 21);
/// Returns a BIGINT type whose display width holds `digits` digits and, if it is signed, a sign.
types::DataType IntegerOfDigits(int digits, bool is_unsigned);
/// Returns a DECIMAL type. The scale is capped at 30. The precision is capped at 65 by dropping
/// integer digits.
types::DataType DecimalType(int integer_digits, int scale);
/// Returns a DOUBLE type. A scale of 31 means that the number of decimals is not fixed.
types::DataType RealType(int scale = 31);
/// Gives `call` the result type `type`, which is nullable if any argument is.
void SetNumberType(FunctionCall& call, types::DataType type);

/// Throws ER_DATA_OUT_OF_RANGE (1690) with a description of the call, for example "BIGINT value is
/// out of range in '(9223372036854775807 + 1)'".
[[noreturn]] void ThrowOutOfRange(const FunctionCall& call, EvalContext& context,
                                  std::string_view type_name);
/// Adds the warning ER_WRONG_VALUE_FOR_TYPE (1411) for the call's first argument, which is shown as
/// an SQL expression. `kind` names the expected type.
void WarnWrongArgument(const FunctionCall& call, EvalContext& context,
                       std::string_view kind = "string");
/// Returns NULL. Also adds the warning ER_DIVISION_BY_ZERO (1365) if sql_mode includes
/// ERROR_FOR_DIVISION_BY_ZERO.
types::Value DivisionByZero(EvalContext& context);
/// Returns `value` as a DOUBLE. Throws ER_DATA_OUT_OF_RANGE (1690) if it is not finite.
types::Value FiniteResult(const FunctionCall& call, EvalContext& context, double value);

}  // namespace sixfold::exec
