// Binds operators. Each operator becomes a call of the function that has its SQL spelling as its
// name. Row comparisons are decomposed here, so functions receive only scalars.
#pragma once

#include <utility>
#include <vector>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class ExpressionBinder;
class LiteralBuilder;

/// An IS test that is a top-level conjunct of WHERE, where IS NULL has additional meanings.
struct WhereTest {
  const sql::IsTest* test = nullptr;  // Null if the current conjunct is not such a test.
  bool is_whole_clause = false;
};

class OperatorBinder {
 public:
  OperatorBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                 ExpressionBinder& expressions);

  /// Bind one kind of operator at the current position. Throw ER_OPERAND_COLUMNS (1241) if an
  /// operand has the wrong number of columns.
  Expression* BindUnary(const sql::Unary& unary);
  Expression* BindBinary(const sql::Binary& binary);
  Expression* BindLogical(const sql::Logical& logical);
  Expression* BindIsTest(const sql::IsTest& test);
  Expression* BindBetween(const sql::Between& between);
  Expression* BindInList(const sql::InList& in);
  Expression* BindLike(const sql::Like& like);
  Expression* BindCase(const sql::Case& node);
  /// Returns the comparison of two scalars or two rows. Throws ER_OPERAND_COLUMNS (1241) if their
  /// sizes differ.
  Expression* Compare(sql::BinaryOperator op, Expression* left, Expression* right);

  /// Describes the conjunct that is about to be bound, and returns the previous description.
  WhereTest ExchangeWhereTest(WhereTest test) { return std::exchange(where_test_, test); }

 private:
  /// Returns the equality that tests one WHEN value of CASE against its operand.
  Expression* CompareCase(Expression* operand, Expression* when);
  Expression* CompareRows(sql::BinaryOperator op, const std::vector<Expression*>& left,
                          const std::vector<Expression*>& right);

  BindState& state_;
  LiteralBuilder& literals_;
  CallBuilder& calls_;
  ExpressionBinder& expressions_;

  WhereTest where_test_;
};

}  // namespace sixfold::plan
