// Chooses the driving side of a semijoin. Either the values of the subquery are used to look up the
// table's rows, or the rows are found in another way and the subquery is evaluated for each.
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::plan {
namespace {

/// The cost of evaluating a subquery for one row with an index lookup.
constexpr double kRowTestCost = 2;

/// Returns the cost of evaluating the condition for one row instead of using the sarg. Returns
/// nullopt if the sarg has no subquery, or if the whole subquery is executed in either case.
std::optional<double> CostOfTesting(const Sarg& sarg) {
  const SubqueryExpr* subquery = sarg.intervals[0].in_subquery;
  if (subquery == nullptr) return std::nullopt;
  if (sarg.conjunct == kNoConjunct) return kRowTestCost;
  if (subquery->probe().root == nullptr) return std::nullopt;
  return subquery->probe().cost;
}

double WholeCost(const Sarg& sarg) {
  return sarg.intervals[0].in_subquery->query().root->estimated_cost;
}

}  // namespace

void JoinPlanner::WeighSubquerySargs(Nest* nest) {
  if (nest == root_.get()) {
    for (Expression* implied : block_->implied)
      ExtractSargs(MakeConjunct(implied, block_), kNoConjunct, block_, &nest->sargs);
  }
  std::vector<Sarg> optional;
  std::erase_if(nest->sargs, [&](const Sarg& sarg) {
    const bool is_optional = CostOfTesting(sarg).has_value();
    if (is_optional) optional.push_back(sarg);
    return is_optional;
  });
  for (Sarg& sarg : optional) {
    const TableRef& table = *sarg.table;
    const AccessRequest without{&table, nest->sargs,
                                0,      TableRows(context_, table),
                                {},     &context_.session().transaction().catalog()};
    if (ChooseAccess(without, false).rows * *CostOfTesting(sarg) < WholeCost(sarg)) continue;
    if (sarg.conjunct == kNoConjunct) sarg.cost = WholeCost(sarg);
    nest->sargs.push_back(std::move(sarg));
  }
}

}  // namespace sixfold::plan
