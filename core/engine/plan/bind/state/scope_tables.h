// Adds tables to a query block and makes their names visible in its scope.
#pragma once

#include <vector>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

/// Makes the scans of base table `ref` read whole rows, and adds the row ID as a last column if the
/// table has no primary key. Returns the ordinal of a column that no stored row has as NULL.
uint32_t ReadWithRowKey(TableRef* ref);
/// Adds a table without columns to the block of `scope`. Throws ER_TOO_MANY_TABLES (1116) if the
/// block is full.
TableRef* NewTableRef(const BindPosition& position, Scope* scope, TableKind kind);
/// Makes `ref` visible in `scope` under its alias. If `with_columns` is true, `*` and unqualified
/// names also see its columns. Throws ER_NONUNIQ_TABLE (1066) if the alias is already in use.
FromTable* AddFromTable(Scope* scope, TableRef* ref, bool with_columns);
/// Makes the columns of all tables bound so far visible, as a LATERAL table requires. Returns the
/// previous column list, which the caller restores.
std::vector<FromColumn> ExposeAllColumns(Scope* scope);

}  // namespace sixfold::plan
