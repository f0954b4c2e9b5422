#include "core/engine/plan/optimize/keyed_tables.h"

#include <algorithm>

#include "core/base/stack_guard.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/probe_operand.h"
#include "core/engine/plan/optimize/access/table_paths.h"
#include "core/engine/plan/optimize/condition_order.h"
#include "core/engine/plan/optimize/movable_condition.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/optimize/push_down.h"
#include "core/engine/plan/physical/union_nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

namespace {

/// The cost of starting the plan of a block, in rows read.
constexpr double kBlockStartCost = 20;
/// Rows are expensive to read again and again, and the number of lookups is only an estimate.
constexpr double kLookupCostMargin = 4;

Expression* NewOperand(OptimizerContext& context, std::span<const JoinKey> keys, uint32_t ordinal) {
  const Expression* value = keys[ordinal].value;
  auto* operand = context.arena()->New<ProbeOperandExpr>(keys[0].value, ordinal, value->type());
  operand->set_coercibility(value->coercibility());
  return operand;
}

/// Appends the sargs with which the tables of `nest` and of its outer joins can be read.
void CollectSargs(const QueryBlock& block, const JoinNest& nest,
                  const std::vector<Expression*>& conditions, std::vector<Sarg>* out) {
  std::vector<Sarg> sargs;
  for (Expression* condition : conditions)
    ExtractSargs(MakeConjunct(condition, &block), kNoConjunct, &block, &sargs);
  std::ranges::copy_if(sargs, std::back_inserter(*out), [&](const Sarg& sarg) {
    return std::ranges::contains(nest.tables, sarg.table);
  });
  for (const JoinNest::Outer& outer : nest.outer_joins)
    CollectSargs(block, *outer.inner, outer.on, out);
}

/// Estimates the plan that a derived table would get with equalities on some of its columns. It
/// does not build that plan, because the original one would be lost.
class LookupEstimator {
 public:
  LookupEstimator(OptimizerContext& context, const BoundQuery& query)
      : context_(context), query_(query) {}

  /// Adds the estimates for `root` to `*total`. Returns false if no key reaches one of its blocks.
  bool Add(const PlanNode* root, std::vector<JoinKey> keys, AccessChoice* total) const {
    RequireStack();
    if (root->kind == NodeKind::kSetOperation) {
      const auto& operation = static_cast<const SetOperation&>(*root);
      std::erase_if(keys, [&](const JoinKey& key) {
        return !Reaches(key, operation.left_types[key.column]) ||
               !Reaches(key, operation.right_types[key.column]);
      });
      return Add(operation.left, keys, total) && Add(operation.right, keys, total);
    }
    const QueryBlock* block = PushableBlock(context_, root);
    const auto is_plain = [](const TableRef& table) {
      return table.kind == TableKind::kBase && table.lock == txn::LockMode::kNone;
    };
    if (block == nullptr || block->joins.straight || !std::ranges::all_of(block->tables, is_plain))
      return false;
    std::vector<Sarg> sargs;
    for (const JoinKey& key : keys) {
      const ColumnExpr* column = PushableColumn(*block, key.column);
      if (column == nullptr || column->table()->inner_of_outer_join ||
          !Reaches(key, column->type()))
        continue;
      sargs.push_back({.table = column->table(),
                       .column = column->ordinal(),
                       .intervals = {{key.value, key.value}},
                       .single_equality = true});
    }
    if (sargs.empty()) return false;
    CollectSargs(*block, block->joins, block->conditions, &sargs);
    AddJoin(*block, sargs, total);
    return true;
  }

 private:
  bool Reaches(const JoinKey& key, const types::DataType& type) const {
    return HoldSameValues(query_.columns[key.column].type, type);
  }

  /// Joins the table of the first sarg with the others, each time with the cheapest lookup.
  void AddJoin(const QueryBlock& block, std::span<const Sarg> sargs, AccessChoice* total) const {
    double rows = 1;
    TableMask joined = 0;
    for (size_t step = 0; step < block.tables.size(); ++step) {
      AccessChoice best;
      TableMask next = 0;
      for (const TableRef& table : block.tables) {
        if ((joined & table.mask()) != 0 || (step == 0 && &table != sargs[0].table)) continue;
        AccessChoice access = ChooseAccess({&table,
                                            sargs,
                                            joined,
                                            TableRows(context_, table),
                                            {},
                                            &context_.session().transaction().catalog()},
                                           true);
        if (next != 0 && access.cost >= best.cost) continue;
        best = std::move(access);
        next = table.mask();
      }
      total->cost += kLookupCostMargin * rows * best.cost;
      rows *= best.rows;
      joined |= next;
    }
    total->cost += kBlockStartCost;
    total->rows += block.group_by.size() == 1 ? 1 : rows;
  }

  OptimizerContext& context_;
  const BoundQuery& query_;
};

/// Returns the only column of the block that `condition` reads, or null if there are several.
const ColumnExpr* OnlyColumnOf(Expression* condition, const QueryBlock* block) {
  const ColumnExpr* only = nullptr;
  bool several = false;
  WalkExpression(condition, [&](Expression* e) {
    const auto* column = dynamic_cast<const ColumnExpr*>(e);
    if (column == nullptr || column->table() == nullptr || column->table()->block != block) return;
    several |= only != nullptr && only->ordinal() != column->ordinal();
    only = column;
  });
  return several ? nullptr : only;
}

/// Returns a condition on the column `ordinal` alone that `condition` implies, or null if none is
/// known.
Expression* ImpliedOnColumn(OptimizerContext& context, const TableRef& table, uint32_t ordinal,
                            Expression* condition) {
  const bool is_or = IsCallOf(condition, "or");
  if (!is_or && !IsCallOf(condition, "and")) {
    const ColumnExpr* column = OnlyColumnOf(condition, table.block);
    return column != nullptr && column->ordinal() == ordinal ? condition : nullptr;
  }
  std::vector<Expression*> parts;
  for (Expression* operand : static_cast<FunctionCall*>(condition)->args()) {
    Expression* part = ImpliedOnColumn(context, table, ordinal, operand);
    if (part == nullptr && is_or) return nullptr;
    if (part != nullptr) parts.push_back(part);
  }
  if (parts.empty()) return nullptr;
  return is_or ? context.Call("or", std::move(parts)) : context.Conjunction(parts);
}

/// Returns the value that `condition` requires `column` to have, or null.
Expression* RequiredValue(Expression* condition, const ColumnExpr& column) {
  if (!IsCallOf(condition, "=")) return nullptr;
  const auto sides = static_cast<FunctionCall*>(condition)->args();
  if (sides[0] != &column && sides[1] != &column) return nullptr;
  Expression* value = sides[sides[0] == &column ? 1 : 0];
  if (TablesOf(value, column.table()->block) != 0 || !value->type().IsString()) return nullptr;
  return ComparesAsColumn(column, *value) || value->type().collation->ComparesBytes() ? value
                                                                                      : nullptr;
}

}  // namespace

std::vector<JoinKey> FindJoinKeys(const TableRef& table, const std::vector<Conjunct>& conjuncts,
                                  TableMask available) {
  std::vector<JoinKey> keys;
  for (const Conjunct& conjunct : conjuncts) {
    if ((conjunct.tables & table.mask()) == 0 || !IsCallOf(conjunct.expression, "=")) continue;
    const auto sides = static_cast<FunctionCall*>(conjunct.expression)->args();
    ColumnExpr *own = ColumnOf(sides[0], table.block), *other = ColumnOf(sides[1], table.block);
    if (own == nullptr || other == nullptr || !HashComparable(own->type(), other->type())) continue;
    if (own->table() != &table) std::swap(own, other);
    if ((other->table()->mask() & available) != 0) keys.push_back({own->ordinal(), other});
  }
  return keys;
}

std::optional<AccessChoice> EstimateDerivedLookup(OptimizerContext& context, const TableRef& table,
                                                  std::span<const JoinKey> keys) {
  if (keys.empty() || !AcceptsConditions(table) || table.lateral || table.derived->calls_model ||
      !table.lookup_keys.empty())
    return std::nullopt;
  AccessChoice lookup{.depends_on_tables = true, .rows = 0, .cost = 0};
  const PlanNode* root = table.derived->root;
  if (!LookupEstimator(context, *table.derived).Add(root, {keys.begin(), keys.end()}, &lookup) ||
      lookup.cost > root->estimated_cost)
    return std::nullopt;
  return lookup;
}

void LookUpDerivedBy(OptimizerContext& context, TableRef* table, std::span<const JoinKey> keys) {
  BoundQuery& query = *table->derived;
  std::vector<Expression*> equalities;
  for (uint32_t k = 0; k < keys.size(); ++k) {
    const OutputColumn& result = query.columns[keys[k].column];
    auto* column = context.arena()->New<ColumnExpr>(nullptr, keys[k].column, 0, result.type);
    column->set_coercibility(result.coercibility);
    equalities.push_back(context.Call("=", {column, NewOperand(context, keys, k)}));
    table->lookup_keys.push_back(keys[k].value);
  }
  query.root = PushConditionsInto(context, query.root, equalities);
  query.narrowed = true;
}

VirtualScan* BuildVirtualScan(OptimizerContext& context, const TableRef& table, ScanOutput output) {
  auto* scan = context.arena()->New<VirtualScan>(table.virtual_table, std::move(output),
                                                 std::vector<VirtualScan::Hint>());
  if (!context.memory().optimized) return scan;
  for (Expression* filter : scan->output.filters) {
    if (NeedsRowByRow(filter, false)) continue;
    for (const uint32_t ordinal : table.used) {
      if (!table.columns[ordinal].type.IsString()) continue;
      Expression* implied = ImpliedOnColumn(context, table, ordinal, filter);
      if (implied == nullptr) continue;
      if (Expression* value = RequiredValue(implied, *OnlyColumnOf(implied, table.block))) {
        scan->hints.push_back({ordinal, value});
      } else {
        scan->column_filters.push_back({ordinal, implied});
      }
    }
  }
  return scan;
}

std::vector<Expression*> LookUpVirtualBy(OptimizerContext& context, VirtualScan* scan,
                                         std::span<const JoinKey> keys) {
  std::vector<uint32_t> columns;
  for (const VirtualScan::Hint& hint : scan->hints) columns.push_back(hint.column);
  if (scan->table->FindsRowsBy(columns)) return {};
  for (const JoinKey& key : keys) columns.push_back(key.column);
  if (!scan->table->FindsRowsBy(columns)) return {};
  std::vector<Expression*> values;
  for (uint32_t k = 0; k < keys.size(); ++k) {
    scan->hints.push_back({keys[k].column, NewOperand(context, keys, k)});
    values.push_back(keys[k].value);
  }
  return values;
}

}  // namespace sixfold::plan
