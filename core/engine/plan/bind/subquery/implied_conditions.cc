#include "core/engine/plan/bind/subquery/implied_conditions.h"

#include <algorithm>

#include "core/engine/plan/bind/apply_hints.h"
#include "core/engine/plan/bind/expression/name_resolver.h"
#include "core/engine/plan/bind/subquery/correlation.h"
#include "core/engine/plan/bind/subquery/rebind_budget.h"
#include "core/engine/plan/bind/subquery/subquery_binder.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/types/compare_values.h"

namespace sixfold::plan {
namespace {

/// Returns the subquery of an EXISTS, IN, ANY or ALL condition, and otherwise null.
const sql::QueryExpression* PredicateSubquery(const sql::Expression& condition) {
  if (const auto* exists = sql::TryAs<sql::Exists>(&condition)) return exists->query;
  if (const auto* in = sql::TryAs<sql::InSubquery>(&condition)) return in->query;
  const auto* quantified = sql::TryAs<sql::Quantified>(&condition);
  return quantified == nullptr ? nullptr : quantified->query;
}

bool IsIndexedColumn(const Expression* expression, const QueryBlock* block) {
  const auto* column = dynamic_cast<const ColumnExpr*>(expression);
  const TableRef* table = column == nullptr ? nullptr : column->table();
  if (table == nullptr || table->block != block || table->kind != TableKind::kBase) return false;
  return std::ranges::any_of(table->table->indexes, [&](const catalog::IndexDef& index) {
    return std::ranges::contains(index.parts, column->ordinal(), &catalog::KeyPart::column);
  });
}

/// Returns the outer expression that must equal each column of the subquery once it is bound for
/// its keys: first the operands of IN, and then the outer sides of the correlated equalities.
std::vector<Expression*> OuterSides(const SubqueryExpr& subquery) {
  std::vector<Expression*> sides = subquery.left();
  for (Expression* condition : subquery.query().blocks.front().conditions) {
    Expression* inner = nullptr;
    Expression* outer = nullptr;
    if (MatchCorrelationKey(condition, &inner, &outer)) sides.push_back(outer);
  }
  return sides;
}

/// Returns true if removing a condition from the query can only add rows to its result.
bool CanDropConditions(const sql::QueryExpression& syntax, const BoundQuery& query) {
  if (!HasPlainSelect(syntax) || query.blocks.size() != 1) return false;
  return !query.blocks.front().grouped && query.blocks.front().windows.empty();
}

}  // namespace

ImpliedConditions::ImpliedConditions(BindState& state, NameResolver& names,
                                     SubqueryBinder& subqueries, RebindBudget& rebinds)
    : state_(state), names_(names), subqueries_(subqueries), rebinds_(rebinds) {}

void ImpliedConditions::AddImplied(const sql::Expression& condition, Expression* bound,
                                   Scope* scope) {
  const auto* subquery = dynamic_cast<const SubqueryExpr*>(bound);
  const sql::QueryExpression* syntax = PredicateSubquery(condition);
  if (subquery == nullptr || syntax == nullptr || subquery->kind() == SubqueryKind::kQuantified ||
      subquery->query().HasSideEffects()) {
    return;
  }
  const auto* select = sql::TryAs<sql::QuerySpecification>(syntax->body);
  if (select != nullptr && HintsForbidSemiJoin(*select)) return;
  const auto is_indexed = [&](const Expression* e) { return IsIndexedColumn(e, scope->block); };
  const BoundQuery* keys = &subquery->query();
  std::vector<Expression*> sides = subquery->left();
  if (keys->outer_references.empty()) {
    if (sides.size() < 2) return;  // It already has the form column IN (subquery).
  } else {
    if (!rebinds_.MayRebind() || !CanDropConditions(*syntax, *keys)) return;
    sides = OuterSides(*subquery);
    if (std::ranges::none_of(sides, is_indexed)) return;
    const RebindBudget::Attempt again(&rebinds_);
    Scope* const scope_before = std::exchange(state_.position.scope, scope);
    const sql::QueryExpression* const query_before = std::exchange(keys_query_, syntax);
    keys = subqueries_.BindNested(*syntax, subqueries_.UseOf(syntax)).get();
    keys_query_ = query_before;
    state_.position.scope = scope_before;
    if (keys->root == nullptr || keys->columns.size() != sides.size()) return;
  }
  for (uint32_t c = 0; c < sides.size(); c++) {
    if (is_indexed(sides[c])) AddImpliedIn(*sides[c], *keys, c, scope->block);
  }
}

void ImpliedConditions::AddImpliedIn(const Expression& operand, const BoundQuery& query,
                                     uint32_t column, QueryBlock* block) {
  const OutputColumn& values = query.columns[column];
  if (!HashComparable(operand.type(), values.type)) return;
  auto* root = state_.arena()->New<Project>(
      query.root, std::vector<Expression*>{state_.arena()->New<SlotExpr>(column, 0, values.type)});
  root->estimated_rows = query.root->estimated_rows;
  root->estimated_cost = query.root->estimated_cost;
  auto* projection = state_.arena()->New<BoundQuery>();
  projection->columns.push_back(values);
  projection->root = root;
  projection->level = query.level;
  const auto& outer = static_cast<const ColumnExpr&>(operand);
  block->implied.push_back(
      subqueries_.NewIn({names_.NewColumn(outer.table(), outer.ordinal())}, projection));
}

bool ImpliedConditions::SelectOuterKeys(QueryBlock* block, BoundQuery* query) {
  const size_t items =
      subqueries_.UseOf(keys_query_) == SubqueryUse::kExistence ? 0 : block->visible;
  block->output.resize(items);
  query->columns.resize(items);
  std::vector<Expression*> retained;
  for (Expression* condition : block->conditions) {
    size_t references = 0;
    WalkExpression(condition, [&](Expression* e) {
      references += std::erase_if(query->outer_references, [&](const OuterReference& reference) {
        return reference.column == e;
      });
    });
    if (references == 0) retained.push_back(condition);
    Expression* inner = nullptr;
    Expression* outer = nullptr;
    if (!MatchCorrelationKey(condition, &inner, &outer)) continue;
    block->output.push_back(inner);
    query->columns.push_back({.type = inner->type(), .coercibility = inner->coercibility()});
  }
  block->conditions = std::move(retained);
  block->order_by.clear();
  block->distinct = false;
  block->visible = static_cast<uint32_t>(block->output.size());
  return query->outer_references.empty();
}

}  // namespace sixfold::plan
