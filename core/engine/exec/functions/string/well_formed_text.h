// Validates bytes that are reinterpreted as a string in some character set.
#pragma once

#include <string_view>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/expression.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {

/// Truncates `*text` to its longest well-formed prefix, and adds the warning
/// ER_INVALID_CHARACTER_STRING (1300) if that removes anything. Returns false if the caller must
/// return NULL, which is the case after a truncation in strict SQL mode. Any bytes are valid in a
/// single-byte character set.
bool TruncateToWellFormed(const types::Charset& charset, EvalContext& context,
                          std::string_view* text);

}  // namespace sixfold::exec
