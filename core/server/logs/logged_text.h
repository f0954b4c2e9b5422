// Rewrites statement text for logs and monitoring tables, so that it contains no passwords.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/engine/plan/expression/execution.h"

namespace sixfold::server {

/// Returns `text` with each password replaced by <secret> and each parameter marker replaced by its
/// value from `parameters`. Markers without a value are left unchanged. Leading and trailing
/// whitespace and semicolons are removed. The string in PREPARE ... FROM 'text' may contain
/// passwords and is replaced by "...", as in MySQL. A malformed token, such as an unterminated
/// string, and all text after it are also replaced by "...".
std::string LoggedText(std::string_view text, std::span<const plan::Parameter> parameters,
                       uint64_t sql_mode);

/// Returns LoggedText() for a statement whose SQL mode is not known. NO_BACKSLASH_ESCAPES decides
/// where a string ends, so the result ends with "..." where the two readings begin to differ.
std::string LoggedTextInUnknownMode(std::string_view text);

}  // namespace sixfold::server
