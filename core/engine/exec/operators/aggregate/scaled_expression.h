// Evaluates exact arithmetic, such as price * (1 - discount), for a whole batch of rows.
//
// Each value is held as a scaled integer: a 64-bit count of units of 10^-scale, where the scale is
// the same for all rows. One operator is applied to all rows before the next.
//
// Invariants:
// 1. An evaluation has no side effects, and raises no errors or warnings.
// 2. If it succeeds, each result equals that of Expression::Eval(), including its scale.
// 3. It fails if any value or intermediate result is not such an integer. The caller then uses
//    Expression::Eval() for the batch, which reports an overflow if there is one.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/expression.h"

namespace sixfold::exec {

/// The values of one expression for the rows of a batch.
struct ScaledColumn {
  std::vector<int64_t> units;    // 0 for NULL.
  std::vector<uint8_t> present;  // 0 for NULL, and otherwise 1.
  int scale = 0;
  bool is_valid = false;  // False if the last evaluation failed.
};

/// A set of expressions over the same rows. A subexpression that several of them contain is
/// evaluated once.
class ScaledExpressions {
 public:
  /// Adds `expression` and returns its position. Returns nullopt unless it consists of +, - and *
  /// over integer and DECIMAL columns, literals and parameters.
  std::optional<size_t> Add(const Expression& expression);
  /// Evaluates all expressions for the rows of `context.batch`.
  void Evaluate(EvalContext& context);
  /// Returns the result of the last Evaluate() for the expression at `position`.
  const ScaledColumn& result(size_t position) const { return nodes_[position].result; }

 private:
  enum class Operation : uint8_t { kColumn, kConstant, kAdd, kSubtract, kMultiply };
  struct Node {
    const Expression* expression = nullptr;
    Operation operation = Operation::kColumn;
    size_t left = 0, right = 0;  // The positions of the operands, which precede the node.
    ScaledColumn result;
  };

  /// Returns the node for `expression`, after adding its operands.
  std::optional<Node> MakeNode(const Expression& expression);
  /// Computes the result of `node`, whose vectors have the right size. Returns false on failure.
  bool Compute(Node* node, EvalContext& context) const;

  std::vector<Node> nodes_;
};

}  // namespace sixfold::exec
