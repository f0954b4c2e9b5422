// Pushes conditions down to where rows are read, so that indexes can evaluate them. Conditions are
// copied from HAVING to WHERE, and into materialized derived tables, views and common table
// expressions (see "Derived Condition Pushdown Optimization" in the MySQL manual).
//
// 1. The original condition stays in place. A copy may therefore go into only some members of a set
//    operation. It only has to preserve the rows that satisfy the condition.
// 2. A copy removes only whole groups and whole partitions of every window. It is never pushed
//    below LIMIT or ROLLUP.
// 3. Nothing is pushed into a query that uses user variables, stored functions or nondeterministic
//    functions, that is referenced more than once, or that is recursive.
//
// A block is planned as soon as it is bound, before the conditions of the enclosing query are
// known. A block that receives a condition is therefore planned again. No name is resolved a second
// time, so the required privileges do not change.
#pragma once

#include <span>

#include "core/plan/optimize/sargs.h"

namespace sixfold::plan {

class OptimizerContext;

/// Pushes conditions into `table` if it is a derived table. `own` holds the conditions of its join.
/// Those that use only this table are pushed, as are conditions on other tables that the equalities
/// in `own` transfer to it. `later` holds the conditions that are evaluated after its outer join,
/// which are pushed only through such equalities.
void PushIntoDerived(OptimizerContext& context, const TableRef& table,
                     std::span<const Conjunct> own, std::span<const Conjunct> later);

/// Copies the HAVING conditions that can be evaluated before grouping to WHERE. Must be called
/// after RewriteGrouped() and before the block is planned.
void PushHavingIntoWhere(OptimizerContext& context, QueryBlock* block);

/// Returns a plan that replaces `root`, which must not be run afterwards. The new plan returns all
/// rows of `root` that satisfy `conditions`, and possibly others. The conditions must be movable
/// (movable_condition.h), and the ordinals of their columns refer to the result columns of the
/// plan.
const PlanNode* PushConditionsInto(OptimizerContext& context, const PlanNode* root,
                                   std::span<Expression* const> conditions);

}  // namespace sixfold::plan
