// Conditions copied to where rows are read, so that indexes can answer them: from HAVING to WHERE,
// and into derived tables, views and common table expressions that are computed by themselves
// (MySQL's manual, "Derived Condition Pushdown Optimization").
//
//   1. A condition also stays where it was. So a copy may go into some parts of a set operation and
//      not into others; it only has to leave the rows that fulfil it as they were.
//   2. It takes away whole groups and whole partitions of every window, or nothing, and passes
//      neither LIMIT nor ROLLUP.
//   3. A query that has variables, stored functions or others that are not deterministic gets none,
//      nor does one with several readers or a recursive one.
//
// Blocks are planned as soon as they are bound, before the conditions around them are known: one
// that gets a condition is planned again. No name is resolved anew, so privileges stay as they are.
#pragma once

#include <span>

#include "core/plan/optimize/sargs.h"

namespace sixfold::plan {

class OptimizerContext;

/// Gives a derived table those of its join's conditions (`own`) that are about it alone, and what
/// follows for it through the equalities among them, also from conditions that are tested after
/// its outer join (`later`). Does nothing to other kinds of tables.
void PushIntoDerived(OptimizerContext& context, const TableRef& table,
                     std::span<const Conjunct> own, std::span<const Conjunct> later);

/// Before the block is planned, and after RewriteGrouped().
void PushHavingIntoWhere(OptimizerContext& context, QueryBlock* block);

/// A plan in place of `root`, which must not be run any more, with all of its rows that fulfil the
/// conditions and maybe others. These are movable (movable_condition.h), and the ordinals of their
/// columns are those of the plan's result.
const PlanNode* Narrowed(OptimizerContext& context, const PlanNode* root,
                         std::span<Expression* const> conditions);

}  // namespace sixfold::plan
