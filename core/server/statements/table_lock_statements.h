// What LOCK TABLES and FLUSH TABLES have in common.
#pragma once

#include <string_view>
#include <vector>

#include "core/server/dispatch/statements.h"
#include "core/txn/lock/table_locks.h"

namespace sixfold::server {

/// With the current schema where none is written. Throws 1046.
FullName ResolvedName(Session& session, const sql::TableName& name);

/// The view and what is behind it, which has no name of its own; the privileges on the view are
/// checked.
void AddViewToLock(Session& session, const FullName& view, std::string_view alias, bool write,
                   std::vector<txn::TableLocks::Wanted>* wanted);

/// Waits for the locks, which are then the session's until UNLOCK TABLES.
void LockNamedTables(Session& session, std::vector<txn::TableLocks::Wanted> wanted);

}  // namespace sixfold::server
