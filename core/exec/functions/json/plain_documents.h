// JSON documents where a function wants a number or a date: some are one, of others MySQL tells by
// the name of the column or function they come from.
#pragma once

#include "core/exec/functions/arguments.h"
#include "core/exec/plan_names.h"
#include "core/types/convert.h"

namespace sixfold::exec {

/// What converts the value of `arg` to a number, which is called `wanted`; 3156 was told where it
/// is a document that is none. For other values as ConversionOf.
types::ConversionContext DocumentConversionOf(const types::Value& value, const Expression& arg,
                                              std::string_view wanted, EvalContext& context);
/// True, with 3156, for a document that is no text of a date or time.
bool RefusesDocument(const types::Value& value, const Expression& arg, EvalContext& context);

}  // namespace sixfold::exec
