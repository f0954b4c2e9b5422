// Validates the TABLESPACE option of tables and partitions.
//
// Tablespaces are only names in Sixfold; all rows are stored in the volume. References to them are
// still checked as in MySQL, so that statements and dumps behave the same, including their errors.
#pragma once

#include <string_view>

#include "core/engine/exec/plan_names.h"

namespace sixfold::catalog {
struct TableDef;
}

namespace sixfold::exec {

/// Throws MySQL's error if the table cannot be placed in the tablespace that it names.
void CheckTablespace(SessionContext& session, const catalog::TableDef& table);
/// Throws MySQL's error if a partition cannot be placed in the tablespace `name`. Only an empty
/// name and innodb_file_per_table are accepted.
void CheckPartitionTablespace(SessionContext& session, std::string_view name);

}  // namespace sixfold::exec
