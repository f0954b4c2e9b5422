// Enforces MySQL's restrictions on PARTITION BY clauses and partitioning columns. The Check
// functions throw SqlError with MySQL's error code.
#pragma once

#include <string>
#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/sql/ast/ddl.h"

namespace sixfold::exec {

/// Throws ER_PARTITION_FUNCTION_IS_NOT_ALLOWED (1564) if the expression uses an operator or
/// function that is not allowed in partitioning.
void CheckPartitionFunction(const sql::Expression& expression);
/// Checks that PARTITIONS n and SUBPARTITIONS n agree with the listed definitions. `hash_or_key` is
/// true for HASH and KEY partitioning, for which the definitions are optional.
void CheckPartitionCounts(const sql::PartitionClause& clause, bool hash_or_key);
/// Checks that the VALUES clause of a partition suits the partitioning method. `columns` is the
/// number of values in each tuple for COLUMNS partitioning.
void CheckPartitionDefinition(const sql::PartitionDefinition& definition,
                              const catalog::PartitionFunction& by, size_t columns);
/// Checks that the partitioning function may use a column of this type.
void CheckPartitionColumn(const catalog::ColumnDef& column,
                          const catalog::PartitionFunction& function);

/// Throws ER_TABLE_CANT_HANDLE_FT (1214) if the table has a FULLTEXT index, and
/// ER_CHECK_NOT_IMPLEMENTED (1178) if it has a geometry column.
void CheckPartitionedTable(const catalog::TableDef& table);

/// Returns "RANGE", "LIST", "HASH" or "KEY".
std::string_view PartitionMethodName(catalog::PartitionMethod method);

}  // namespace sixfold::exec
