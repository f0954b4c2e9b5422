// Converts the values of `?` parameters to the types that the binder derived from their contexts
// (core/engine/plan/bind/call/parameter_context.h).
#pragma once

#include <span>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/query/plan_memory.h"

namespace sixfold::exec {

class PreparedStatement;

/// Returns `parameters` with each value converted for its context. No digits are lost: a fraction
/// in an integer context becomes a DECIMAL, and a DOUBLE stays one. A string that is not a number
/// stays a string, so that it causes a warning only if it is evaluated. The results may point into
/// `arena`.
std::vector<Parameter> ConvertParameters(std::span<const Parameter> parameters,
                                         const plan::ParameterContexts& contexts, Arena* arena);

/// Returns true if parameter `ordinal` of `statement` is an operand of LIMIT or OFFSET.
bool IsRowCountParameter(const PreparedStatement& statement, uint32_t ordinal);

}  // namespace sixfold::exec
