// Parses options that have no effect on storage, such as MAX_ROWS and PACK_KEYS. They are stored so
// that SHOW CREATE TABLE and dumps reproduce the original definition.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/sql/ast/ddl.h"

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

inline constexpr std::string_view kEncryptionOptionName = "ENCRYPTION";

/// Makes ENCRYPTION='`value`' the last entry of `stored`, or removes it if `value` is empty.
void StoreEncryptionOption(std::string_view value, std::string* stored);

}  // namespace sixfold::exec
