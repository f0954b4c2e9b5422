// Decides when JoinPlanner counts the rows in index ranges (index dives) instead of estimating.
//
// A count is valid for one set of values only, so a plan that depends on the counts for parameters
// must be rebuilt for every execution. That is worthwhile if the estimated plan is expensive and
// there is an alternative, or if a condition has no typical selectivity (Sarg::unpredictable).
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/plan/optimize/optimizer_context.h"

namespace sixfold::plan {
namespace {

/// Reading this many rows takes about as long as planning again and counting.
constexpr double kRowsWorthCounting = 50;

bool HasConstantBounds(const AccessPath& path) {
  bool constant = !path.parts.empty();
  path.ForEachBound([&](Expression* bound) {
    constant = constant && bound->IsConstant() && !HasNode<SubqueryExpr>(bound);
  });
  return constant;
}

bool HasParameters(const AccessPath& path) {
  bool has = false;
  path.ForEachBound([&](Expression* bound) { has = has || HasNode<ParameterExpr>(bound); });
  return has;
}

}  // namespace

AccessRequest JoinPlanner::MakeAccessRequest(const TableRef& table, std::span<const Sarg> sargs,
                                             TableMask available) {
  const auto [entry, is_new] = facts_.try_emplace(&table);
  TableFacts& facts = entry->second;
  if (is_new) {
    for (const ColumnExpr* reference : table.references) {
      if (reference->table() == &table) facts.used_columns.push_back(reference->ordinal());
    }
  }
  AccessRequest request{
      &table, sargs, available, TableRows(table), facts.used_columns, StatisticsCatalog(table)};
  if (is_new && table.kind == TableKind::kBase) facts.counted_rows = CountRanges(request);
  request.counted_rows = facts.counted_rows;
  return request;
}

std::vector<std::optional<double>> JoinPlanner::CountRanges(const AccessRequest& request) {
  const TableRef& table = *request.table;
  if (context_.range_counter() == nullptr || request.sargs.empty()) return {};
  std::vector<AccessPath> paths;
  double fewest_rows = request.table_rows;
  bool unpredictable = false;
  bool has_choice =
      block_->tables.size() > 1 || (block_->limit != nullptr && !block_->order_by.empty());
  for (uint32_t i = 0; i < table.table->indexes.size(); i++) {
    if (!IndexAllowed(table, i)) continue;
    AccessChoice guess = AccessThrough(request, i, false);
    if (guess.path.unique_point) return {};
    fewest_rows = std::min(fewest_rows, guess.rows);
    if (!HasConstantBounds(guess.path)) continue;
    unpredictable |= guess.unpredictable;
    has_choice |= i > 0;
    paths.push_back(std::move(guess.path));
  }
  const bool is_cheap = fewest_rows < kRowsWorthCounting;
  const bool is_small = request.table_rows < kRowsWorthCounting;
  if (!(has_choice && !is_cheap) && !(unpredictable && (is_small || !is_cheap))) return {};
  std::vector<std::optional<double>> rows(table.table->indexes.size());
  for (const AccessPath& path : paths) {
    context_.memory().volatile_plan |= HasParameters(path);
    rows[path.index] =
        context_.range_counter()->Rows(*table.table, path, context_.memory().constant_count);
  }
  return rows;
}

}  // namespace sixfold::plan
