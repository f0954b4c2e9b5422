// Traverses the expressions of a syntax tree.
#pragma once

#include <functional>

#include "core/engine/sql/ast/select.h"

namespace sixfold::plan {

/// Calls `visit` for each direct operand of `expression`. Does not descend into subqueries.
void ForEachOperand(const sql::Expression& expression,
                    const std::function<void(const sql::Expression&)>& visit);

}  // namespace sixfold::plan
