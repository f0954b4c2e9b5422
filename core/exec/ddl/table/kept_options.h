// Table options that mean nothing to the volume (MAX_ROWS, PACK_KEYS …) and are kept all the same:
// SHOW CREATE TABLE repeats them, so that a dump is what was written.
#pragma once

#include <string>
#include <string_view>

#include "core/sql/ast/ddl.h"

namespace sixfold::exec {

/// `kept` has them as SHOW CREATE TABLE does: NAME=number, in its order, between spaces. DEFAULT,
/// and zero where that is the same, takes an option away. Others than these are left alone.
void KeepOption(const sql::TableOption& option, std::string* kept);

/// ENGINE_ATTRIBUTE or SECONDARY_ENGINE_ATTRIBUTE as it is shown: JSON, or empty. Throws 3980.
std::string KeptAttribute(std::string_view written);
/// The word behind COLUMN_FORMAT or STORAGE, in capitals; empty for DEFAULT.
std::string KeptChoice(std::string_view written);

/// Of ENCRYPTION = …: 3185 for 'Y', as a MySQL without a keyring answers; 3184 unless it is 'N'.
void RequireUnencrypted(std::string_view written);

}  // namespace sixfold::exec
