// The grammar of optimizer hints, which is apart from that of statements: no word of SQL is
// reserved in it, and a mistake is a warning (1064) that ends the comment. The hints before it
// count.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/sql/ast/hints.h"

namespace sixfold::sql {

/// The hints of the comment behind the word that begins at `keyword` in the text, as they are
/// written; none where no /*+ follows that word.
List<OptimizerHint> ParseHints(std::string_view text, uint32_t keyword, uint64_t sql_mode,
                               Arena* arena, List<ParseWarning>* warnings);

}  // namespace sixfold::sql
