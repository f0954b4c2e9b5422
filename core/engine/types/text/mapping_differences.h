// The East Asian character sets use ICU's mappings to Unicode, which differ from MySQL's for some
// symbols, vendor extensions and user-defined characters. These functions identify those
// characters, so that a source and its replica never convert them differently without an error.
// test/integration/differential/character_sets.py checks them against MySQL.
#pragma once

#include <string_view>

#include "core/engine/types/text/charset.h"

namespace sixfold::types {

/// Returns true if MySQL reads some characters of `charset` as other code points.
bool HasMappingDifferences(const Charset& charset);

/// Returns true if MySQL can convert `text` to other bytes than ConvertCharset() does.
bool MySqlConvertsDifferently(std::string_view text, const Charset& from, const Charset& to);

}  // namespace sixfold::types
