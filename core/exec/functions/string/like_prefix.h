// Extracts the constant prefix of a LIKE pattern, which an index range scan can use.
#pragma once

#include <optional>
#include <string>

#include "core/exec/plan_names.h"

namespace sixfold::exec {

/// Returns the prefix shared by all strings that match the pattern of the call `like`, in the
/// character set of the comparison. Returns nullopt if the pattern is NULL.
std::optional<std::string> EvalLikePrefix(const FunctionCall& like, EvalContext& context);

}  // namespace sixfold::exec
