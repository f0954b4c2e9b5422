// Result types of the text functions: how long their results can be, as far as literal arguments
// tell, and TEXT where nothing tells.
#pragma once

#include "core/exec/functions/arguments.h"
#include "core/exec/plan_names.h"
#include "core/plan/expression/function.h"

namespace sixfold::exec {

/// LEFT, RIGHT (text, count)
void BindLeading(FunctionCall& call, BindContext& context);
/// SUBSTRING (text, start [, count])
void BindSubstring(FunctionCall& call, BindContext& context);
/// REPEAT (text, count)
void BindRepeat(FunctionCall& call, BindContext& context);
/// SPACE (count)
void BindSpace(FunctionCall& call, BindContext& context);
/// LPAD, RPAD (text, length [, pad])
void BindPad(FunctionCall& call, BindContext& context);
/// INSERT (text, position, count, with)
void BindInsertText(FunctionCall& call, BindContext& context);
/// REPLACE (text, from, to)
void BindReplace(FunctionCall& call, BindContext& context);
/// ELT (index, text …)
void BindElt(FunctionCall& call, BindContext& context);
/// MAKE_SET (bits, text …)
void BindMakeSet(FunctionCall& call, BindContext& context);
/// EXPORT_SET (bits, on, off [, separator [, count]])
void BindExportSet(FunctionCall& call, BindContext& context);

}  // namespace sixfold::exec
