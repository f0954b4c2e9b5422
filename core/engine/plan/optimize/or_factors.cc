#include "core/engine/plan/optimize/or_factors.h"

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/optimizer_context.h"

namespace sixfold::plan {

namespace {

using Branches = std::vector<std::vector<Expression*>>;

/// Returns true if the conditions are the same, or differ only in the order of the operands of =.
bool SameCondition(const Expression* a, const Expression* b) {
  if (SameExpression(a, b)) return true;
  if (!IsCallOf(a, "=") || !IsCallOf(b, "=")) return false;
  const auto x = static_cast<const FunctionCall*>(a)->args();
  const auto y = static_cast<const FunctionCall*>(b)->args();
  return SameExpression(x[0], y[1]) && SameExpression(x[1], y[0]);
}

bool IsIn(const Expression* condition, const std::vector<Expression*>& list) {
  for (const Expression* other : list) {
    if (SameCondition(condition, other)) return true;
  }
  return false;
}

class FactorFinder {
 public:
  FactorFinder(OptimizerContext& context, const QueryBlock* block)
      : context_(context), block_(block) {}

  void Add(Expression* condition, TableMask tables, std::vector<Conjunct>* out) {
    std::vector<Expression*> alternatives;
    Flatten(condition, "or", &alternatives);
    Branches branches;
    for (Expression* alternative : alternatives)
      Flatten(alternative, "and", &branches.emplace_back());
    std::vector<Expression*> common = TakeCommon(&branches);
    for (Expression* factor : common) {
      if (Expression* copy = Copy(factor)) out->push_back(MakeConjunct(copy, block_));
    }
    // An OR on one table is evaluated in its scan anyway.
    if ((tables & (tables - 1)) == 0) return;
    for (TableMask rest = tables; rest != 0; rest &= rest - 1)
      AddTableFactor(branches, rest & ~(rest - 1), out);
  }

 private:
  /// Removes the conditions that all branches have in common, and returns them.
  static std::vector<Expression*> TakeCommon(Branches* branches) {
    std::vector<Expression*> common;
    for (Expression* factor : (*branches)[0]) {
      bool everywhere = true;
      for (const auto& branch : *branches) everywhere = everywhere && IsIn(factor, branch);
      if (everywhere) common.push_back(factor);
    }
    for (auto& branch : *branches)
      std::erase_if(branch, [&](const Expression* e) { return IsIn(e, common); });
    return common;
  }

  /// Adds the OR of the conditions that each branch has on `table`, unless some branch has none.
  void AddTableFactor(const Branches& branches, TableMask table, std::vector<Conjunct>* out) {
    std::vector<Expression*> shares;
    for (const std::vector<Expression*>& branch : branches) {
      std::vector<Expression*> share;
      for (Expression* condition : branch) {
        if (TablesOf(condition, block_) != table) continue;
        if (Expression* copy = Copy(condition)) share.push_back(copy);
      }
      if (share.empty()) return;
      shares.push_back(context_.Conjunction(share));
    }
    out->push_back(MakeConjunct(context_.Call("or", std::move(shares)), block_));
  }

  /// Returns a copy of `e`, or null if it cannot be copied. Each use of a column needs its own
  /// node.
  Expression* Copy(Expression* e) {
    if (e->IsConstant()) return e;
    if (ColumnExpr* column = ColumnOf(e, block_))
      return context_.NewColumn(column->table(), column->ordinal());
    auto* call = dynamic_cast<FunctionCall*>(e);
    if (call == nullptr || !call->def().deterministic) return nullptr;
    if (call->def().name == "cast") return nullptr;  // Binding changed its target type.
    std::vector<Expression*> args;
    for (Expression* arg : call->args()) {
      args.push_back(Copy(arg));
      if (args.back() == nullptr) return nullptr;
    }
    return context_.CallDef(&call->def(), std::move(args), &call->type());
  }

  OptimizerContext& context_;
  const QueryBlock* block_;
};

}  // namespace

void AddOrFactors(OptimizerContext& context, const QueryBlock* block,
                  std::vector<Conjunct>* conjuncts) {
  FactorFinder finder(context, block);
  const size_t count = conjuncts->size();
  for (size_t i = 0; i < count; i++) {
    const Conjunct conjunct = (*conjuncts)[i];
    if (!conjunct.is_volatile && IsCallOf(Unwrap(conjunct.expression), "or"))
      finder.Add(conjunct.expression, conjunct.tables, conjuncts);
  }
}

}  // namespace sixfold::plan
