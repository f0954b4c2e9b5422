// What an index can know of LIKE.
#pragma once

#include <optional>
#include <string>

#include "core/exec/plan_names.h"

namespace sixfold::exec {

/// What all texts that match the call's pattern begin with, in the character set that they are
/// compared in. Nothing: the pattern is NULL.
std::optional<std::string> BeginningOfLike(const FunctionCall& like, EvalContext& context);

}  // namespace sixfold::exec
