// Decides in which order and for which rows conditions are evaluated.
//
// Operators work on batches of rows, whereas MySQL takes one row at a time. The difference would
// show if a condition has a side effect, or fails for a row that MySQL never reaches. Such
// conditions are therefore evaluated late, and row by row.
#pragma once

#include <span>
#include <vector>

#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

/// Returns true if evaluating `condition` for a row raises no error or warning and changes nothing.
bool CannotFail(Expression* condition);

/// Returns true if each row must be passed on before `condition` is evaluated for the next.
/// `stops_early` is true if the consumer may not need all rows.
bool NeedsRowByRow(Expression* condition, bool stops_early);
bool NeedsRowByRow(std::span<Expression* const> conditions, bool stops_early);

/// Moves the conjuncts of WHERE and ON that cannot fail to the front, and removes IN lists that an
/// equality implies. Beside a conjunct with side effects, only equalities move, as they do in
/// MySQL.
void OrderConditions(QueryBlock* block);

}  // namespace sixfold::plan
