// Formats a table's partitioning for SHOW CREATE TABLE and information_schema.PARTITIONS.
#pragma once

#include <string>

#include "core/engine/catalog/definitions.h"

namespace sixfold::exec {

/// Returns the partitioning method, for example "RANGE COLUMNS" or "LINEAR HASH".
std::string PartitionMethodText(const catalog::PartitionFunction& function);
/// Returns the partitioning expression or column list, for example "year(`d`)" or "`a`,`b`".
/// Returns an empty string for KEY(), which uses the primary key.
std::string PartitionExpressionText(const catalog::TableDef& table,
                                    const catalog::PartitionFunction& function);
/// Returns the values of VALUES LESS THAN or VALUES IN without the outer parentheses. Returns an
/// empty string for HASH and KEY partitions.
std::string PartitionValuesText(const catalog::PartitionDef& partition,
                                catalog::PartitionMethod method);
/// Returns the PARTITION BY clause as SHOW CREATE TABLE prints it, inside a version comment.
std::string PartitioningText(const catalog::TableDef& table);

}  // namespace sixfold::exec
