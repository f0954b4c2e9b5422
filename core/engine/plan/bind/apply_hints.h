// Applies the optimizer hints of a query block (core/engine/sql/ast/hints.h). Hints control which
// indexes may be used, the join order, and whether derived tables are merged and subqueries become
// joins. The other hints refer to MySQL strategies that Sixfold does not have. No hint changes a
// result.
#pragma once

#include <string_view>

#include "core/engine/plan/bind/state/scope.h"
#include "core/engine/plan/query/plan_memory.h"

namespace sixfold::plan {

/// Returns the `pinned` hints, followed by those of `written`, which may be null. A pinned hint for
/// the indexes of a table replaces the written ones.
const sql::OptimizerHints* WithPinnedHints(const sql::OptimizerHints& pinned,
                                           const sql::OptimizerHints* written, Arena* arena);

/// Applies NO_INDEX_MERGE, NO_SKIP_SCAN, and the [NO_]INDEX, [NO_]JOIN_INDEX and [NO_]ORDER_INDEX
/// hints, which override the table's USE, FORCE and IGNORE INDEX clauses. Adds a warning to
/// `memory` for each index that a hint names and the table does not have.
void ApplyIndexHints(const sql::OptimizerHints& hints, TableRef* table, PlanMemory* memory);

/// Applies the JOIN_FIXED_ORDER, JOIN_ORDER, JOIN_PREFIX and JOIN_SUFFIX hints. All tables must
/// already be in `scope`. A hint that conflicts with an earlier one is ignored.
void ApplyOrderHints(const sql::OptimizerHints& hints, const Scope& scope, JoinNest* nest);

/// Returns true if a NO_MERGE hint applies to the view, derived table or common table expression
/// that a SELECT reads as `alias`.
bool HintsForbidMerge(const Scope& scope, std::string_view alias);
/// Returns true if conditions may be pushed into the derived table `alias`. A
/// [NO_]DERIVED_CONDITION_PUSHDOWN hint takes precedence over optimizer_switch.
bool AllowsConditionPushdown(const Scope& scope, std::string_view alias, SessionContext& session);

/// Returns true if the subquery has a SUBQUERY hint, or a NO_SEMIJOIN hint without strategies.
bool HintsForbidSemiJoin(const sql::QuerySpecification& select);

}  // namespace sixfold::plan
