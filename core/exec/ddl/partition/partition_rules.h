// What MySQL refuses in PARTITION BY, checked on the syntax and on single columns.
#pragma once

#include <string>
#include <string_view>

#include "core/catalog/definitions.h"
#include "core/sql/ast/ddl.h"

namespace sixfold::exec {

/// 1564 and 1486 for what may not stand in a partitioning expression.
void CheckPartitionFunction(const sql::Expression& expression);
/// PARTITIONS n and SUBPARTITIONS n against the definitions. `counted`: HASH or KEY.
void CheckPartitionCounts(const sql::PartitionClause& clause, bool counted);
/// The VALUES of one definition; `columns`: how many a tuple has.
void CheckPartitionDefinition(const sql::PartitionDefinition& definition,
                              const catalog::PartitionFunction& by, size_t columns);
/// The type of a column that the function reads.
void CheckPartitionColumn(const catalog::ColumnDef& column,
                          const catalog::PartitionFunction& function);

/// What no partitioned table has: FULLTEXT keys (1214) and geometry columns (1178).
void CheckPartitionedTable(const catalog::TableDef& table);

/// "RANGE", "LIST", "HASH", "KEY"
std::string_view PartitionMethodName(catalog::PartitionMethod method);
/// Names of partitions compare without case.
std::string LowerPartitionName(std::string_view name);

}  // namespace sixfold::exec
