// Defines the basic kinds of bound expressions: literals, parameters, columns and variables.
// Function calls are in function.h, and subqueries are in subquery.h.
#pragma once

#include <string>

#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/expression/expression.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::plan {

struct TableRef;

class LiteralExpr final : public Expression {
 public:
  LiteralExpr(types::Value value, types::DataType type)
      : Expression(std::move(type)), value_(value) {}
  types::Value Eval(EvalContext&) const override { return value_; }
  bool IsConstant() const override { return true; }
  const types::Value& value() const { return value_; }
  /// Returns true for x'...' and b'...', which are bytes but act as a number in a numeric context.
  bool is_hex() const { return is_hex_; }
  void set_hex(bool is_hex) { is_hex_ = is_hex; }

 private:
  types::Value value_;
  bool is_hex_ = false;
};

/// A `?` parameter, or a value that is passed to the plan like one.
class ParameterExpr final : public Expression {
 public:
  ParameterExpr(uint32_t ordinal, types::DataType type)
      : Expression(std::move(type)), ordinal_(ordinal) {}
  types::Value Eval(EvalContext& context) const override;
  bool IsConstant() const override { return true; }
  uint32_t ordinal() const { return ordinal_; }
  /// Returns a sample value for selectivity estimates, or null if none is known.
  const LiteralExpr* example() const { return example_; }
  void set_example(const LiteralExpr* example) { example_ = example; }

 private:
  uint32_t ordinal_;
  const LiteralExpr* example_ = nullptr;
};

/// A column of a table in this query block (depth 0) or in the block `depth` levels further out. It
/// reads a slot, which is a position in the current row. The slot is assigned when the block that
/// owns the table is planned. If the column is evaluated after grouping, it is instead redirected
/// to a slot of the grouped row (see core/engine/plan/query/block.h).
class ColumnExpr final : public Expression {
 public:
  ColumnExpr(TableRef* table, uint32_t ordinal, uint32_t depth, types::DataType type)
      : Expression(std::move(type)), table_(table), ordinal_(ordinal), depth_(depth) {}

  types::Value Eval(EvalContext& context) const override {
    const EvalContext* at = &context;
    for (uint32_t d = depth_; d > 0; d--) at = at->outer;
    return at->batch->at(slot_, at->row);
  }

  TableRef* table() const { return table_; }
  uint32_t ordinal() const { return ordinal_; }
  uint32_t depth() const { return depth_; }
  uint32_t slot() const { return slot_; }
  void set_slot(uint32_t slot) { slot_ = slot; }
  /// Makes this node read `slot` of a later row layout of its block, such as the grouped layout.
  /// After this call, table() returns null.
  void Redirect(uint32_t slot) {
    table_ = nullptr;
    slot_ = slot;
  }
  void set_depth(uint32_t depth) { depth_ = depth; }

 private:
  TableRef* table_;
  uint32_t ordinal_;
  uint32_t depth_;
  uint32_t slot_ = UINT32_MAX;
};

/// A value that is read from a given slot (position) of the current row, such as the result of an
/// aggregate or window function, or a column of a set operation. `depth` is as for ColumnExpr.
class SlotExpr final : public Expression {
 public:
  SlotExpr(uint32_t slot, uint32_t depth, types::DataType type)
      : Expression(std::move(type)), slot_(slot), depth_(depth) {}
  types::Value Eval(EvalContext& context) const override {
    const EvalContext* at = &context;
    for (uint32_t d = depth_; d > 0; d--) at = at->outer;
    return at->batch->at(slot_, at->row);
  }
  uint32_t slot() const { return slot_; }
  void set_slot(uint32_t slot) { slot_ = slot; }
  uint32_t depth() const { return depth_; }
  /// Returns true if the slot holds the result of an aggregate or window function.
  bool is_function_result() const { return is_function_result_; }
  void set_function_result() { is_function_result_ = true; }

 private:
  uint32_t slot_;
  uint32_t depth_;
  bool is_function_result_ = false;
};

/// A constant subexpression, which is evaluated at most once per execution. If `warns_each_row` is
/// true and the evaluation raises a warning, it is repeated for each row instead, as MySQL does in
/// a select list.
class ConstantExpr final : public Expression {
 public:
  ConstantExpr(Expression* inner, uint32_t id, bool warns_each_row)
      : Expression(inner->type()), inner_(inner), id_(id), warns_each_row_(warns_each_row) {
    set_coercibility(inner->coercibility());
  }
  types::Value Eval(EvalContext& context) const override;
  bool IsConstant() const override { return true; }
  void ForEachChild(const ChildVisitor& visit) override { visit(inner_); }
  Expression* inner() const { return inner_; }
  /// Returns the position of the cached value in Execution::constant().
  uint32_t id() const { return id_; }

 private:
  Expression* inner_;
  uint32_t id_;
  bool warns_each_row_;
};

class UserVariableExpr final : public Expression {
 public:
  UserVariableExpr(std::string name, types::DataType type)
      : Expression(std::move(type)), name_(std::move(name)) {}
  types::Value Eval(EvalContext& context) const override;
  const std::string& name() const { return name_; }

 private:
  std::string name_;
};

/// An assignment to a user variable: @name := value.
class AssignVariableExpr final : public Expression {
 public:
  AssignVariableExpr(std::string name, Expression* value, types::DataType type)
      : Expression(std::move(type)), name_(std::move(name)), value_(value) {}
  types::Value Eval(EvalContext& context) const override;
  const std::string& name() const { return name_; }
  void ForEachChild(const ChildVisitor& visit) override { visit(value_); }

 private:
  std::string name_;
  Expression* value_;
};

class SystemVariableExpr final : public Expression {
 public:
  SystemVariableExpr(std::string name, uint8_t scope, types::DataType type)
      : Expression(std::move(type)), name_(std::move(name)), scope_(scope) {}
  types::Value Eval(EvalContext& context) const override;
  bool IsConstant() const override { return true; }

 private:
  std::string name_;
  uint8_t scope_;
};

/// A row constructor such as ROW(a, b). It can only be an operand of a comparison, which the binder
/// decomposes into scalar comparisons.
class RowExpr final : public Expression {
 public:
  explicit RowExpr(std::vector<Expression*> items) : Expression({}), items_(std::move(items)) {}
  types::Value Eval(EvalContext&) const override { return types::Value::Null(); }
  bool IsConstant() const override;
  void ForEachChild(const ChildVisitor& visit) override {
    for (Expression*& item : items_) visit(item);
  }
  const std::vector<Expression*>& items() const { return items_; }

 private:
  std::vector<Expression*> items_;
};

/// Returns true if both expressions compute the same value from the same row. This is used to match
/// group keys and indexed expressions.
bool SameExpression(const Expression* a, const Expression* b);

/// Calls `visit` for `root` and all of its descendants. Within a subquery, it visits only the
/// columns that refer to outer rows.
void WalkExpression(Expression* root, const std::function<void(Expression*)>& visit);

/// Returns true if `expression` is a call of the built-in function or operator `name`.
bool IsCallOf(const Expression* expression, std::string_view name);

/// Returns a number that is the same for two expressions if SameExpression() is true for them.
uint64_t HashExpression(const Expression* expression);

/// Returns true if `expression` calls a function such as DATABASE(), whose result can differ
/// between executions but is the same for all rows of one execution.
bool ReadsSessionState(const Expression& expression);

}  // namespace sixfold::plan
