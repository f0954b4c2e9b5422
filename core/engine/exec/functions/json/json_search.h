// Implements the JSON functions that search a document for a value or a path. They are registered
// in json_functions.cc.
#pragma once

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/function.h"

namespace sixfold::exec {

types::Value EvalJsonContains(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonContainsPath(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonOverlaps(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonSearch(const FunctionCall& call, EvalContext& context);
/// Evaluates `value MEMBER OF (array)`.
types::Value EvalMemberOf(const FunctionCall& call, EvalContext& context);

}  // namespace sixfold::exec
