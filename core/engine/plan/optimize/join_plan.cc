#include "core/engine/plan/optimize/join_plan.h"

#include <cmath>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/cost.h"
#include "core/engine/plan/optimize/index_merge.h"
#include "core/engine/plan/optimize/join_variables.h"
#include "core/engine/plan/optimize/match_access.h"
#include "core/engine/plan/optimize/movable_condition.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/optimize/or_factors.h"
#include "core/engine/plan/optimize/prediction/prediction_planner.h"
#include "core/engine/plan/optimize/push_down.h"
#include "core/engine/plan/optimize/selectivity.h"
#include "core/engine/plan/physical/joins.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/physical/scans.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/plan/virtual_table.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

namespace {

/// The estimated fraction of rows that pass a semijoin or antijoin.
constexpr double kSemiJoinSelectivity = 0.5;
/// In a join of up to this many tables, every table is tried as the first one.
constexpr size_t kMaxStarts = 10;

TableMask LateralTables(const TableRef& table) {
  TableMask mask = 0;
  if (!table.lateral) return 0;
  for (const OuterReference& reference : table.derived->outer_references) {
    if (reference.level == table.block->level && reference.column != nullptr &&
        reference.column->table() != nullptr) {
      mask |= reference.column->table()->mask();
    }
  }
  return mask;
}

}  // namespace

JoinPlanner::JoinPlanner(OptimizerContext& context, QueryBlock* block)
    : context_(context), block_(block), optimized_(context.memory().optimized) {}

double JoinPlanner::TableRows(const TableRef& table) const {
  switch (table.kind) {
    case TableKind::kBase:
      return std::max<double>(
          1, static_cast<double>(
                 context_.session().transaction().catalog().EstimatedRows(*table.table)));
    case TableKind::kDerived:
      return std::max(1.0, table.derived->root->estimated_rows);
    case TableKind::kVirtual:
    case TableKind::kRecursive:
      break;
  }
  return 100;
}

txn::CatalogView* JoinPlanner::StatisticsCatalog(const TableRef& table) const {
  if (table.kind != TableKind::kBase) return nullptr;
  return &context_.session().transaction().catalog();
}

std::unique_ptr<JoinPlanner::Nest> JoinPlanner::Simplify(JoinNest& from,
                                                         std::vector<Conjunct>* conjuncts) {
  auto nest = std::make_unique<Nest>();
  nest->tables = from.tables;
  nest->straight = from.straight || !optimized_;
  for (TableRef* table : from.tables) nest->mask |= table->mask();
  for (JoinNest::Outer& outer : from.outer_joins) {
    std::vector<Conjunct> on;
    for (Expression* e : outer.on) on.push_back(MakeConjunct(e, block_));
    // The ON conditions are the ones that can simplify the outer joins inside this one.
    auto inner = Simplify(*outer.inner, &on);
    bool rejected = false;
    for (const Conjunct& conjunct : *conjuncts) {
      if (outer.kind != JoinKind::kLeft || !optimized_) break;
      rejected = rejected || RejectsNulls(conjunct.expression, block_, inner->mask);
    }
    nest->mask |= inner->mask;
    if (rejected) {
      conjuncts->insert(conjuncts->end(), on.begin(), on.end());
      for (TableRef* table : inner->tables) {
        table->inner_of_outer_join = false;
        nest->tables.push_back(table);
      }
      for (auto& deeper : inner->outer_joins) nest->outer_joins.push_back(std::move(deeper));
      continue;
    }
    Nest::OuterJoin join;
    join.inner = std::move(inner);
    join.on = std::move(on);
    join.kind = outer.kind;
    nest->outer_joins.push_back(std::move(join));
  }
  return nest;
}

/// Propagates constants through equalities: a = 5 AND a = b implies b = 5.
void JoinPlanner::PropagateConstants(Nest* nest) {
  for (int round = 0; round < 3; round++) {
    const size_t count = nest->conjuncts.size();
    bool added = false;
    for (size_t i = 0; i < count && nest->conjuncts.size() < 200; i++) {
      auto* constant = dynamic_cast<FunctionCall*>(nest->conjuncts[i].expression);
      if (constant == nullptr || constant->def().name != "=") continue;
      ColumnExpr* column = ColumnOf(constant->args()[0], block_);
      Expression* value = constant->args()[1];
      if (column == nullptr) {
        column = ColumnOf(constant->args()[1], block_);
        value = constant->args()[0];
      }
      if (column == nullptr || TablesOf(value, block_) != 0) continue;
      if (nest->conjuncts[i].is_volatile || !ComparesAsColumn(*column, *value)) continue;
      for (size_t j = 0; j < count; j++) {
        auto* equality = dynamic_cast<FunctionCall*>(nest->conjuncts[j].expression);
        if (i == j || equality == nullptr || equality->def().name != "=") continue;
        ColumnExpr* a = ColumnOf(equality->args()[0], block_);
        ColumnExpr* b = ColumnOf(equality->args()[1], block_);
        if (a == nullptr || b == nullptr) continue;
        if (SameExpression(b, column)) std::swap(a, b);
        if (!SameExpression(a, column) || a->type().id != b->type().id ||
            a->type().is_unsigned != b->type().is_unsigned ||
            !HoldSameValues(a->type(), b->type()) || !ComparesAsColumn(*b, *value)) {
          continue;
        }
        const bool both_inner =
            std::find(nest->tables.begin(), nest->tables.end(), b->table()) != nest->tables.end();
        if (!both_inner) continue;
        bool known = false;
        for (const Conjunct& other : nest->conjuncts) {
          auto* call = dynamic_cast<FunctionCall*>(other.expression);
          known = known ||
                  (call != nullptr && call->def().name == "=" &&
                   SameExpression(call->args()[0], b) && TablesOf(call->args()[1], block_) == 0);
          known = known ||
                  (call != nullptr && call->def().name == "=" &&
                   SameExpression(call->args()[1], b) && TablesOf(call->args()[0], block_) == 0);
        }
        if (known) continue;
        Expression* copy = context_.NewColumn(b->table(), b->ordinal());
        nest->conjuncts.push_back(MakeConjunct(context_.Call("=", {copy, value}), block_));
        added = true;
      }
    }
    if (!added) return;
  }
}

const PlanNode* JoinPlanner::Plan(std::vector<Expression*>* rest) {
  std::vector<Conjunct> conjuncts;
  const JoinVariables variables(*block_);
  for (Expression* e : block_->conditions) {
    Conjunct conjunct = MakeConjunct(e, block_);
    // Conditions on variables that the join assigns are evaluated last, together and row by row.
    if ((conjunct.tables == 0 && !conjunct.is_volatile) || variables.UsedBy(e) ||
        (context_.memory().calls_model && IsDeferredModelCondition(e, block_))) {
      rest->push_back(e);
      continue;
    }
    conjuncts.push_back(conjunct);
  }
  if (block_->tables.empty()) {
    for (const Conjunct& conjunct : conjuncts) rest->push_back(conjunct.expression);
    return nullptr;
  }
  if (optimized_ && block_->tables.size() > 1) AddOrFactors(context_, block_, &conjuncts);
  root_ = Simplify(block_->joins, &conjuncts);
  root_->conjuncts = std::move(conjuncts);
  Order(root_.get(), 0);
  if (optimized_) {
    if (std::ranges::all_of(*rest, &Expression::IsConstant)) UseMinMaxOrLooseScan(root_.get());
    UseIndexOrder(root_.get());
    ReplanIfLarge(root_.get());
  }
  AdoptLookups(root_.get());
  CollectUnneededReferences(root_.get());
  uint32_t next = 0;
  AssignSlots(root_.get(), &next);
  block_->joined_width = next;
  const PlanNode* root = Build(root_.get());
  for (Conjunct& conjunct : root_->conjuncts) {
    if (!conjunct.applied) rest->push_back(conjunct.expression);
  }
  rows_ = root_->rows;
  return root;
}

void JoinPlanner::OrderAsWritten(Nest* nest) {
  for (Nest::OuterJoin& join : nest->outer_joins) {
    if (join.inner->tables.size() > 1 || !join.inner->outer_joins.empty())
      OrderAsWritten(join.inner.get());
  }
  OrderFrom(nest, 0, nullptr);
}

void JoinPlanner::Order(Nest* nest, TableMask outside) {
  if (!optimized_) return OrderAsWritten(nest);
  PropagateConstants(nest);
  for (size_t i = 0; i < nest->conjuncts.size(); i++)
    ExtractSargs(nest->conjuncts[i], i, block_, &nest->sargs);
  WeighSubquerySargs(nest);
  for (const TableRef* table : nest->tables) PushIntoDerived(context_, *table, nest->conjuncts, {});
  for (Nest::OuterJoin& join : nest->outer_joins) {
    Nest* inner = join.inner.get();
    if (inner->tables.size() == 1 && inner->outer_joins.empty()) {
      for (size_t i = 0; i < join.on.size(); i++) ExtractSargs(join.on[i], i, block_, &join.sargs);
      PushIntoDerived(context_, *inner->tables[0], join.on, nest->conjuncts);
      continue;
    }
    OrderInnerSide(&join);
  }
  ChooseOrder(nest, outside);
}

void JoinPlanner::ChooseOrder(Nest* nest, TableMask outside) {
  if (nest->straight || outside != 0 || nest->tables.size() < 2 ||
      nest->tables.size() > kMaxStarts) {
    OrderFrom(nest, outside, nullptr);
    return;
  }
  const TableRef* best = nullptr;
  double least = 0;
  for (const TableRef* start : nest->tables) {
    if (LateralTables(*start) != 0 || IsDeferredByHint(*nest, outside, *start)) continue;
    const double cost = OrderFrom(nest, outside, start);
    if (best == nullptr || cost < least) {
      best = start;
      least = cost;
    }
  }
  OrderFrom(nest, outside, best);
}

double JoinPlanner::OrderFrom(Nest* nest, TableMask outside, const TableRef* start) {
  nest->steps.clear();
  nest->outer_join_of_step.clear();
  return OrderRest(nest, outside, start, 1, 0);
}

double JoinPlanner::OrderRest(Nest* nest, TableMask available, const TableRef* start, double rows,
                              double cost) {
  for (Nest::OuterJoin& join : nest->outer_joins) join.is_placed = false;
  const size_t step_count = nest->tables.size() + nest->outer_joins.size();
  while (nest->steps.size() < step_count) {
    cost += ChooseNext(nest, available, nest->steps.empty() ? start : nullptr, &rows);
    available |= nest->steps.back().mask;
  }
  nest->rows = rows;
  return nest->cost = cost;
}

double JoinPlanner::LocalSelectivity(std::span<const Sarg> sargs,
                                     const std::vector<Conjunct>& conjuncts, const TableRef& table,
                                     const AccessChoice& access, TableMask available,
                                     std::set<size_t> used) const {
  for (const KeyPartAccess& part : access.path.parts) {
    for (const Sarg& sarg : sargs) {
      if (sarg.table == &table && sarg.column == part.column) used.insert(sarg.conjunct);
    }
  }
  double selectivity = 1;
  std::optional<SampleOutcome> sampled;  // The rows that satisfy all the sampled conditions.
  for (size_t i = 0; i < conjuncts.size(); i++) {
    const Conjunct& conjunct = conjuncts[i];
    if (used.contains(i) || (conjunct.tables & table.mask()) == 0) continue;
    if ((conjunct.tables & ~(available | table.mask())) != 0) continue;
    const bool may_sample = samples_ && conjunct.tables == table.mask();
    HashJoin::Key key;
    if (const auto* outcome = may_sample ? samples_->Test(table, conjunct.expression) : nullptr) {
      if (!sampled) sampled = *outcome;
      sampled->matches &= outcome->matches;
    } else if (samples_ &&
               MatchHashKey(conjunct.expression, block_, available, table.mask(), &key)) {
      selectivity /= std::max(DistinctValues(key.left), DistinctValues(key.right));
    } else {
      selectivity *= ConditionSelectivity(context_, block_, table, conjunct.expression);
    }
  }
  if (sampled) selectivity *= ConditionSamples::Selectivity(*sampled);
  return std::max(selectivity, 0.0005);
}

/// Estimates the number of distinct values of a column from the table size and the indexes that
/// begin with the column. Returns a default for other expressions.
double JoinPlanner::DistinctValues(Expression* side) const {
  constexpr double kGuess = 10;
  const ColumnExpr* column = ColumnOf(side, block_);
  if (column == nullptr || column->table() == nullptr) return kGuess;
  const TableRef& table = *column->table();
  if (table.kind != TableKind::kBase) return kGuess;
  const double rows = TableRows(table);
  double most = std::min(rows, kGuess);
  for (const catalog::IndexDef& index : table.table->indexes) {
    if (!index.stored() || index.parts.empty() || index.parts[0].column != column->ordinal())
      continue;
    if (index.unique() && index.parts.size() == 1) return rows;
    const double rows_per_key = StatisticsCatalog(table)->RowsPerKey(*table.table, index, 1);
    if (rows_per_key > 0) most = std::max(most, rows / rows_per_key);
  }
  return most;
}

AccessChoice JoinPlanner::ChooseIndependentAccess(const AccessRequest& request,
                                                  const std::vector<Conjunct>& conjuncts) const {
  AccessChoice access;
  access.rows = access.cost = request.table_rows;
  if (request.table->kind != TableKind::kBase) return access;
  if (!optimized_) return AccessThrough(request, 0, false);
  access = ChooseAccess(request, false);
  ConsiderIndexMerge(request, conjuncts, block_, &access);
  ConsiderMatch(*request.table, conjuncts, &access);
  return access;
}

JoinPlanner::Step JoinPlanner::EstimateStep(const Nest& nest, const StepInput& input, double* cost,
                                            double* fanout) {
  TableRef* const table = input.table;
  const std::vector<Conjunct>& conjuncts = input.conjuncts;
  const TableMask available = input.available;
  const double rows = input.rows;
  Step step{.table = table, .outer = input.kind != JoinKind::kInner, .mask = table->mask()};
  const AccessRequest request = MakeAccessRequest(*table, input.sargs, available);
  const AccessChoice leaf = ChooseIndependentAccess(request, conjuncts);
  const bool first = available == 0;
  std::set<size_t> equalities;  // The conjuncts that become hash keys.
  step.access = leaf;
  if (first) {
    *cost = leaf.cost;
    *fanout = leaf.rows;
  } else {
    double matches = 1;  // The fraction of row pairs that satisfy the equalities.
    for (size_t i = 0; i < conjuncts.size(); ++i) {
      HashJoin::Key key;
      if (!MatchHashKey(conjuncts[i].expression, block_, available, table->mask(), &key)) continue;
      equalities.insert(i);
      matches /= std::max(DistinctValues(key.left), DistinctValues(key.right));
    }
    step.hash = true;
    *cost =
        leaf.cost + (equalities.empty() ? PairingCost(rows, leaf.rows) : leaf.rows + 0.5 * rows);
    *fanout = leaf.rows * matches;
    if (table->kind == TableKind::kBase) {
      AccessChoice dependent = ChooseAccess(request, true);
      const double index_cost = rows * (dependent.cost + 0.5);
      if (dependent.depends_on_tables && index_cost < *cost) {
        step.access = dependent;
        step.hash = false;
        *cost = index_cost;
        *fanout = dependent.rows;
        equalities.clear();
      }
    }
  }
  *fanout *= LocalSelectivity(input.sargs, conjuncts, *table, step.access, available, equalities);
  if (samples_) ReviseLargeStep(nest, input, &step, cost, fanout);
  if (step.outer) *fanout = std::max(*fanout, 1.0);
  return step;
}

/// Returns true if no condition connects `table` with the joined tables. Such tables come last.
bool JoinPlanner::IsCrossProduct(const Nest& nest, TableMask available, const TableRef& table) {
  const auto is_one_row = [](const Step& step) { return step.access.path.unique_point; };
  if (available == 0 || std::all_of(nest.steps.begin(), nest.steps.end(), is_one_row)) return false;
  return std::none_of(nest.conjuncts.begin(), nest.conjuncts.end(), [&](const Conjunct& conjunct) {
    return (conjunct.tables & table.mask()) != 0 && (conjunct.tables & available) != 0;
  });
}

/// Returns true if hints require another table of the nest to be read first. Hints are ignored if
/// the block has lateral tables, because they could conflict with the order that those require.
bool JoinPlanner::IsDeferredByHint(const Nest& nest, TableMask available,
                                   const TableRef& table) const {
  const TableMask awaited = table.after & ~available;
  if (awaited == 0) return false;
  const auto is_lateral = [](const TableRef& other) { return LateralTables(other) != 0; };
  const auto is_awaited = [&](const TableRef* other) { return (other->mask() & awaited) != 0; };
  return std::ranges::none_of(block_->tables, is_lateral) &&
         std::ranges::any_of(nest.tables, is_awaited);
}

double JoinPlanner::ChooseNext(Nest* nest, TableMask available, const TableRef* only,
                               double* rows) {
  Step best;
  bool best_pairs = false;
  double best_cost = 0, best_fanout = 1;
  bool found = false;
  size_t best_outer = SIZE_MAX;
  for (TableRef* table : nest->tables) {
    if ((available & table->mask()) != 0 || (only != nullptr && table != only)) continue;
    if ((LateralTables(*table) & ~available) != 0 || IsDeferredByHint(*nest, available, *table))
      continue;
    double cost = 0, fanout = 1;
    const StepInput input{table, nest->sargs, nest->conjuncts, available, *rows, JoinKind::kInner};
    Step step = EstimateStep(*nest, input, &cost, &fanout);
    const double weight = cost + *rows * fanout;
    const bool pairs = IsCrossProduct(*nest, available, *table);
    if (!found || (pairs == best_pairs ? weight < best_cost : best_pairs)) {
      best = std::move(step);
      best_pairs = pairs;
      best_cost = weight;
      best_fanout = fanout;
      found = true;
    }
    if (nest->straight) break;
  }
  for (size_t i = 0; i < nest->outer_joins.size(); i++) {
    Nest::OuterJoin& join = nest->outer_joins[i];
    if (join.is_placed || available == 0 || (nest->straight && found)) continue;
    TableMask needed = 0;
    for (const Conjunct& conjunct : join.on) needed |= conjunct.tables;
    for (const TableRef* table : join.inner->tables) needed |= LateralTables(*table);
    needed &= ~join.inner->mask;
    if ((needed & ~available) != 0) continue;
    double cost = 0, fanout = 1;
    Step step;
    if (join.inner->tables.size() == 1 && join.inner->outer_joins.empty()) {
      const StepInput input{
          join.inner->tables[0], join.sargs, join.on, available, *rows, join.kind};
      step = EstimateStep(*nest, input, &cost, &fanout);
    } else {
      step = EstimateInnerSide(join, *rows, &cost, &fanout);
    }
    if (join.kind != JoinKind::kLeft) fanout = kSemiJoinSelectivity;
    step.nest = join.inner.get();
    step.outer = true;
    step.mask = join.inner->mask;
    const double weight = cost + *rows * fanout;
    if (!found || weight < best_cost) {
      best = std::move(step);
      best_cost = weight;
      best_fanout = fanout;
      best_outer = i;
      found = true;
    }
  }
  if (!found) {
    // No table can come next, because a lateral table or ON condition refers to a later table.
    for (TableRef* table : nest->tables) {
      if ((available & table->mask()) == 0)
        throw MakeError(ErrorCode::kBadFieldError, table->alias, "from clause");
    }
    throw MakeError(ErrorCode::kBadFieldError, "on", "on clause");
  }
  if (best_outer != SIZE_MAX) nest->outer_joins[best_outer].is_placed = true;
  nest->outer_join_of_step.push_back(best_outer);
  *rows = best.joined_rows = std::max(1.0, *rows * best_fanout);
  nest->steps.push_back(std::move(best));
  return best_cost;
}

void JoinPlanner::CollectUnneededReferences(Nest* nest) {
  for (size_t s = 0; s < nest->steps.size(); s++) {
    const Step& step = nest->steps[s];
    if (step.table == nullptr) continue;
    auto& conjuncts =
        step.outer ? nest->outer_joins[nest->outer_join_of_step[s]].on : nest->conjuncts;
    for (size_t c : step.access.exact_conjuncts) {
      if (conjuncts[c].applied) continue;
      conjuncts[c].applied = true;
      WalkExpression(conjuncts[c].expression, [&](Expression* e) {
        auto* column = dynamic_cast<ColumnExpr*>(e);
        if (column != nullptr && column->table() == step.table) unneeded_references_.insert(column);
      });
    }
  }
  for (Nest::OuterJoin& join : nest->outer_joins) {
    if (join.inner->steps.empty()) continue;
    CollectUnneededReferences(join.inner.get());
  }
}

void JoinPlanner::AssignSlots(Nest* nest, uint32_t* next) {
  nest->slot_begin = *next;
  for (Step& step : nest->steps) {
    if (step.table == nullptr) {
      AssignSlots(step.nest, next);
      continue;
    }
    TableRef& table = *step.table;
    std::set<uint32_t> used;
    if (table.read_all) {
      for (uint32_t c = 0; c < table.table->columns.size(); c++) used.insert(c);
      if (table.table->implicit_row_id)
        used.insert(static_cast<uint32_t>(table.table->columns.size()));
    }
    if (!step.access.merged.empty()) {
      if (table.table->implicit_row_id)
        used.insert(static_cast<uint32_t>(table.table->columns.size()));
      for (const catalog::KeyPart& part : table.table->indexes[0].parts) used.insert(part.column);
    }
    if (const auto& ends = step.access.path.group_ends)
      used.insert(ends->columns.begin(), ends->columns.end());
    for (const ColumnExpr* reference : table.references) {
      if (reference->table() == &table && !unneeded_references_.contains(reference))
        used.insert(reference->ordinal());
    }
    table.used.assign(used.begin(), used.end());
    table.slot_begin = *next;
    *next += static_cast<uint32_t>(table.used.size());
    table.slot_end = *next;
    for (ColumnExpr* reference : table.references) {
      if (reference->table() == &table && !unneeded_references_.contains(reference)) {
        reference->set_slot(table.SlotOf(reference->ordinal()));
      }
    }
  }
  nest->slot_end = *next;
}

}  // namespace sixfold::plan
