// Parses options that have no effect on storage, such as MAX_ROWS and PACK_KEYS. They are stored so
// that SHOW CREATE TABLE and dumps reproduce the original definition.
#pragma once

#include <string>
#include <string_view>

#include "core/sql/ast/ddl.h"

namespace sixfold::exec {

/// Merges a numeric table option into `stored`, a space-separated list of NAME=number entries in
/// the order of SHOW CREATE TABLE. DEFAULT removes the option, as does zero if it means the
/// default. Ignores options that are not stored.
void StoreTableOption(const sql::TableOption& option, std::string* stored);

/// Returns the normalized JSON of an ENGINE_ATTRIBUTE or SECONDARY_ENGINE_ATTRIBUTE value, or an
/// empty string if the value is empty. Throws ER_INVALID_JSON_ATTRIBUTE (3980) if it is not valid
/// JSON.
std::string NormalizeEngineAttribute(std::string_view written);
/// Returns the keyword after COLUMN_FORMAT or STORAGE in upper case, or an empty string for
/// DEFAULT.
std::string NormalizeOptionKeyword(std::string_view written);

/// Accepts only 'N' as the value of the ENCRYPTION option. Throws ER_CANNOT_FIND_KEY_IN_KEYRING
/// (3185) for 'Y', as MySQL does without a keyring, and ER_INVALID_ENCRYPTION_OPTION (3184) for any
/// other value.
void RequireUnencrypted(std::string_view written);

}  // namespace sixfold::exec
