// JSON functions that look for a value or a path in a document.
#pragma once

#include "core/exec/plan_names.h"
#include "core/plan/expression/function.h"

namespace sixfold::exec {

types::Value EvalJsonContains(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonContainsPath(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonOverlaps(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonSearch(const FunctionCall& call, EvalContext& context);
/// value MEMBER OF (array)
types::Value EvalMemberOf(const FunctionCall& call, EvalContext& context);

}  // namespace sixfold::exec
