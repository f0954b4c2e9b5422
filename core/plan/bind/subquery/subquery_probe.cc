// IN for few rows: looking each value up instead of reading the whole subquery.
//
//   a.k IN (SELECT b.k FROM b WHERE b.w = 1)
//
// is bound a second time with b.k <=> a.k among its conditions, and kept so where an index makes
// that much cheaper. How many rows will ask is known only when they do: execution begins with
// look-ups and changes over to the whole result once they have cost as much. A correlated
// subquery has no result that all rows could share, and stays with look-ups.
#include <algorithm>
#include <iterator>

#include "core/plan/bind/binder.h"
#include "core/plan/expression/nodes.h"
#include "core/plan/expression/probe_operand.h"
#include "core/plan/expression/subquery.h"
#include "core/plan/optimize/push_down.h"
#include "core/plan/physical/plan_node.h"

namespace sixfold::plan {
namespace {

/// Of starting a plan, in rows read.
constexpr double kProbeStartCost = 10;
/// A probe is kept where the whole subquery costs as much as so many of them.
constexpr double kFewestProbes = 8;

}  // namespace

void Binder::AddProbe(const sql::QueryExpression& query, SubqueryExpr* node) {
  BoundQuery& whole = node->query();
  const double most_cost = whole.root->estimated_cost / kFewestProbes;
  if (!node->hashable() || whole.volatile_result || most_cost <= kProbeStartCost ||
      !query.locking.empty() || rebinds_ >= kRebindsMax) {
    return;
  }
  const Rebinding again(this);
  const std::shared_ptr<BoundQuery> bound = BindNested(query, SubqueryUse::kUnordered);
  // Who moves the columns that the subquery reads around it, as grouping does, has to find these.
  std::ranges::copy(bound->outer_references, std::back_inserter(whole.outer_references));
  std::vector<Expression*> equalities;
  for (uint32_t c = 0; c < bound->columns.size(); c++) {
    auto* column = arena()->New<ColumnExpr>(nullptr, c, 0, bound->columns[c].type);
    auto* operand = arena()->New<ProbeOperandExpr>(node, c, node->left()[c]->type());
    column->set_coercibility(bound->columns[c].coercibility);
    operand->set_coercibility(node->left()[c]->coercibility());
    equalities.push_back(Call("<=>", {column, operand}));
  }
  const PlanNode* root = Narrowed(*this, bound->root, equalities);
  const double cost = kProbeStartCost + root->estimated_cost;
  if (cost <= most_cost) node->set_probe({root, cost});
}

}  // namespace sixfold::plan
