// What the optimizer hints of a query block (core/sql/ast/hints.h) mean to the planner: which
// indexes it may take, which table comes before which, what is not merged or made a join. The other
// hints are about ways of MySQL's that do not exist here. No hint changes a result.
#pragma once

#include <string_view>

#include "core/plan/bind/scope.h"
#include "core/plan/query/plan_memory.h"

namespace sixfold::plan {

/// [NO_]INDEX, [NO_]JOIN_INDEX and [NO_]ORDER_INDEX, in place of the table's USE, FORCE and IGNORE
/// INDEX. Indexes that any hint names and the table lacks go to `memory`'s warnings.
void ApplyIndexHints(const sql::OptimizerHints& hints, TableRef* table, PlanMemory* memory);

/// JOIN_FIXED_ORDER, JOIN_ORDER, JOIN_PREFIX and JOIN_SUFFIX, once the scope has its tables. A hint
/// against an earlier one is left out.
void ApplyOrderHints(const sql::OptimizerHints& hints, const Scope& scope, JoinNest* nest);

/// NO_MERGE of a view, derived table or common table expression that a SELECT reads.
bool HintsForbidMerge(const Scope& scope, std::string_view alias);
/// Of a derived table: as [NO_]DERIVED_CONDITION_PUSHDOWN says, or else optimizer_switch.
bool TakesConditions(const Scope& scope, std::string_view alias, SessionContext& session);

/// NO_SEMIJOIN() or SUBQUERY(…) of a subquery.
bool HintsForbidSemiJoin(const sql::QuerySpecification& select);

}  // namespace sixfold::plan
