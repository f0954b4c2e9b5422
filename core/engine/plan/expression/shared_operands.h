// Defines the expressions through which several comparisons use one evaluation of an operand.
//
// The binder expands CASE x WHEN and row comparisons into scalar comparisons, which repeat their
// operands. That is wrong for an operand such as RAND() or a stored function. Such operands belong
// to a SharedOperands node, and the comparisons read them through SharedOperandRef nodes.
#pragma once

#include <vector>

#include "core/engine/plan/expression/expression.h"

namespace sixfold::plan {

/// Returns the value of its body. Each evaluation discards the previous values of the operands. The
/// new values remain readable until the next evaluation, also from outside the body.
class SharedOperands final : public Expression {
 public:
  /// Specifies whether an operand is evaluated when it is first read, or before the body.
  enum class Evaluation : uint8_t { kOnFirstRead, kBeforeBody };

  explicit SharedOperands(Evaluation evaluation) : Expression({}), evaluation_(evaluation) {}

  /// Returns a reference to `operand` if it may have side effects or vary for the same row, and
  /// otherwise `operand` itself. The items of a row are shared individually.
  Expression* Share(Expression* operand, Arena* arena);
  /// Returns this node with `body` as its body, or just `body` if no operand is shared.
  Expression* Around(Expression* body);

  types::Value Eval(EvalContext& context) const override;
  types::Value EvalOperand(size_t index, EvalContext& context) const;
  void ForEachChild(const ChildVisitor& visit) override;

  const std::vector<Expression*>& operands() const { return operands_; }
  const Expression* body() const { return body_; }

 private:
  Evaluation evaluation_;
  std::vector<Expression*> operands_;
  Expression* body_ = nullptr;
};

/// Reads an operand of a SharedOperands node. It may appear in several places of a tree.
class SharedOperandRef final : public Expression {
 public:
  SharedOperandRef(const SharedOperands* owner, size_t index)
      : Expression(owner->operands()[index]->type()), owner_(owner), index_(index) {
    set_coercibility(operand()->coercibility());
  }
  types::Value Eval(EvalContext& context) const override {
    return owner_->EvalOperand(index_, context);
  }
  const Expression* operand() const { return owner_->operands()[index_]; }

 private:
  const SharedOperands* owner_;
  size_t index_;
};

}  // namespace sixfold::plan
