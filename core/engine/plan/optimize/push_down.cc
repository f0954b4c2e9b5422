#include "core/engine/plan/optimize/push_down.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/movable_condition.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/optimize/plan_block.h"
#include "core/engine/plan/physical/union_nodes.h"
#include "core/engine/types/error/require_stack.h"

namespace sixfold::plan {
namespace {

/// Returns a placeholder for result column `ordinal` of the query that a condition is pushed into.
Expression* ResultColumnExpr(OptimizerContext& context, uint32_t ordinal,
                             const types::DataType& type) {
  return context.arena()->New<ColumnExpr>(nullptr, ordinal, 0, type);
}

/// Returns the table column that an expression reads after any grouping, or null if it is not a
/// column or not a group key.
const ColumnExpr* ColumnBeforeGrouping(const QueryBlock& block, const Expression* expression) {
  const auto* column = dynamic_cast<const ColumnExpr*>(expression);
  if (column == nullptr || column->depth() != 0) return nullptr;
  if (!block.grouped) return column;
  return column->slot() < block.group_by.size() ? ColumnOf(block.group_by[column->slot()], &block)
                                                : nullptr;
}

/// Translates an expression that is evaluated after grouping to one that is evaluated before it.
/// Returns null unless it is a literal or a table column, which must be a key in a grouped block.
Expression* BeforeGrouping(OptimizerContext& context, const QueryBlock& block,
                           const Expression* expression) {
  if (const auto* literal = dynamic_cast<const LiteralExpr*>(expression))
    return literal->is_hex() ? nullptr : context.arena()->New<LiteralExpr>(*literal);
  const ColumnExpr* column = ColumnBeforeGrouping(block, expression);
  return column == nullptr ? nullptr : context.NewColumn(column->table(), column->ordinal());
}

bool PartitionsAllWindows(const QueryBlock& block, const Expression* output) {
  const auto is_output = [&](const Expression* key) { return SameExpression(key, output); };
  return output->IsConstant() || std::ranges::all_of(block.windows, [&](const WindowCall& window) {
           return std::ranges::any_of(window.partition_by, is_output);
         });
}

/// Adds `condition` to WHERE. Returns false if it is null or the block already has it.
bool AddToWhere(Expression* condition, QueryBlock* block) {
  const auto is_same = [&](const Expression* other) { return SameExpression(other, condition); };
  if (condition == nullptr || std::ranges::any_of(block->conditions, is_same)) return false;
  block->conditions.push_back(condition);
  return true;
}

const PlanNode* PushIntoBlock(OptimizerContext& context, QueryBlock* block,
                              std::span<Expression* const> conditions) {
  const bool unites_equals = block->grouped || block->distinct || !block->windows.empty();
  const auto source = [&](const ColumnExpr& column) {
    const Expression* output = block->output[column.ordinal()];
    return PartitionsAllWindows(*block, output) ? BeforeGrouping(context, *block, output) : nullptr;
  };
  const uint32_t level = context.level();
  context.set_level(block->level);
  bool added = false;
  for (Expression* condition : conditions) {
    if (unites_equals && DistinguishesEqualValues(condition)) continue;
    added |= AddToWhere(SubstituteColumns(context, condition, source), block);
  }
  if (added) PlanBlock(context, block);
  context.set_level(level);
  return block->root;
}

const PlanNode* PushIntoSetOperation(OptimizerContext& context, const SetOperation& operation,
                                     std::span<Expression* const> conditions) {
  const bool unites_equals = !operation.all || operation.operation != SetOperationKind::kUnion;
  const auto narrowed = [&](const PlanNode* side, const std::vector<types::DataType>& types) {
    const auto source = [&](const ColumnExpr& column) {
      return ResultColumnExpr(context, column.ordinal(), types[column.ordinal()]);
    };
    std::vector<Expression*> passed;
    for (Expression* condition : conditions) {
      if (unites_equals && DistinguishesEqualValues(condition)) continue;
      if (Expression* moved = SubstituteColumns(context, condition, source))
        passed.push_back(moved);
    }
    return PushConditionsInto(context, side, passed);
  };
  const PlanNode* left = narrowed(operation.left, operation.left_types);
  const PlanNode* right = narrowed(operation.right, operation.right_types);
  if (left == operation.left && right == operation.right) return &operation;
  return context.arena()->New<SetOperation>(operation.operation, operation.all, left, right,
                                            operation.left_types, operation.right_types,
                                            operation.types);
}

/// Returns the column of `table` that a conjunct equates with `column`, or null if there is none.
const ColumnExpr* EqualColumnOf(const TableRef& table, const ColumnExpr& column,
                                std::span<const Conjunct> conjuncts) {
  for (const Conjunct& conjunct : conjuncts) {
    if (!IsCallOf(conjunct.expression, "=")) continue;
    const auto sides = static_cast<const FunctionCall*>(conjunct.expression)->args();
    for (size_t side = 0; side < 2; side++) {
      const ColumnExpr* own = ColumnOf(sides[side], table.block);
      if (own != nullptr && own->table() == &table && SameExpression(sides[1 - side], &column))
        return own;
    }
  }
  return nullptr;
}

}  // namespace

const PlanNode* PushConditionsInto(OptimizerContext& context, const PlanNode* root,
                                   std::span<Expression* const> conditions) {
  RequireStack();
  if (conditions.empty()) return root;
  if (root->kind == NodeKind::kSetOperation)
    return PushIntoSetOperation(context, static_cast<const SetOperation&>(*root), conditions);
  QueryBlock* const block = PushableBlock(context, root);
  return block == nullptr ? root : PushIntoBlock(context, block, conditions);
}

QueryBlock* PushableBlock(OptimizerContext& context, const PlanNode* root) {
  const std::vector<QueryBlock*>& blocks = context.memory().blocks;
  CountWork(blocks.size());
  const auto found = std::ranges::find(blocks, root, &QueryBlock::root);
  if (found == blocks.end()) return nullptr;
  QueryBlock* const block = *found;
  return block->limit != nullptr || block->rollup || block->tables.empty() ? nullptr : block;
}

const ColumnExpr* PushableColumn(const QueryBlock& block, uint32_t ordinal) {
  const Expression* output = block.output[ordinal];
  return PartitionsAllWindows(block, output) ? ColumnBeforeGrouping(block, output) : nullptr;
}

bool AcceptsConditions(const TableRef& table) {
  return table.kind == TableKind::kDerived && table.allows_pushdown &&
         !table.derived->HasLocalSideEffects() && table.derived->readers <= 1;
}

void PushIntoDerived(OptimizerContext& context, const TableRef& table,
                     std::span<const Conjunct> own, std::span<const Conjunct> later) {
  if (!AcceptsConditions(table)) return;
  BoundQuery& query = *table.derived;
  std::vector<Expression*> conditions;
  const auto add = [&](const Conjunct& conjunct) {
    Expression* condition = conjunct.expression;
    if (conjunct.tables == 0 || !IsMovable(condition)) return;
    const bool is_about_others = conjunct.tables != table.mask();
    if (is_about_others &&
        ((conjunct.tables & table.mask()) != 0 || DistinguishesEqualValues(condition)))
      return;
    condition = SubstituteColumns(context, condition, [&](const ColumnExpr& column) -> Expression* {
      const ColumnExpr* source = is_about_others ? EqualColumnOf(table, column, own) : &column;
      if (source == nullptr) return nullptr;
      return ResultColumnExpr(context, source->ordinal(), query.columns[source->ordinal()].type);
    });
    if (condition != nullptr) conditions.push_back(condition);
  };
  for (const Conjunct& conjunct : own) add(conjunct);
  for (const Conjunct& conjunct : later) {
    if ((conjunct.tables & table.mask()) == 0) add(conjunct);
  }
  const PlanNode* root = PushConditionsInto(context, query.root, conditions);
  query.narrowed |= root != query.root;
  query.root = root;
}

void PushHavingIntoWhere(OptimizerContext& context, QueryBlock* block) {
  if (block->rollup || block->tables.empty()) return;
  const auto source = [&](const ColumnExpr& column) {
    return BeforeGrouping(context, *block, &column);
  };
  for (Expression* condition : block->having) {
    if (condition->IsConstant() || !IsMovable(condition)) continue;
    if (block->grouped && DistinguishesEqualValues(condition)) continue;
    AddToWhere(SubstituteColumns(context, condition, source), block);
  }
}

}  // namespace sixfold::plan
