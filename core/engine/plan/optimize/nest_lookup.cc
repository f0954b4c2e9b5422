// Plans an outer join whose inner side has several tables: a LEFT JOIN (b JOIN c) ON b.k = a.k.
//
// The inner side is either joined once and hashed, or joined again for each row of a, starting with
// an index lookup on b.k. In both cases, the ON conditions that involve a are evaluated on the
// output of the inner side. Within that side, they only restrict index ranges.
#include <algorithm>

#include "core/engine/plan/optimize/join_plan.h"

namespace sixfold::plan {
namespace {

/// The cost of starting the plan of the inner side, in rows read.
constexpr double kNestStartCost = 2;
/// The estimated fraction of the inner side that matches one outer row if no index applies.
constexpr double kNestSelectivity = 0.1;

/// Returns true if all of `tables` are base tables. Only these can be read repeatedly at a cost
/// that is proportional to the rows read.
bool AreBaseTables(const QueryBlock& block, TableMask tables) {
  return std::ranges::all_of(block.tables, [&](const TableRef& table) {
    return (table.mask() & tables) == 0 || table.kind == TableKind::kBase;
  });
}

/// Appends the sargs that ON provides for the tables of `side`. Returns the preceding tables on
/// which they depend.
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
    join->lookup = LookupOrder{inner->steps, inner->outer_join_of_step, inner->rows, inner->cost};
  OrderFrom(inner, 0, first);
}

JoinPlanner::Candidate JoinPlanner::EstimateInnerSide(const Nest::OuterJoin& join, double rows) {
  const double hash_cost = join.inner->cost + rows;
  if (!join.lookup)
    return {.hash = true, .cost = hash_cost, .fanout = join.inner->rows * kNestSelectivity};
  const double lookups_cost = rows * (kNestStartCost + join.lookup->cost);
  return {.hash = hash_cost < lookups_cost,
          .cost = std::min(hash_cost, lookups_cost),
          .fanout = join.lookup->rows};
}

void JoinPlanner::AdoptLookups(Nest* nest) {
  for (size_t s = 0; s < nest->steps.size(); s++) {
    const Step& step = nest->steps[s];
    if (step.table != nullptr) continue;
    if (!step.hash) {
      LookupOrder& lookup = *nest->outer_joins[nest->outer_join_of_step[s]].lookup;
      step.nest->steps = std::move(lookup.steps);
      step.nest->outer_join_of_step = std::move(lookup.outer_join_of_step);
    }
    AdoptLookups(step.nest);
  }
}

const PlanNode* JoinPlanner::BuildLookup(Nest* nest, const LeftRow* start, TableMask before) {
  nest->slot_begin = start->layout.left_begin;  // Its rows also contain the slots of the left row.
  const PlanNode* root = start;
  for (size_t s = 0; s < nest->steps.size(); s++) {
    root = BuildStep(nest, s, root, before);
    before |= nest->steps[s].mask;
  }
  return root;
}

}  // namespace sixfold::plan
