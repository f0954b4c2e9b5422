#include "core/engine/plan/optimize/access/disjunctions.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/access/match_access.h"
#include "core/engine/plan/physical/plan_node.h"

namespace sixfold::plan {

namespace {

/// The limits on the branches of one AND and on the nesting. They bound the work of planning.
constexpr size_t kMaxMultipliedBranches = 32, kMaxSargsOfBranch = 64;
constexpr int kMaxDisjunctionDepth = 8;

class BranchExpander {
 public:
  using BranchList = std::vector<Disjunction::Branch>;

  BranchExpander(const TableRef& table, size_t conjunct) : table_(table), conjunct_(conjunct) {}

  /// Returns the branches of an OR, or none if one of them restricts nothing.
  BranchList ExpandAny(Expression* condition, int depth) const {
    if (!IsCallOf(condition, "or") || depth > kMaxDisjunctionDepth) return {};
    std::vector<Expression*> operands;
    Flatten(condition, "or", &operands);
    BranchList all;
    for (Expression* operand : operands) {
      for (Disjunction::Branch& branch : ExpandAll(operand, depth)) {
        if (branch.sargs.empty() && !AccessByMatch(table_, branch.conditions, 1)) return {};
        all.push_back(std::move(branch));
      }
    }
    return all;
  }

 private:
  BranchList ExpandAll(Expression* condition, int depth) const {
    std::vector<Expression*> operands;
    Flatten(condition, "and", &operands);
    BranchList product = {{.conditions = operands}};
    for (Expression* operand : operands) {
      BranchList nested = ExpandAny(operand, depth + 1);
      if (nested.empty() || nested.size() * product.size() > kMaxMultipliedBranches)
        nested = {{SargsOf(operand)}};
      if (product[0].sargs.size() < kMaxSargsOfBranch) Multiply(&product, nested);
    }
    return product;
  }

  static void Multiply(BranchList* product, const BranchList& factor) {
    const size_t count = product->size();
    for (size_t i = count; i < count * factor.size(); ++i)
      product->push_back((*product)[i % count]);
    for (size_t i = 0; i < product->size(); ++i) {
      CountWork();
      std::ranges::copy(factor[i / count].sargs, std::back_inserter((*product)[i].sargs));
    }
  }

  std::vector<Sarg> SargsOf(Expression* condition) const {
    std::vector<Sarg> sargs;
    ExtractSargs({condition}, conjunct_, table_.block, &sargs);
    std::erase_if(sargs, [&](const Sarg& sarg) {
      return sarg.table != &table_ || !IsIndexed(*table_.table, sarg.column);
    });
    for (Sarg& sarg : sargs) {
      sarg.exact = false;
      if (const SubqueryExpr* subquery = sarg.intervals[0].in_subquery)
        sarg.cost = subquery->query().root->estimated_cost;
    }
    return sargs;
  }

  const TableRef& table_;
  const size_t conjunct_;
};

}  // namespace

std::vector<Disjunction> FindDisjunctions(const TableRef& table,
                                          const std::vector<Conjunct>& conjuncts) {
  // Each disjunction is planned together with the sargs of all others.
  constexpr size_t kMaxDisjunctions = 8;
  std::vector<Disjunction> found;
  for (size_t i = 0; i < conjuncts.size() && found.size() < kMaxDisjunctions; ++i) {
    if (conjuncts[i].is_volatile || (conjuncts[i].tables & table.mask()) == 0) continue;
    auto branches = BranchExpander(table, i).ExpandAny(conjuncts[i].expression, 0);
    if (!branches.empty()) found.push_back({i, std::move(branches)});
  }
  return found;
}

}  // namespace sixfold::plan
