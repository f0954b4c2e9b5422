// Bytes taken as a text of some character set, which they need not be.
#pragma once

#include <string_view>

#include "core/exec/plan_names.h"
#include "core/plan/expression/expression.h"
#include "core/types/text/charset.h"

namespace sixfold::exec {

/// Leaves in `text` what is well formed, with warning 1300 where that is not all. False: the result
/// is NULL, as it is then in strict mode. Sets of one byte a character take all.
bool CutToWellFormed(const types::Charset& charset, EvalContext& context, std::string_view* text);

}  // namespace sixfold::exec
