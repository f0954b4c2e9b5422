// Predicts whether MySQL 8.0 executes an ALTER TABLE in place or by copying the rows. Only a copy
// rounds floating-point values, removes the padding of CHAR values and computes stored generated
// columns again, so a source and its replica stay equal only if they choose alike. The rules were
// determined by experiment.
#pragma once

#include "core/engine/exec/ddl/alter/alter_items.h"

namespace sixfold::exec {

/// Returns true if MySQL would copy the rows. This includes cases in which Sixfold has no
/// CopyReason, and so lets other sessions write meanwhile.
bool MySqlCopiesRows(SessionContext& session, const Alteration& change);

}  // namespace sixfold::exec
