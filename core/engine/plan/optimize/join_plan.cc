#include "core/engine/plan/optimize/join_plan.h"

#include <algorithm>
#include <cmath>

#include "core/base/work_monitor.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/access/estimates.h"
#include "core/engine/plan/optimize/cost.h"
#include "core/engine/plan/optimize/join_variables.h"
#include "core/engine/plan/optimize/keyed_tables.h"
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
constexpr size_t kMaxStarts = 20;
/// Nothing could make a plan of this cost noticeably faster.
constexpr double kCheapPlanCost = 500;

/// Adds the columns that the reader of `path` needs for itself.
void AddColumnsOfPath(const catalog::TableDef& table, const AccessPath& path,
                      std::set<uint32_t>* columns) {
  if (path.groups) columns->insert(path.groups->columns.begin(), path.groups->columns.end());
  for (const AccessPath& branch : path.branches) AddColumnsOfPath(table, branch, columns);
  if (!path.branches.empty())
    std::ranges::copy(RowKeyColumns(table), std::inserter(*columns, columns->end()));
}

TableMask LateralTables(const TableRef& table) {
  TableMask mask = 0;
  for (Expression* key : table.lookup_keys) mask |= TablesOf(key, table.block);
  if (!table.lateral) return mask;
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

bool JoinPlanner::MayStopEarly() const {
  const bool is_limited =
      (block_->limit != nullptr && !block_->calc_found_rows) || block_->level > 0;
  return is_limited && (block_->order_by.empty() || ordered_) &&
         (!block_->grouped || groups_in_order_) && block_->windows.empty();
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
        const bool both_inner = std::ranges::contains(nest->tables, b->table());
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
  const double unlimited_cost = root_->cost;
  has_later_conditions_ = !std::ranges::all_of(*rest, &Expression::IsConstant);
  if (optimized_) {
    if (!has_later_conditions_) UseMinMaxOrLooseScan(root_.get());
    UseIndexOrder(root_.get());
    ReplanIfLarge(root_.get());
  }
  AdoptLookups(root_.get());
  if (context_.is_explained()) samples_.emplace(context_);
  Finish(root_.get(), 0, unlimited_cost > kCheapPlanCost || root_->steps[0].ends_at_limit);
  CollectUnneededReferences(root_.get());
  uint32_t next = 0;
  AssignSlots(root_.get(), &next);
  block_->joined_width = next;
  const PlanNode* root = Build(root_.get());
  for (Conjunct& conjunct : root_->conjuncts) {
    if (!conjunct.applied) rest->push_back(conjunct.expression);
  }
  return root;
}

void JoinPlanner::Finish(Nest* nest, TableMask available, bool weighs_all) {
  for (size_t s = 0; s < nest->steps.size(); available |= nest->steps[s++].mask) {
    Step& step = nest->steps[s];
    if (step.table == nullptr) {
      Finish(step.nest, step.hash ? 0 : available, weighs_all);
      continue;
    }
    const std::vector<Conjunct>& conjuncts = nest->ConjunctsOf(s);
    PathsOf(*step.table).RecordAssumptions(step.access, weighs_all);
    if (context_.is_explained())
      step.selectivity = LocalSelectivity(conjuncts, *step.table, step.access, available, {});
    if (step.table->kind == TableKind::kDerived && step.access.depends_on_tables)
      LookUpDerivedBy(context_, step.table, FindJoinKeys(*step.table, conjuncts, available));
  }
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
    if (nest->tables.size() > kMaxStarts / 2 && least < kCheapPlanCost) break;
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

double JoinPlanner::LocalSelectivity(const std::vector<Conjunct>& conjuncts, const TableRef& table,
                                     const AccessChoice& access, TableMask available,
                                     std::set<size_t> used) const {
  const TablePaths& paths = PathsOf(table);
  used.insert(access.used_conjuncts.begin(), access.used_conjuncts.end());
  // Further equalities with the same key part usually follow from the first.
  for (const KeyPartAccess& part : access.path.parts) {
    for (const Sarg& sarg : paths.Request(available).sargs) {
      if (sarg.column == part.column && sarg.single_equality) used.insert(sarg.conjunct);
    }
  }
  const double counted = paths.TakeCountedSelectivity(&used);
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
  const double factor =
      EstimateId{table, EstimateId::kSelectivity}.FactorIn(context_.corrections());
  return std::min(1.0, std::max(selectivity, 0.0005) * counted * factor);
}

/// Estimates the number of distinct values of a column from the table size and the indexes that
/// begin with the column. Returns a default for other expressions.
double JoinPlanner::DistinctValues(Expression* side) const {
  constexpr double kGuess = 10;
  const ColumnExpr* column = ColumnOf(side, block_);
  if (column == nullptr || column->table() == nullptr) return kGuess;
  const TableRef& table = *column->table();
  const double rows = TableRows(context_, table);
  if (table.kind == TableKind::kDerived) return std::max(kGuess, rows);
  if (table.kind != TableKind::kBase) return kGuess;
  double most = std::min(rows, kGuess);
  for (const catalog::IndexDef& index : table.table->indexes) {
    if (!index.stored() || index.parts.empty() || index.parts[0].column != column->ordinal())
      continue;
    if (index.unique() && index.parts.size() == 1) return rows;
    if (const auto keys =
            context_.session().transaction().catalog().DistributionOf(*table.table, index, 1))
      most = std::max(most, keys->distinct);
  }
  return most;
}

const TablePaths& JoinPlanner::PathsOf(const TableRef& table, std::span<const Sarg> sargs,
                                       const std::vector<Conjunct>& conjuncts) {
  return paths_.try_emplace(&table, context_, table, sargs, conjuncts).first->second;
}

void JoinPlanner::AllowForMissingKeys(double table_rows, AccessChoice* lookup) const {
  constexpr double kFewRows = 100;
  if (lookup->rows <= kFewRows || lookup->path.parts.empty() || !lookup->path.parts[0].single_value)
    return;
  Expression* const key = lookup->path.parts[0].predicates[0][0].lower;
  if (ColumnOf(key, block_) != nullptr)
    lookup->SetRows(std::clamp(table_rows / DistinctValues(key), kFewRows, lookup->rows));
}

const JoinPlanner::JoinOptions& JoinPlanner::OptionsOf(const StepInput& input) {
  const TableRef& table = *input.table;
  const std::vector<Conjunct>& conjuncts = input.conjuncts;
  const TablePaths& paths = PathsOf(table, input.sargs, conjuncts);
  const TableMask available = input.available & paths.neighbors();
  JoinOptions& options = options_[{&table, available}];
  if (options.paths != nullptr) return options;
  options.paths = &paths;
  const AccessChoice& scan = paths.scan();
  options.scan_rows = options.hash_fanout =
      scan.rows * LocalSelectivity(conjuncts, table, scan, 0, {});
  if (available == 0) return options;

  std::set<size_t> equalities;  // The conjuncts that become hash keys.
  std::set<uint64_t> columns;   // Further equalities with a column usually follow from the first.
  double matches = 1;           // The fraction of row pairs that satisfy the equalities.
  for (size_t i = 0; i < conjuncts.size(); ++i) {
    HashJoin::Key key;
    if ((conjuncts[i].tables & table.mask()) == 0 ||
        !MatchHashKey(conjuncts[i].expression, block_, available, table.mask(), &key))
      continue;
    equalities.insert(i);
    if (columns.insert(HashExpression(key.right)).second)
      matches /= std::max(DistinctValues(key.left), DistinctValues(key.right));
  }
  options.has_hash_key = !equalities.empty();
  options.hash_fanout =
      scan.rows * matches * LocalSelectivity(conjuncts, table, scan, available, equalities);
  if (!optimized_) return options;

  const bool is_base = table.kind == TableKind::kBase;
  options.lookup =
      is_base ? paths.Lookup(available)
              : EstimateDerivedLookup(context_, table, FindJoinKeys(table, conjuncts, available));
  if (!options.lookup) return options;
  AccessChoice& lookup = *options.lookup;
  if (!is_base) lookup.used_conjuncts.assign(equalities.begin(), equalities.end());
  if (is_base && context_.corrections() == nullptr)
    AllowForMissingKeys(paths.table_rows(), &lookup);
  options.lookup_fanout = lookup.rows * LocalSelectivity(conjuncts, table, lookup, available, {});
  // A semijoin or antijoin stops at the first match, which may come later than on average.
  constexpr double kMatchesRead = 4;
  if (input.kind == JoinKind::kSemi || input.kind == JoinKind::kAnti)
    lookup.cost *= std::min(1.0, kMatchesRead / options.lookup_fanout);
  return options;
}

JoinPlanner::Candidate JoinPlanner::EstimateStep(const Nest& nest, const StepInput& input) {
  CountWork();
  const JoinOptions& options = OptionsOf(input);
  if (samples_) return EstimateLargeStep(nest, input, options);
  const AccessChoice& scan = options.paths->scan();
  if (input.available == 0)
    return {.access = &scan, .cost = scan.cost, .fanout = options.scan_rows};
  const double hash_cost = scan.cost + (options.has_hash_key ? scan.rows + 0.5 * input.rows
                                                             : PairingCost(input.rows, scan.rows));
  if (options.lookup) {
    const double cost = input.rows * (options.lookup->cost + 0.5);
    if (cost < hash_cost)
      return {.access = &*options.lookup,
              .has_lookup = true,
              .cost = cost,
              .fanout = options.lookup_fanout};
  }
  return {.access = &scan,
          .hash = true,
          .has_lookup = options.lookup.has_value(),
          .cost = hash_cost,
          .fanout = options.hash_fanout};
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
  Candidate best;
  TableRef* best_table = nullptr;
  bool best_pairs = false;
  double best_cost = 0;
  bool found = false;
  size_t best_outer = SIZE_MAX;
  for (TableRef* table : nest->tables) {
    if ((available & table->mask()) != 0 || (only != nullptr && table != only)) continue;
    if ((LateralTables(*table) & ~available) != 0 || IsDeferredByHint(*nest, available, *table))
      continue;
    const StepInput input{table, nest->sargs, nest->conjuncts, available, *rows, JoinKind::kInner};
    const Candidate step = EstimateStep(*nest, input);
    const double weight = step.cost + *rows * step.fanout;
    const bool pairs = IsCrossProduct(*nest, available, *table);
    if (!found || (pairs == best_pairs ? weight < best_cost : best_pairs)) {
      best = step;
      best_table = table;
      best_pairs = pairs;
      best_cost = weight;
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
    const bool is_single = join.inner->tables.size() == 1 && join.inner->outer_joins.empty();
    TableRef* const table = is_single ? join.inner->tables[0] : nullptr;
    Candidate step =
        is_single ? EstimateStep(*nest, {table, join.sargs, join.on, available, *rows, join.kind})
                  : EstimateInnerSide(join, *rows);
    step.fanout = join.kind == JoinKind::kLeft ? std::max(step.fanout, 1.0) : kSemiJoinSelectivity;
    const double weight = step.cost + *rows * step.fanout;
    if (!found || weight < best_cost) {
      best = step;
      best_table = table;
      best_cost = weight;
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
  *rows = std::max(1.0, *rows * best.fanout);
  Nest* const inner = best_outer == SIZE_MAX ? nullptr : nest->outer_joins[best_outer].inner.get();
  nest->steps.push_back({.table = best_table,
                         .access = best.access != nullptr ? *best.access : AccessChoice(),
                         .nest = inner,
                         .outer = inner != nullptr,
                         .hash = best.hash,
                         .joined_rows = *rows,
                         .mask = inner != nullptr ? inner->mask : best_table->mask(),
                         .in_key_order = best.in_key_order,
                         .has_lookup = best.has_lookup});
  return best_cost;
}

void JoinPlanner::CollectUnneededReferences(Nest* nest) {
  for (size_t s = 0; s < nest->steps.size(); s++) {
    const Step& step = nest->steps[s];
    if (step.table == nullptr) continue;
    auto& conjuncts = nest->ConjunctsOf(s);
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
    if (table.kind == TableKind::kBase) AddColumnsOfPath(*table.table, step.access.path, &used);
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
