// Adapts operands that are used as numbers, where MySQL's result does not follow from the declared
// type of the operand:
//
// - IF, CASE and ELT convert the chosen argument itself. An ENUM, SET, BIT or temporal argument
//   therefore yields its number, although the result type is a string.
// - An aggregate, a window function or a scalar subquery over an ENUM or SET is converted from its
//   text, although the result type is that of the column.
#pragma once

#include <string_view>
#include <vector>

#include "core/engine/plan/bind/call/call_builder.h"

namespace sixfold::plan {

/// Replaces those of `args` that `function` uses as numbers and that need the adaptation described
/// above. `cast_type` is the target type of a cast, and is otherwise ignored. It may be null.
void AdaptNumericOperands(CallBuilder& calls, std::string_view function,
                          const types::DataType* cast_type, std::vector<Expression*>* args);

/// Returns an expression that is true if `condition` is, and whose value types::IsTrue() can test
/// without knowing its type.
Expression* AsCondition(CallBuilder& calls, Expression* condition);

}  // namespace sixfold::plan
