// UPPER and LOWER by collation.
#pragma once

#include "core/types/text/collation.h"

namespace sixfold::types {

/// As text of the collation has them: the letters its version of Unicode knew, and the Turkish i
/// where it is Turkish.
void MapCase(const Collation& collation, std::string_view text, CaseMapping mapping,
             std::string* out);

}  // namespace sixfold::types
