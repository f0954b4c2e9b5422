// Computes the sort key prefix shared by all strings with a given prefix, so that LIKE 'abc%' can
// use an index range scan.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/types/text/collation.h"

namespace sixfold::types {

/// Returns the literal characters before the first wildcard of `pattern`, with escapes removed.
/// `escape` is the code point of the escape character, or 0 for none.
std::string LikeLiteralPrefix(const Charset& charset, std::string_view pattern, uint32_t escape);

/// Appends bytes with which the sort key of every string that begins with `prefix` starts.
/// Characters of `prefix` are matched as by Collation::SameChar(). The keys of other strings may
/// also start with these bytes.
void AppendSortKeyPrefix(const Collation& collation, std::string_view prefix, std::string* out);

}  // namespace sixfold::types
