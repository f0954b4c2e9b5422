// Lets the query of an UPDATE compute the new values that call machine learning functions, so that
// the calls are made in batches instead of once for each updated row.
#pragma once

#include <span>
#include <vector>

#include "core/engine/exec/dml/pipeline/row_program.h"

namespace sixfold::exec {

/// Appends `value` to the output of the query in `scope`, and its output position to `*read`.
/// Returns an expression that reads it from the extra values of `program`, as JoinedRowBinder does
/// for a column. `assigned` lists the columns of `target` that earlier assignments set.
///
/// Returns null if the result could differ from that of an evaluation during the update: if `value`
/// may read an assigned column, uses a user variable or calls an ordinary stored function.
Expression* BindBatchedAssignment(Binder& binder, const sql::Expression& value, Scope* scope,
                                  const TableRef& target, std::span<const uint32_t> assigned,
                                  RowProgram* program, std::vector<uint32_t>* read);

}  // namespace sixfold::exec
