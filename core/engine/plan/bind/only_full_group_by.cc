#include "core/engine/plan/bind/only_full_group_by.h"

#include <algorithm>

#include "core/engine/plan/bind/functional_dependencies.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/if_present.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

namespace {

class DependencyChecker {
 public:
  explicit DependencyChecker(const QueryBlock& block) : block_(block), dependent_(block) {
    for (const Expression* key : block.group_by) dependent_.Add(key);
    // The NULL keys of a super-aggregate row determine nothing.
    if (!block.rollup) dependent_.Close();
  }

  void Check(Expression* expression, size_t number, const char* clause) {
    for (const Expression* any : block_.any_values) {
      if (expression == any) return;
    }
    for (const Expression* key : block_.group_by) {
      if (SameExpression(expression, key)) return;
    }
    if (IsCallOf(expression, kIfPresent.name))
      return Check(static_cast<FunctionCall*>(expression)->args()[1], number, clause);
    for (const WindowCall& window : block_.windows) {
      if (!std::ranges::contains(window.references, expression)) continue;
      for (Expression* argument : window.args) Check(argument, number, clause);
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
  void CheckColumn(const ColumnExpr& column, size_t number, const char* clause) const {
    const TableRef* table = column.table();
    if (table == nullptr || table->kind == TableKind::kVirtual || table->block != &block_ ||
        dependent_.Contains(column))
      return;
    const std::string name = (table->schema.empty() ? "" : table->schema + ".") + table->alias +
                             "." + table->columns[column.ordinal()].info.name;
    throw MakeError(
        block_.single_group ? ErrorCode::kMixOfGroupFuncAndFields : ErrorCode::kWrongFieldWithGroup,
        number, clause, name);
  }

  const QueryBlock& block_;
  FunctionalDependencies dependent_;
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
