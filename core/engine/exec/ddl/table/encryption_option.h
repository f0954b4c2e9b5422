// Implements the ENCRYPTION option of tables, databases and tablespaces.
//
// Sixfold encrypts a cluster as a whole, so the option does not change how rows are stored. An
// encrypted cluster accepts it as MySQL does with a keyring, and any other as MySQL does without.
#pragma once

#include <string_view>

#include "core/engine/exec/plan_names.h"

namespace sixfold::catalog {
struct TableDef;
}

namespace sixfold::exec {

/// Validates the option of a table or tablespace, and returns true for 'Y'. Throws
/// ER_CANNOT_FIND_KEY_IN_KEYRING (3185) for 'Y' if the cluster is not encrypted, and
/// ER_INVALID_ENCRYPTION_OPTION (3184) for a value other than 'Y' and 'N'.
bool CheckEncryptionOption(SessionContext& session, std::string_view written);

/// Returns true if the option of a database is 'Y', or is empty and default_table_encryption is on.
/// Throws ER_WRONG_VALUE (1525) for an invalid value.
bool DatabaseDefaultEncryption(SessionContext& session, std::string_view written);

/// Records the option in `table`. Throws like CheckEncryptionOption().
void SetTableEncryption(SessionContext& session, std::string_view written,
                        catalog::TableDef* table);
/// Gives a new InnoDB table that has no such option the default of its database. Throws like
/// CheckEncryptionOption().
void InheritTableEncryption(SessionContext& session, catalog::TableDef* table);

}  // namespace sixfold::exec
