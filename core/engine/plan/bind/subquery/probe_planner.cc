#include "core/engine/plan/bind/subquery/probe_planner.h"

#include <algorithm>
#include <iterator>

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/subquery/rebind_budget.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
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

ProbePlanner::ProbePlanner(BindState& state, OptimizerContext& optimizer, CallBuilder& calls,
                           SubqueryBinder& subqueries, RebindBudget& rebinds)
    : state_(state),
      optimizer_(optimizer),
      calls_(calls),
      subqueries_(subqueries),
      rebinds_(rebinds) {}

void ProbePlanner::AddProbe(const sql::QueryExpression& query, SubqueryExpr* node) {
  BoundQuery& whole = node->query();
  const double max_cost = whole.root->estimated_cost / kMinProbes;
  if (!node->hashable() || whole.HasSideEffects() || max_cost <= kProbeStartCost ||
      !query.locking.empty() || !rebinds_.MayRebind()) {
    return;
  }
  const RebindBudget::Attempt again(&rebinds_);
  const std::shared_ptr<BoundQuery> bound = subqueries_.BindNested(query, SubqueryUse::kUnordered);
  // Rewrites that redirect outer references, such as grouping, must find those of the probe too.
  std::ranges::copy(bound->outer_references, std::back_inserter(whole.outer_references));
  std::vector<Expression*> equalities;
  for (uint32_t c = 0; c < bound->columns.size(); c++) {
    auto* column = state_.arena()->New<ColumnExpr>(nullptr, c, 0, bound->columns[c].type);
    auto* operand = state_.arena()->New<ProbeOperandExpr>(node, c, node->left()[c]->type());
    column->set_coercibility(bound->columns[c].coercibility);
    operand->set_coercibility(node->left()[c]->coercibility());
    equalities.push_back(calls_.Call("<=>", {column, operand}));
  }
  const PlanNode* root = PushConditionsInto(optimizer_, bound->root, equalities);
  const double cost = kProbeStartCost + root->estimated_cost;
  if (cost <= max_cost) node->set_probe({root, cost});
}

}  // namespace sixfold::plan
