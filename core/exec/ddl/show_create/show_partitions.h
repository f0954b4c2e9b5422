// A table's partitioning as text: for SHOW CREATE TABLE and information_schema.PARTITIONS.
#pragma once

#include <string>

#include "core/catalog/definitions.h"

namespace sixfold::exec {

/// "RANGE COLUMNS", "LINEAR HASH" …
std::string PartitionMethodText(const catalog::PartitionFunction& function);
/// What stands in the function's parentheses: year(`d`), `a`,`b`.
std::string PartitionExpressionText(const catalog::TableDef& table,
                                    const catalog::PartitionFunction& function);
/// The values of LESS THAN or IN, without parentheses around them; "" for HASH and KEY.
std::string PartitionValuesText(const catalog::PartitionDef& partition,
                                catalog::PartitionMethod method);
/// From PARTITION BY on, as SHOW CREATE TABLE prints it, with its comment marks.
std::string PartitioningText(const catalog::TableDef& table);

}  // namespace sixfold::exec
