#include "core/engine/plan/optimize/index_merge.h"

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"

namespace sixfold::plan {

namespace {

constexpr size_t kMergedPathsMax = 16;

/// Returns the sargs of one branch of an OR.
std::vector<Sarg> SargsOf(Expression* branch, const QueryBlock* block) {
  std::vector<Sarg> sargs;
  ExtractSargs(MakeConjunct(branch, block), 0, block, &sargs);
  return sargs;
}

bool MergeBranches(const AccessRequest& request, FunctionCall& alternatives,
                   const QueryBlock* block, AccessChoice* merged) {
  merged->rows = merged->cost = 0;
  for (Expression* branch : alternatives.args()) {
    const std::vector<Sarg> sargs = SargsOf(branch, block);
    AccessRequest part = request;
    part.sargs = sargs;
    part.counted_rows = {};
    AccessChoice access = ChooseAccess(part, false);
    if (access.path.parts.empty() || merged->merged.size() == kMergedPathsMax) return false;
    merged->rows += access.rows;
    merged->cost += access.cost;
    access.path.covering = false;
    merged->merged.push_back(std::move(access.path));
  }
  return true;
}

}  // namespace

void ConsiderIndexMerge(const AccessRequest& request, const std::vector<Conjunct>& conjuncts,
                        const QueryBlock* block, AccessChoice* choice) {
  const TableRef& table = *request.table;
  if (choice->path.unique_point) return;
  for (const Conjunct& conjunct : conjuncts) {
    Expression* condition = Unwrap(conjunct.expression);
    if (conjunct.is_volatile || conjunct.tables != table.mask() || !IsCallOf(condition, "or"))
      continue;
    AccessChoice merged;
    if (!MergeBranches(request, *static_cast<FunctionCall*>(condition), block, &merged)) continue;
    merged.rows = std::min(merged.rows, request.table_rows);
    // If all branches use the index that is already chosen, a range scan of it is better.
    const auto is_chosen = [&](const AccessPath& path) { return path.index == choice->path.index; };
    if (!choice->path.parts.empty() && std::ranges::all_of(merged.merged, is_chosen)) continue;
    if (merged.cost < choice->cost) *choice = std::move(merged);
  }
}

}  // namespace sixfold::plan
