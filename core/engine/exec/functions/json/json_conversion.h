// Checks JSON values that are passed to functions that expect a number or a date. If such a value
// cannot be converted, MySQL's warning names the column or function that it came from.
#pragma once

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/plan_names.h"
#include "core/engine/types/convert.h"

namespace sixfold::exec {

/// Returns the context for converting `value`, the result of `arg`, to the numeric type named
/// `wanted`. For a JSON value that is not numeric, adds the warning ER_INVALID_JSON_VALUE_FOR_CAST
/// (3156). The returned context suppresses further warnings for any JSON value, and equals
/// ConversionOf(context) for other values.
types::ConversionContext NumericConversionFor(const types::Value& value, const Expression& arg,
                                              std::string_view wanted, EvalContext& context);
/// Returns true and adds the warning ER_INVALID_JSON_VALUE_FOR_CAST (3156) if `value` is a JSON
/// value that is neither temporal nor a string that holds a date or time.
bool RejectNonTemporalJson(const types::Value& value, const Expression& arg, EvalContext& context);

}  // namespace sixfold::exec
