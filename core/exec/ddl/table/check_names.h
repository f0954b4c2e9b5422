// A schema has each name of a CHECK constraint once. Those of temporary tables do not count.
#pragma once

#include "core/catalog/definitions.h"
#include "core/exec/plan_names.h"

namespace sixfold::exec {

/// Throws 3822 where another table has a name that `new_table` brings into its schema.
/// `old_table`: what it was before; null for a new one.
void RequireFreeCheckNames(SessionContext& session, const catalog::TableDef* old_table,
                           const catalog::TableDef& new_table);

}  // namespace sixfold::exec
