// Tablespaces are names here: all rows are in the volume. What names them is checked as MySQL does,
// so that its statements and dumps mean the same, errors included.
#pragma once

#include <string_view>

#include "core/exec/plan_names.h"

namespace sixfold::catalog {
struct TableDef;
}

namespace sixfold::exec {

/// Throws what MySQL answers where the table cannot be in the tablespace it names.
void CheckTablespace(SessionContext& session, const catalog::TableDef& table);
/// … where one of its partitions cannot.
void CheckPartitionTablespace(SessionContext& session, std::string_view name);

}  // namespace sixfold::exec
