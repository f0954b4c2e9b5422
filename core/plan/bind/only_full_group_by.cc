// Implements the SQL mode ONLY_FULL_GROUP_BY. An expression that is evaluated after grouping may
// use a column only if it is functionally dependent on the GROUP BY columns. That is true if it is
// one of them, if it equals a dependent column or a constant, or if a unique key of its table is
// dependent. Columns of derived tables are not checked.
#include <set>

#include "core/plan/bind/binder.h"
#include "core/plan/expression/function.h"
#include "core/plan/expression/nodes.h"
#include "core/plan/expression/subquery.h"
#include "core/plan/optimize/sargs.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::plan {

namespace {

class DependencyChecker {
 public:
  explicit DependencyChecker(const QueryBlock& block) : block_(block) {
    for (const Expression* key : block.group_by) {
      if (const auto* column = dynamic_cast<const ColumnExpr*>(Unpadded(key)))
        known_.insert({column->table(), column->ordinal()});
    }
    if (!block.rollup) Close();  // The NULL keys of a super-aggregate row determine nothing.
  }

  void Check(Expression* expression, size_t number, const char* clause) {
    for (const Expression* any : block_.any_values) {
      if (expression == any) return;
    }
    for (const Expression* key : block_.group_by) {
      if (SameExpression(expression, key)) return;
    }
    if (const auto* column = dynamic_cast<ColumnExpr*>(expression))
      CheckColumn(*column, number, clause);
    if (const auto* subquery = dynamic_cast<SubqueryExpr*>(expression)) {
      for (const OuterReference& reference : subquery->query().outer_references) {
        if (reference.column != nullptr && !reference.trusted)
          CheckColumn(*reference.column, number, clause);
      }
      for (Expression* operand : subquery->left()) Check(operand, number, clause);
      return;
    }
    expression->ForEachChild([&](Expression*& child) { Check(child, number, clause); });
  }

 private:
  using Column = std::pair<const TableRef*, uint32_t>;

  void CheckColumn(const ColumnExpr& column, size_t number, const char* clause) const {
    const TableRef* table = column.table();
    if (table == nullptr || table->kind != TableKind::kBase || table->block != &block_ ||
        known_.contains({table, column.ordinal()}))
      return;
    const std::string name =
        table->schema + "." + table->alias + "." + table->columns[column.ordinal()].info.name;
    throw MakeError(
        block_.single_group ? ErrorCode::kMixOfGroupFuncAndFields : ErrorCode::kWrongFieldWithGroup,
        number, clause, name);
  }

  bool Known(Expression* e) const {
    const ColumnExpr* column = ColumnOf(e, &block_);
    return column != nullptr && known_.contains({column->table(), column->ordinal()});
  }

  /// Extends `known_` to its closure under the block's functional dependencies.
  void Close() {
    for (bool grown = true; grown;) {
      const size_t before = known_.size();
      for (Expression* condition : block_.conditions) FromEquality(condition);
      FromOuterJoins(block_.joins);
      for (const TableRef& table : block_.tables) FromKeys(table);
      grown = known_.size() > before;
    }
  }

  void FromEquality(Expression* condition) {
    auto* call = dynamic_cast<FunctionCall*>(condition);
    if (call == nullptr || call->def().name != "=") return;
    for (int side = 0; side < 2; side++) {
      const ColumnExpr* column = ColumnOf(call->args()[side], &block_);
      Expression* other = call->args()[1 - side];
      if (column == nullptr) continue;
      if (Known(other) || TablesOf(other, &block_) == 0)
        known_.insert({column->table(), column->ordinal()});
    }
  }

  void FromOuterJoins(const JoinNest& nest) {
    for (const JoinNest::Outer& outer : nest.outer_joins) {
      if (outer.kind != JoinKind::kLeft) continue;
      for (Expression* condition : outer.on) FromEquality(condition);
      FromOuterJoins(*outer.inner);
    }
  }

  void FromKeys(const TableRef& table) {
    if (table.kind != TableKind::kBase) return;
    for (const catalog::IndexDef& index : table.table->indexes) {
      if (!index.unique() || index.parts.empty()) continue;
      bool determined = true;
      for (const catalog::KeyPart& part : index.parts) {
        determined = determined && part.prefix_length == 0 &&
                     !table.table->columns[part.column].type.nullable &&
                     known_.contains({&table, part.column});
      }
      if (!determined) continue;
      for (uint32_t c = 0; c < table.columns.size(); c++) known_.insert({&table, c});
    }
  }

  const QueryBlock& block_;
  std::set<Column> known_;
};

}  // namespace

void CheckDistinctOrder(const QueryBlock& block) {
  for (size_t o = 0; o < block.order_by.size(); o++) {
    if (block.order_by[o].output < block.visible) continue;
    WalkExpression(block.output[block.order_by[o].output], [&](Expression* e) {
      const ColumnExpr* column = ColumnOf(e, &block);
      if (column == nullptr) return;
      for (uint32_t i = 0; i < block.visible; i++) {
        if (SameExpression(block.output[i], column)) return;
      }
      const TableRef& table = *column->table();
      throw MakeError(
          ErrorCode::kFieldInOrderNotSelect, o + 1,
          table.schema + "." + table.alias + "." + table.columns[column->ordinal()].info.name,
          "DISTINCT");
    });
  }
}

void CheckOnlyFullGroupBy(const QueryBlock& block) {
  DependencyChecker checker(block);
  for (size_t i = 0; i < block.output.size(); i++) {
    const bool visible = i < block.visible;
    checker.Check(block.output[i], visible ? i + 1 : i - block.visible + 1,
                  visible ? "SELECT list" : "ORDER BY clause");
  }
  for (Expression* condition : block.having) checker.Check(condition, 1, "HAVING clause");
}

}  // namespace sixfold::plan
