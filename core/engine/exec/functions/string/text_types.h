// Provides the bind functions of string functions whose result length depends on their arguments.
// They derive the maximum length from literal arguments where possible, and use a TEXT type if it
// has no known bound.
#pragma once

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/function.h"

namespace sixfold::exec {

/// Binds LEFT(text, count) and RIGHT(text, count).
void BindLeftOrRight(FunctionCall& call, BindContext& context);
/// Binds SUBSTRING(text, start [, count]).
void BindSubstring(FunctionCall& call, BindContext& context);
/// Binds REPEAT(text, count).
void BindRepeat(FunctionCall& call, BindContext& context);
/// Binds SPACE(count).
void BindSpace(FunctionCall& call, BindContext& context);
/// Binds LPAD(text, length, pad) and RPAD(text, length, pad).
void BindPad(FunctionCall& call, BindContext& context);
/// Binds INSERT(text, position, count, replacement).
void BindInsertText(FunctionCall& call, BindContext& context);
/// Binds REPLACE(text, from, to).
void BindReplace(FunctionCall& call, BindContext& context);
/// Binds ELT(index, text, ...).
void BindElt(FunctionCall& call, BindContext& context);
/// Binds MAKE_SET(bits, text, ...).
void BindMakeSet(FunctionCall& call, BindContext& context);
/// Binds EXPORT_SET(bits, on, off [, separator [, count]]).
void BindExportSet(FunctionCall& call, BindContext& context);

}  // namespace sixfold::exec
