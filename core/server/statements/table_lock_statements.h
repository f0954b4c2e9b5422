// Functions shared by LOCK TABLES and FLUSH TABLES.
#pragma once

#include <string_view>
#include <vector>

#include "core/engine/txn/lock/table_locks.h"
#include "core/server/dispatch/statements.h"

namespace sixfold::server {

/// Returns `name` qualified with the current schema if it has none. Throws ER_NO_DB_ERROR (1046) if
/// there is no current schema either.
FullName ResolvedName(Session& session, const sql::TableName& name);

/// Appends lock requests for `view` and its underlying tables and views to `wanted`, and checks the
/// privileges on the view. The underlying objects get no alias, so statements cannot name them
/// directly.
void AddViewToLock(Session& session, const FullName& view, std::string_view alias, bool write,
                   std::vector<txn::TableLocks::LockSpec>* wanted);

/// Acquires the requested locks, waiting if necessary. The session holds them until UNLOCK TABLES.
void LockNamedTables(Session& session, std::vector<txn::TableLocks::LockSpec> wanted);

}  // namespace sixfold::server
