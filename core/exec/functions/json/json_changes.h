// JSON functions that give a changed copy of a document.
#pragma once

#include "core/exec/plan_names.h"
#include "core/plan/expression/function.h"

namespace sixfold::exec {

/// For `UPDATE t SET column = value` of a JSON column, bound over t's row. Where the value is that
/// column inside of JSON_SET, JSON_REPLACE and JSON_REMOVE, these leave what they do not change in
/// its place (core/types/json/json_draft.h).
void AllowUpdateInPlace(Expression* value, uint32_t column);

types::Value EvalJsonSet(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonInsert(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonReplace(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonRemove(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonArrayAppend(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonArrayInsert(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonMergePreserve(const FunctionCall& call, EvalContext& context);
types::Value EvalJsonMergePatch(const FunctionCall& call, EvalContext& context);

}  // namespace sixfold::exec
