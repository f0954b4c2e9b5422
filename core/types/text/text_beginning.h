// What all texts that begin alike have in common, so that an index can find them (LIKE 'abc%').
#pragma once

#include <string>
#include <string_view>

#include "core/types/text/collation.h"

namespace sixfold::types {

/// The characters of a pattern before its first wildcard, without escapes. escape: 0 for none.
std::string LikeBeginning(const Charset& charset, std::string_view pattern, uint32_t escape);

/// Appends bytes that the sort keys of all texts begin with whose first characters are those of
/// `beginning` (as Collation::SameChar sees them). Other texts' keys may begin with them too.
void AppendSortKeyBeginning(const Collation& collation, std::string_view beginning,
                            std::string* out);

}  // namespace sixfold::types
