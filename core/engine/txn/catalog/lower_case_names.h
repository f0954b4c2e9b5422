// Stores lower_case_table_names as a property of the catalog, so that every copy of a volume has
// the setting with which its names were written. A catalog without the property has the value 0.
//
// Invariants:
// 1. With the property, the names of all databases, tables and views are in lower case, also in
//    foreign keys and grants.
// 2. The property is never removed.
#pragma once

#include <string_view>

namespace sixfold::txn {

class TransactionManager;

/// The name of the catalog property. Its only value is "1".
inline constexpr std::string_view kLowerCaseNamesProperty = "lower_case_table_names";

/// Returns true if the newest catalog has the property. Throws SqlError if it cannot be read.
bool ReadLowerCaseNames(TransactionManager& manager);
/// Adds the property to an existing catalog, and waits for the commit. Throws
/// ER_INCORRECT_GLOBAL_LOCAL_VAR (1238) if the catalog has a table, view, routine or event, or a
/// database or grant whose name is not in lower case. Also throws like WritePersistedVariable().
void EnableLowerCaseNames(TransactionManager& manager);

}  // namespace sixfold::txn
