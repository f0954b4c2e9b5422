#include "core/engine/plan/bind/functional_dependencies.h"

#include <algorithm>
#include <span>

#include "core/base/arena.h"
#include "core/base/work_monitor.h"
#include "core/engine/plan/bind/ast_walk.h"
#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/sql/parser.h"

namespace sixfold::plan {
namespace {

/// Returns the direct operands of `condition` that are not NULL if it is true.
std::vector<Expression*> NotNullOperands(Expression* condition) {
  constexpr std::string_view kAllOperands[] = {"=", "<>", "<", "<=", ">", ">=", "like"};
  const bool negated = IsCallOf(condition, "not");
  if (negated) condition = &static_cast<FunctionCall*>(condition)->arg(0);
  if (const auto* subquery = dynamic_cast<SubqueryExpr*>(condition)) {
    if (negated || subquery->kind() != SubqueryKind::kIn) return {};
    return {subquery->left().begin(), subquery->left().end()};
  }
  const auto* call = dynamic_cast<FunctionCall*>(condition);
  if (call == nullptr) return {condition};
  const std::string_view name = call->def().name;
  if (std::ranges::contains(kAllOperands, name)) return {call->args().begin(), call->args().end()};
  const bool tests_value = negated
                               ? name == "is null"
                               : name == "is not null" || name == "is true" || name == "is false";
  if (tests_value || name == "in" || name == "between") return {&call->arg(0)};
  return {};
}

/// Returns the group key or table column that `e`, an expression after grouping, reads. Returns
/// null for an aggregate, and `e` itself if it does not read the grouped row.
Expression* UngroupedForm(const QueryBlock& block, Expression* e) {
  if (!block.grouped) return e;
  const auto* column = dynamic_cast<ColumnExpr*>(e);
  const auto* result = dynamic_cast<SlotExpr*>(e);
  const bool reads_row = column != nullptr ? column->table() == nullptr && column->depth() == 0
                                           : result != nullptr && result->depth() == 0;
  if (!reads_row) return e;
  const size_t slot = column != nullptr ? column->slot() : result->slot();
  if (slot < block.group_by.size()) return block.group_by[slot];
  const size_t first = block.group_by.size() + block.aggregates.size();
  const bool is_first_value = slot >= first && slot - first < block.first_values.size();
  return is_first_value ? block.first_values[slot - first] : nullptr;
}

}  // namespace

FunctionalDependencies::FunctionalDependencies(const QueryBlock& block) : block_(block) {
  for (Expression* condition : block.conditions) {
    for (Expression* operand : NotNullOperands(condition)) {
      if (const ColumnExpr* column = ColumnOf(Unpadded(operand), &block))
        not_null_.insert({column->table(), column->ordinal()});
    }
  }
  FindNotNull(block.joins);
}

/// The condition of an outer join restricts only its inner tables. Their NULL-complemented rows are
/// all alike, so these rows do not break a dependency.
void FunctionalDependencies::FindNotNull(const JoinNest& nest) {
  for (const JoinNest::Outer& outer : nest.outer_joins) {
    for (Expression* condition : outer.on) {
      for (Expression* operand : NotNullOperands(condition)) {
        const ColumnExpr* column = ColumnOf(Unpadded(operand), &block_);
        if (column == nullptr) continue;
        if (outer.kind == JoinKind::kSemi ||
            std::ranges::contains(outer.inner->tables, column->table()))
          not_null_.insert({column->table(), column->ordinal()});
      }
    }
    FindNotNull(*outer.inner);
  }
}

void FunctionalDependencies::Add(const Expression* expression) {
  if (const auto* column = dynamic_cast<const ColumnExpr*>(Unpadded(expression)))
    known_.insert({column->table(), column->ordinal()});
}

bool FunctionalDependencies::Contains(const ColumnExpr& column) const {
  return known_.contains({column.table(), column.ordinal()});
}

void FunctionalDependencies::Close() {
  for (bool grown = true; grown;) {
    CountWork(block_.tables.size());
    const size_t before = known_.size();
    for (Expression* condition : block_.conditions) FromEquality(condition);
    FromOuterJoins(block_.joins);
    for (const TableRef& table : block_.tables) {
      if (table.kind == TableKind::kBase) FromKeys(table);
      if (table.kind == TableKind::kBase && !table.inner_of_outer_join) FromGenerated(table);
      if (table.kind == TableKind::kDerived) FromDerived(table);
    }
    grown = known_.size() > before;
  }
}

void FunctionalDependencies::FromEquality(Expression* condition) {
  if (!IsCallOf(condition, "=")) return;
  const auto sides = static_cast<FunctionCall*>(condition)->args();
  for (int side = 0; side < 2; side++) {
    const ColumnExpr* column = ColumnOf(sides[side], &block_);
    if (column == nullptr) continue;
    const ColumnExpr* other = ColumnOf(sides[1 - side], &block_);
    if (other != nullptr ? Contains(*other) : TablesOf(sides[1 - side], &block_) == 0) Add(column);
  }
}

void FunctionalDependencies::FromOuterJoins(const JoinNest& nest) {
  for (const JoinNest::Outer& outer : nest.outer_joins) {
    if (outer.kind != JoinKind::kLeft) continue;
    for (Expression* condition : outer.on) FromEquality(condition);
    FromOuterJoins(*outer.inner);
  }
}

void FunctionalDependencies::FromKeys(const TableRef& table) {
  const auto is_known = [&](const catalog::KeyPart& part) {
    const Column column{&table, part.column};
    return part.prefix_length == 0 && known_.contains(column) &&
           (!table.table->columns[part.column].type.nullable || not_null_.contains(column));
  };
  for (const catalog::IndexDef& index : table.table->indexes) {
    if (!index.unique() || index.parts.empty() || !std::ranges::all_of(index.parts, is_known))
      continue;
    for (uint32_t c = 0; c < table.columns.size(); c++) known_.insert({&table, c});
  }
}

void FunctionalDependencies::FromGenerated(const TableRef& table) {
  const std::vector<catalog::ColumnDef>& columns = table.table->columns;
  bool is_determined = true;
  const std::function<void(const sql::Expression&)> visit = [&](const sql::Expression& node) {
    if (const auto* name = sql::TryAs<sql::ColumnReference>(&node))
      is_determined &=
          known_.contains({&table, table.table->FindColumn(name->column) - columns.data()});
    ForEachOperand(node, visit);
  };
  for (uint32_t c = 0; c < columns.size(); c++) {
    if (!columns[c].generated || columns[c].hidden || known_.contains({&table, c})) continue;
    Arena arena;
    is_determined = true;
    visit(*sql::ParseExpression(*columns[c].generated, {}, &arena));
    if (is_determined) known_.insert({&table, c});
  }
}

/// As in MySQL, a set operation has no dependencies. A query that MySQL materializes has none until
/// one of its columns is in the set.
void FunctionalDependencies::FromDerived(const TableRef& table) {
  const BoundQuery& query = *table.derived;
  if (query.blocks.size() != 1 || !query.side_blocks.empty()) return;
  const QueryBlock& inner = query.blocks.front();
  if (inner.rollup || inner.visible != table.columns.size()) return;
  std::vector<uint32_t> given;
  for (uint32_t c = 0; c < inner.visible; c++) {
    if (known_.contains({&table, c})) given.push_back(c);
  }
  const bool is_mergeable = !inner.tables.empty() && !inner.grouped && !inner.distinct &&
                            inner.windows.empty() && inner.limit == nullptr;
  if ((given.empty() && !is_mergeable) || given.size() == inner.visible) return;
  for (const uint32_t c : FunctionalDependencies(inner).DependentOutputs(given))
    known_.insert({&table, c});
}

bool FunctionalDependencies::Determines(Expression* expression) const {
  bool determined = true;
  WalkExpression(expression, [&](Expression* node) {
    Expression* source = UngroupedForm(block_, node);
    if (source != node) {
      determined = determined && source != nullptr && Determines(source);
    } else if (const auto* column = dynamic_cast<ColumnExpr*>(node)) {
      const bool is_own = column->table() != nullptr && column->table()->block == &block_;
      determined = determined && (!is_own || Contains(*column));
    }
  });
  return determined;
}

std::vector<uint32_t> FunctionalDependencies::DependentOutputs(const std::vector<uint32_t>& given) {
  std::set<const Expression*> sources;
  for (const uint32_t c : given) {
    const Expression* source = UngroupedForm(block_, block_.output[c]);
    if (source == nullptr) continue;
    sources.insert(source);
    Add(source);
  }
  Close();
  const auto is_known = [&](Expression* key) { return sources.contains(key) || Determines(key); };
  const bool is_one_group = block_.grouped && std::ranges::all_of(block_.group_by, is_known);
  std::vector<uint32_t> dependent;
  for (uint32_t c = 0; c < block_.visible; c++) {
    if (is_one_group || Determines(block_.output[c])) dependent.push_back(c);
  }
  return dependent;
}

}  // namespace sixfold::plan
