// The parser for optimizer hint comments.
//
// Hints have their own grammar, in which no SQL keyword is reserved. A syntax error produces the
// warning ER_PARSE_ERROR (1064) instead of an error. The rest of the comment is then ignored, but
// the hints before the error still apply.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/engine/sql/ast/hints.h"

namespace sixfold::sql {

/// Parses the hint comment that follows the keyword at byte offset `keyword` of `text`. Returns the
/// hints as written, with their names unresolved, or an empty list if no /*+ follows the keyword.
/// Appends any warnings to `warnings`.
List<OptimizerHint> ParseHints(std::string_view text, uint32_t keyword, uint64_t sql_mode,
                               Arena* arena, List<ParseWarning>* warnings);

}  // namespace sixfold::sql
