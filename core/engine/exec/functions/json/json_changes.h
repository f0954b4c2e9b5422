// Implements the JSON functions that return a modified copy of a document. They are registered in
// json_functions.cc.
#pragma once

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/function.h"

namespace sixfold::exec {

/// Enables partial updates for `UPDATE t SET column = value`, where `column` is the ordinal of a
/// JSON column and `value` is bound over the rows of t. If `value` is that column wrapped only in
/// JSON_SET, JSON_REPLACE and JSON_REMOVE, those calls leave the unchanged parts of the document in
/// place (see core/engine/types/json/json_editor.h). Otherwise this function does nothing.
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
