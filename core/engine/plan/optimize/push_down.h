// Pushes conditions down to where rows are read, so that indexes can evaluate them. Conditions are
// copied from HAVING to WHERE, and into materialized derived tables, views and common table
// expressions (see "Derived Condition Pushdown Optimization" in the MySQL manual).
//
// 1. The original condition stays in place. A copy may therefore go into only some members of a set
//    operation. It only has to preserve the rows that satisfy the condition.
// 2. A copy removes only whole groups and whole partitions of every window. It is never pushed
//    below LIMIT or ROLLUP.
// 3. Nothing is pushed into a query that has side effects (see HasLocalSideEffects()), that
//    is referenced more than once, or that is recursive.
//
// A block is planned as soon as it is bound, before the conditions of the enclosing query are
// known. A block that receives a condition is therefore planned again. No name is resolved a second
// time, so the required privileges do not change.
#pragma once

#include <span>

#include "core/engine/plan/optimize/access/sargs.h"

namespace sixfold::plan {

class OptimizerContext;

/// Pushes conditions into `table` if it is a derived table. `own` holds the conditions of the join
/// that adds the table. A condition in `own` is pushed if it uses only this table, or if an
/// equality in `own` transfers it from another table: a.x = 1 AND a.x = d.y yields d.y = 1. `later`
/// holds the conditions that are evaluated after the table's outer join. These are pushed only by
/// such a transfer.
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

/// Returns the block whose plan is `root` if conditions can be pushed into it, and otherwise null.
QueryBlock* PushableBlock(OptimizerContext& context, const PlanNode* root);
/// Returns the table column to which a condition on result column `ordinal` is pushed, or null.
const ColumnExpr* PushableColumn(const QueryBlock& block, uint32_t ordinal);
/// Returns true if `table` is a derived table into which conditions may be pushed.
bool AcceptsConditions(const TableRef& table);

}  // namespace sixfold::plan
