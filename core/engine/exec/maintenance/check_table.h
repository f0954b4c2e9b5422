// Checks the rows of a table against its definition, for CHECK TABLE.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"

namespace sixfold::exec {

/// Checks the stores with these ordinals in catalog::PhysicalTables(table), and returns one message
/// for each kind of problem. In addition to the checks of
/// core/engine/txn/maintenance/store_check.h, it recomputes the generated columns of each row and
/// evaluates the enforced CHECK constraints.
///
/// Runs in the session's current statement. Throws SqlError if that is interrupted or storage
/// cannot be read.
std::vector<std::string> CheckTable(SessionContext& session, const catalog::TablePtr& table,
                                    std::span<const uint32_t> stores);

}  // namespace sixfold::exec
