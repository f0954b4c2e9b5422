// Evaluates IN for a few outer rows by looking up each value instead of reading the whole subquery.
//
//   a.k IN (SELECT b.k FROM b WHERE b.w = 1)
//
// The subquery is bound a second time with the additional condition b.k <=> a.k. This plan, the
// probe, is retained if an index makes it much cheaper. The number of outer rows is not known in
// advance, so execution starts with probes and switches to the full result once they have cost as
// much. A correlated subquery has no result that all rows can share, so it always uses probes.
#include <algorithm>
#include <iterator>

#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/probe_operand.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/push_down.h"
#include "core/engine/plan/physical/plan_node.h"

namespace sixfold::plan {
namespace {

/// The cost of starting a plan, in rows read.
constexpr double kProbeStartCost = 10;
/// A probe is used only if the whole subquery costs at least as much as this many probes.
constexpr double kMinProbes = 8;

}  // namespace

void Binder::AddProbe(const sql::QueryExpression& query, SubqueryExpr* node) {
  BoundQuery& whole = node->query();
  const double max_cost = whole.root->estimated_cost / kMinProbes;
  if (!node->hashable() || whole.HasSideEffects() || max_cost <= kProbeStartCost ||
      !query.locking.empty() || !MayRebind()) {
    return;
  }
  const Rebinding again(this);
  const std::shared_ptr<BoundQuery> bound = BindNested(query, SubqueryUse::kUnordered);
  // Rewrites that redirect outer references, such as grouping, must find those of the probe too.
  std::ranges::copy(bound->outer_references, std::back_inserter(whole.outer_references));
  std::vector<Expression*> equalities;
  for (uint32_t c = 0; c < bound->columns.size(); c++) {
    auto* column = arena()->New<ColumnExpr>(nullptr, c, 0, bound->columns[c].type);
    auto* operand = arena()->New<ProbeOperandExpr>(node, c, node->left()[c]->type());
    column->set_coercibility(bound->columns[c].coercibility);
    operand->set_coercibility(node->left()[c]->coercibility());
    equalities.push_back(Call("<=>", {column, operand}));
  }
  const PlanNode* root = PushConditionsInto(*this, bound->root, equalities);
  const double cost = kProbeStartCost + root->estimated_cost;
  if (cost <= max_cost) node->set_probe({root, cost});
}

}  // namespace sixfold::plan
