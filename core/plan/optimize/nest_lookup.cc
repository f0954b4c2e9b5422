// The inner side of an outer join that has several tables: a LEFT JOIN (b JOIN c) ON b.k = a.k.
//
// It is joined once and hashed, or joined anew for each row of a, beginning with an index on b.k.
// ON is tested on what comes out in both cases; within the side it only narrows ranges.
#include <algorithm>

#include "core/plan/optimize/join_plan.h"

namespace sixfold::plan {
namespace {

/// Of starting the side's plan, in rows read.
constexpr double kNestStartCost = 2;
/// Part of the side's rows that one row is guessed to match where no index tells.
constexpr double kNestMatches = 0.1;

/// Only these can be read again and again at the cost of what is read.
bool AreBaseTables(const QueryBlock& block, TableMask tables) {
  return std::ranges::all_of(block.tables, [&](const TableRef& table) {
    return (table.mask() & tables) == 0 || table.kind == TableKind::kBase;
  });
}

/// Appends what ON offers to the side's tables. Gives the tables in front that it depends on.
TableMask AddSargsOfOn(std::span<const Conjunct> on, TableMask side, const QueryBlock* block,
                       std::vector<Sarg>* out) {
  std::vector<Sarg> sargs;
  for (const Conjunct& conjunct : on) ExtractSargs(conjunct, kNoConjunct, block, &sargs);
  TableMask in_front = 0;
  for (Sarg& sarg : sargs) {
    if ((sarg.table->mask() & side) == 0 || (sarg.depends & ~side) == 0) continue;
    in_front |= sarg.depends & ~side;
    sarg.exact = false;
    out->push_back(std::move(sarg));
  }
  return in_front;
}

}  // namespace

void JoinPlanner::OrderInnerSide(Nest::OuterJoin* join) {
  Nest* inner = join->inner.get();
  std::erase_if(join->on, [&](const Conjunct& conjunct) {
    const bool is_inside =
        conjunct.tables != 0 && (conjunct.tables & ~inner->mask) == 0 && !conjunct.is_volatile;
    if (is_inside) inner->conjuncts.push_back(conjunct);
    return is_inside;
  });
  const TableMask in_front = AddSargsOfOn(join->on, inner->mask, block_, &inner->sargs);
  Order(inner, 0);
  if (in_front == 0 || !AreBaseTables(*block_, inner->mask)) return;
  const TableRef* first = inner->steps[0].table;
  OrderFrom(inner, in_front, nullptr);
  if (inner->steps[0].access.depends_on_tables)
    join->lookup = Lookup{inner->steps, inner->outer_of_step, inner->rows, inner->cost};
  OrderFrom(inner, 0, first);
}

JoinPlanner::Step JoinPlanner::ConsiderInnerSide(const Nest::OuterJoin& join, double rows,
                                                 double* cost, double* fanout) {
  Step step;
  step.hash = true;
  *cost = join.inner->cost + rows;
  *fanout = std::max(1.0, join.inner->rows * kNestMatches);
  if (!join.lookup) return step;
  const double lookups_cost = rows * (kNestStartCost + join.lookup->cost);
  step.hash = *cost < lookups_cost;
  *cost = std::min(*cost, lookups_cost);
  *fanout = join.lookup->rows;
  return step;
}

void JoinPlanner::AdoptLookups(Nest* nest) {
  for (size_t s = 0; s < nest->steps.size(); s++) {
    const Step& step = nest->steps[s];
    if (step.table != nullptr) continue;
    if (!step.hash) {
      Lookup& lookup = *nest->outer_joins[nest->outer_of_step[s]].lookup;
      step.nest->steps = std::move(lookup.steps);
      step.nest->outer_of_step = std::move(lookup.outer_of_step);
    }
    AdoptLookups(step.nest);
  }
}

const PlanNode* JoinPlanner::BuildLookup(Nest* nest, const LeftRow* start, TableMask before) {
  nest->slot_begin = start->layout.left_begin;  // its rows have the left one's slots, too
  const PlanNode* root = start;
  for (size_t s = 0; s < nest->steps.size(); s++) {
    root = BuildStep(nest, s, root, before);
    before |= nest->steps[s].mask;
  }
  return root;
}

}  // namespace sixfold::plan
