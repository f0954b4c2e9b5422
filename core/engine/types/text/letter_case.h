// Collation-dependent case conversion for UPPER and LOWER.
#pragma once

#include "core/engine/types/text/collation.h"

namespace sixfold::types {

/// Appends `text` in upper or lower case. A Unicode collation converts only the letters that exist
/// in its version of Unicode. The PAD SPACE Turkish collations apply the rules for dotted and
/// dotless i.
void MapCase(const Collation& collation, std::string_view text, CaseMapping mapping,
             std::string* out);

}  // namespace sixfold::types
