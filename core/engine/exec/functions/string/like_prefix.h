// Gives scans access to the pattern of a LIKE: its constant prefix, which an index range scan can
// use, and its prepared form.
#pragma once

#include <optional>
#include <string>

#include "core/engine/exec/plan_names.h"
#include "core/engine/types/text/like_pattern.h"

namespace sixfold::exec {

/// Returns the prefix shared by all strings that match the pattern of the call `like`, in the
/// character set of the comparison. Returns nullopt if the pattern is NULL.
std::optional<std::string> EvalLikePrefix(const FunctionCall& like, EvalContext& context);

/// Prepares the pattern of the call `like` for matching the bytes of its first argument. Returns
/// nullopt if the pattern is NULL, or if that argument must be converted first.
std::optional<types::LikePattern> PrepareLikePattern(const FunctionCall& like,
                                                     EvalContext& context);

}  // namespace sixfold::exec
