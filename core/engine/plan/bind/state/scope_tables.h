// Adds tables to a query block and makes their names visible in its scope.
#pragma once

#include <vector>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

/// Returns the ordinal of a column of a base table that is never NULL in a stored row: the first of
/// its primary key, or its implicit row ID, which is then added to its columns.
uint32_t RowKeyColumn(TableRef* ref);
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
