// Defines the internal function that guards a computed column of a view on the inner side of an
// outer join.
#pragma once

#include "core/engine/plan/expression/function.h"

namespace sixfold::plan {

/// "if present" (key, value) returns NULL if `key` is NULL, and otherwise `value` with its own
/// type.
inline constexpr FunctionDef kIfPresent{
    "if present", 2, 2,
    [](FunctionCall& call, BindContext&) {
      types::DataType type = call.arg(1).type();
      type.nullable = true;
      call.set_type(std::move(type));
      call.set_coercibility(call.arg(1).coercibility());
    },
    [](const FunctionCall& call, EvalContext& context) {
      return call.EvalArg(0, context).is_null() ? types::Value::Null() : call.EvalArg(1, context);
    }};

}  // namespace sixfold::plan
