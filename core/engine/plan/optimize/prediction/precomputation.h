// Defines Precomputation, which finds the calls of machine learning functions in expressions and
// turns them into the steps of a Predict node (core/engine/plan/physical/predict.h).
#pragma once

#include <span>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/plan/physical/predict.h"

namespace sixfold::plan {

class FunctionCall;
class SharedOperands;

class Precomputation {
 public:
  /// Adds steps and slots to `node`. `calls` lists the calls that already have slots in the node's
  /// rows, and receives the new ones. Equal calls share a slot, so each is made once for a row.
  Precomputation(Arena* arena, Predict* node, std::vector<PrecomputedExpr*>* calls)
      : arena_(arena), node_(*node), calls_(*calls) {}

  /// Replaces the calls in `expression`, and the operands that guard them, with PrecomputedExpr
  /// nodes. The calls in subqueries and in the alternatives of ELT() are not replaced.
  void AddCalls(Expression*& expression);

  /// Restores the expressions that AddCalls() has replaced in `expression`.
  static void Undo(Expression*& expression);

 private:
  using Operands = std::span<Expression** const>;

  void AddModelCall(Expression*& call);
  void AddSharedOperands(SharedOperands& shared);
  void AddFunctionOperands(const FunctionCall& call, Operands operands);
  /// Adds operands of which each is evaluated only if all earlier ones pass `test`.
  void AddAlternatives(Operands operands, PredictGuard::Test test);
  /// Adds the operands of IF or CASE: pairs of a condition and a result, and an optional default.
  void AddBranches(Operands operands);
  /// Adds the calls in `operand`, and then a step that computes the whole operand.
  void AddOperand(Expression*& operand);
  PrecomputedExpr* AllocateSlots(Expression* inner);

  Arena* arena_;
  Predict& node_;
  std::vector<PrecomputedExpr*>& calls_;
  std::vector<PredictGuard> guards_;  // The tests that lead to the current expression.
};

}  // namespace sixfold::plan
