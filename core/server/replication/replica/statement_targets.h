// Determines which objects a statement of the source changes, for the replication filters.
#pragma once

#include <vector>

#include "core/engine/sql/ast/statement.h"

namespace sixfold::server {

/// Returns the tables and views that `tree` changes. The table name is empty for a database and for
/// its routines and events, and the schema is empty for the default database. An account statement
/// counts as a change of mysql.user. Returns the default database if the targets are not known.
std::vector<sql::TableName> StatementTargets(const sql::Statement& tree);

/// Returns the other tables that a DDL statement names: the parents of its foreign keys, and the
/// table of CREATE TABLE ... LIKE.
std::vector<sql::TableName> ReferencedTables(const sql::Statement& tree);

/// Returns the tables in the join of an UPDATE or DELETE, and none for any other statement.
std::vector<const sql::BaseTable*> JoinedTables(const sql::Statement& tree);

}  // namespace sixfold::server
