#include "core/engine/plan/bind/subquery/decorrelator.h"

#include <algorithm>

#include "core/engine/plan/bind/subquery/correlation.h"
#include "core/engine/plan/bind/subquery/rebind_budget.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::plan {

Decorrelator::Decorrelator(BindState& state, SubqueryBinder& subqueries, RebindBudget& rebinds)
    : state_(state), subqueries_(subqueries), rebinds_(rebinds) {}

void Decorrelator::AddBatch(const sql::QueryExpression& query, SubqueryExpr* node) {
  const BoundQuery& plain = node->query();
  const bool scalar = node->kind() == SubqueryKind::kScalar;
  if (plain.outer_references.empty() || plain.HasSideEffects() || batch_ != nullptr ||
      !rebinds_.MayRebind() || !HasPlainSelect(query) || plain.blocks.size() != 1 ||
      plain.blocks.front().grouped != scalar || !plain.blocks.front().windows.empty() ||
      (scalar && plain.columns.size() != 1)) {
    return;
  }
  const RebindBudget::Attempt again(&rebinds_);
  SubqueryBatch batch;
  batch_ = &batch;
  batch_query_ = &query;
  std::shared_ptr<BoundQuery> bound = subqueries_.BindNested(query, subqueries_.UseOf(&query));
  batch_ = nullptr;
  if (batch.keys.empty()) return;
  batch.query = bound.get();
  node->set_batch(std::move(batch));
}

bool Decorrelator::GroupByOuterKeys(QueryBlock* block, BoundQuery* query) {
  std::vector<ColumnExpr*> moved;
  std::vector<Expression*> retained;
  SubqueryBatch batch;
  for (Expression* condition : block->conditions) {
    Expression* inner = nullptr;
    Expression* outer = nullptr;
    if (!MatchCorrelationKey(condition, &inner, &outer)) {
      retained.push_back(condition);
      continue;
    }
    WalkExpression(outer, [&](Expression* e) {
      if (auto* column = dynamic_cast<ColumnExpr*>(e)) moved.push_back(column);
    });
    batch.keys.push_back(outer);
    batch.types.push_back(types::HashType(inner->type(), outer->type()));
    block->group_by.push_back(inner);
  }
  for (const OuterReference& reference : query->outer_references) {
    if (!std::ranges::contains(moved, reference.column)) return false;
  }
  if (moved.empty()) return false;
  // The outer sides are now evaluated in the outer query rather than in the subquery.
  for (ColumnExpr* column : moved) column->set_depth(column->depth() - 1);
  query->outer_references.clear();
  block->conditions = std::move(retained);
  block->order_by.clear();
  block->distinct = false;
  block->output.resize(1);
  query->columns.resize(1);
  for (uint32_t k = 0; k < block->group_by.size(); k++) {
    block->group_descending.push_back(false);
    block->group_outputs.push_back(-1);
    OutputColumn key;
    key.type = key.info.type = block->group_by[k]->type();
    block->output.push_back(state_.arena()->New<SlotExpr>(k, 0, key.type));
    query->columns.push_back(std::move(key));
  }
  block->visible = static_cast<uint32_t>(block->output.size());
  *batch_ = std::move(batch);
  return true;
}

}  // namespace sixfold::plan
