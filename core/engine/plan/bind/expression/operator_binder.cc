#include "core/engine/plan/bind/expression/operator_binder.h"

#include <algorithm>

#include "core/engine/plan/bind/call/call_builder.h"
#include "core/engine/plan/bind/call/literal_builder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/shared_operands.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

using sql::BinaryOperator;

namespace {

std::string_view OperatorName(BinaryOperator op) {
  switch (op) {
    case BinaryOperator::kEqual:
      return "=";
    case BinaryOperator::kNullSafeEqual:
      return "<=>";
    case BinaryOperator::kNotEqual:
      return "<>";
    case BinaryOperator::kLess:
      return "<";
    case BinaryOperator::kLessEqual:
      return "<=";
    case BinaryOperator::kGreater:
      return ">";
    case BinaryOperator::kGreaterEqual:
      return ">=";
    case BinaryOperator::kAdd:
      return "+";
    case BinaryOperator::kSubtract:
      return "-";
    case BinaryOperator::kMultiply:
      return "*";
    case BinaryOperator::kDivide:
      return "/";
    case BinaryOperator::kIntegerDivide:
      return "div";
    case BinaryOperator::kModulo:
      return "%";
    case BinaryOperator::kBitOr:
      return "|";
    case BinaryOperator::kBitAnd:
      return "&";
    case BinaryOperator::kBitXor:
      return "^";
    case BinaryOperator::kShiftLeft:
      return "<<";
    case BinaryOperator::kShiftRight:
      return ">>";
    case BinaryOperator::kXor:
      return "xor";
    case BinaryOperator::kSoundsLike:
      return "sounds like";
    case BinaryOperator::kMemberOf:
      return "member of";
  }
  return "=";
}

/// Returns true for a NOT NULL date column. As in MySQL, the column of a merged view does not
/// count.
bool IsNotNullDate(const Expression& expression, const Scope& scope) {
  const auto* column = dynamic_cast<const ColumnExpr*>(&expression);
  if (column == nullptr || column->table() == nullptr) return false;
  const auto is_its_table = [column](const FromTable& table) {
    return table.merged == nullptr && table.ref == column->table();
  };
  if (column->depth() == 0 && std::ranges::none_of(scope.tables, is_its_table)) return false;
  const types::DataType& type = column->table()->columns[column->ordinal()].type;
  return !type.nullable && (type.id == types::TypeId::kDate || type.id == types::TypeId::kDatetime);
}

bool IsAutoIncrement(const Expression& expression) {
  const auto* column = dynamic_cast<const ColumnExpr*>(&expression);
  return column != nullptr && column->table() != nullptr &&
         column->table()->kind == TableKind::kBase &&
         column->table()->table->columns[column->ordinal()].auto_increment;
}

bool IsComparison(BinaryOperator op) { return op <= BinaryOperator::kGreaterEqual; }

}  // namespace

OperatorBinder::OperatorBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
                               ExpressionBinder& expressions)
    : state_(state), literals_(literals), calls_(calls), expressions_(expressions) {}

Expression* OperatorBinder::BindUnary(const sql::Unary& unary) {
  switch (unary.op) {
    case sql::UnaryOperator::kNegate: {
      if (const auto* literal = sql::TryAs<sql::Literal>(unary.operand)) {
        if (Expression* folded = literals_.BindNegatedLiteral(*literal)) return folded;
      }
      return calls_.Call(
          "unary minus",
          {calls_.DateTextToNumber(calls_.HexToNumber(expressions_.BindScalar(*unary.operand)))});
    }
    case sql::UnaryOperator::kNot:
      return calls_.Call("not", {expressions_.BindScalar(*unary.operand)});
    case sql::UnaryOperator::kBitNot:
      return calls_.Call("~", {calls_.HexToNumber(expressions_.BindScalar(*unary.operand))});
  }
  throw MakeError(ErrorCode::kNotSupportedYet, "this operator");
}

Expression* OperatorBinder::BindBinary(const sql::Binary& binary) {
  Expression* left = expressions_.Bind(*binary.left);
  Expression* right = expressions_.Bind(*binary.right);
  if (IsComparison(binary.op)) return Compare(binary.op, left, right);
  if (binary.op == BinaryOperator::kSoundsLike) {
    return calls_.Call(
        "=", {calls_.Call("soundex", {Scalar(left)}), calls_.Call("soundex", {Scalar(right)})});
  }
  const bool bits = binary.op >= BinaryOperator::kBitOr && binary.op <= BinaryOperator::kShiftRight;
  auto is_bytes = [](const Expression* e) {
    const auto* literal = dynamic_cast<const LiteralExpr*>(e);
    return e->type().IsString() && e->type().collation == &types::kBinaryCollation &&
           (literal == nullptr || !literal->is_hex());
  };
  if (!bits || (!is_bytes(left) && !is_bytes(right))) {
    left = calls_.HexToNumber(left);
    right = calls_.HexToNumber(right);
  }
  return calls_.Call(OperatorName(binary.op), {calls_.DateTextToNumber(Scalar(left)),
                                               calls_.DateTextToNumber(Scalar(right))});
}

Expression* OperatorBinder::Compare(BinaryOperator op, Expression* left, Expression* right) {
  const std::vector<Expression*> left_items = expressions_.RowItems(left);
  const std::vector<Expression*> right_items = expressions_.RowItems(right);
  if (left_items.empty() && right_items.empty()) {
    if (left->type().IsNumeric() || left->type().id == types::TypeId::kBit)
      right = calls_.HexToNumber(right);
    if (right->type().IsNumeric() || right->type().id == types::TypeId::kBit)
      left = calls_.HexToNumber(left);
    return calls_.Call(OperatorName(op), {left, right});
  }
  if (left_items.size() != right_items.size()) {
    throw MakeError(ErrorCode::kOperandColumns, std::max<size_t>(1, left_items.size()));
  }
  return CompareRows(op, left_items, right_items);
}

Expression* OperatorBinder::CompareRows(BinaryOperator op, const std::vector<Expression*>& left,
                                        const std::vector<Expression*>& right) {
  if (op == BinaryOperator::kEqual || op == BinaryOperator::kNullSafeEqual ||
      op == BinaryOperator::kNotEqual) {
    std::vector<Expression*> parts;
    for (size_t i = 0; i < left.size(); i++) parts.push_back(Compare(op, left[i], right[i]));
    return calls_.Call(op == BinaryOperator::kNotEqual ? "or" : "and", std::move(parts));
  }
  // (a, b) < (c, d) is equivalent to a < c OR (a = c AND b < d).
  const bool less = op == BinaryOperator::kLess || op == BinaryOperator::kLessEqual;
  const BinaryOperator strict = less ? BinaryOperator::kLess : BinaryOperator::kGreater;
  auto* shared = state_.arena()->New<SharedOperands>(SharedOperands::Evaluation::kOnFirstRead);
  Expression* result = Compare(op, left.back(), right.back());
  for (size_t i = left.size() - 1; i-- > 0;) {
    state_.nesting.depth.AddParents(2);
    Expression* a = shared->Share(left[i], state_.arena());
    Expression* b = shared->Share(right[i], state_.arena());
    Expression* tail = calls_.Call("and", {Compare(BinaryOperator::kEqual, a, b), result});
    result = calls_.Call("or", {Compare(strict, a, b), tail});
  }
  return shared->Around(result);
}

Expression* OperatorBinder::BindLogical(const sql::Logical& logical) {
  std::vector<Expression*> operands;
  for (const sql::Expression* operand : logical.operands)
    operands.push_back(expressions_.BindScalar(*operand));
  return calls_.Call(logical.is_and ? "and" : "or", std::move(operands));
}

Expression* OperatorBinder::BindIsTest(const sql::IsTest& test) {
  std::string name = test.negated ? "is not " : "is ";
  switch (test.test) {
    case sql::TruthTest::kNull:
    case sql::TruthTest::kUnknown:
      name += "null";
      break;
    case sql::TruthTest::kTrue:
      name += "true";
      break;
    case sql::TruthTest::kFalse:
      name += "false";
      break;
  }
  Expression* operand = expressions_.BindScalar(*test.operand);
  const bool filters =
      test.test == sql::TruthTest::kNull && !test.negated && where_test_.test == &test;
  if (filters && where_test_.is_whole_clause && IsAutoIncrement(*operand) &&
      state_.session.UnsignedVariable("sql_auto_is_null") != 0) {
    state_.memory.volatile_plan = true;
    if (const uint64_t id = state_.session.AutoIsNullId(); id != 0) {
      types::DataType type;
      type.id = types::TypeId::kBigInt;
      type.is_unsigned = true;
      auto* literal = state_.arena()->New<LiteralExpr>(types::Value::Uint(id), type);
      literal->set_coercibility(5);
      return calls_.Call("=", {operand, literal});
    }
  }
  if (filters && IsNotNullDate(*operand, *state_.position.scope)) {
    // As a condition of WHERE, IS NULL on a NOT NULL date column also matches the zero date.
    const types::Value zero = operand->type().id == types::TypeId::kDate
                                  ? types::Value::Date(0)
                                  : types::Value::Datetime(0);
    auto* literal = state_.arena()->New<LiteralExpr>(zero, operand->type());
    literal->set_coercibility(5);
    return calls_.Call("or", {calls_.Call(name, {operand}),
                              calls_.Call("=", {expressions_.BindScalar(*test.operand), literal})});
  }
  return calls_.Call(name, {operand});
}

Expression* OperatorBinder::BindBetween(const sql::Between& between) {
  Expression* call = calls_.Call(
      "between", {expressions_.BindScalar(*between.operand), expressions_.BindScalar(*between.low),
                  expressions_.BindScalar(*between.high)});
  return between.negated ? calls_.Call("not", {call}) : call;
}

Expression* OperatorBinder::BindInList(const sql::InList& in) {
  Expression* operand = expressions_.Bind(*in.operand);
  std::vector<Expression*> left = expressions_.RowItems(operand);
  Expression* result = nullptr;
  if (left.empty()) {
    std::vector<Expression*> args{operand};
    for (const sql::Expression* item : in.items) args.push_back(expressions_.BindScalar(*item));
    result =
        args.size() == 2 ? calls_.Call("=", std::move(args)) : calls_.Call("in", std::move(args));
  } else {
    auto* shared = state_.arena()->New<SharedOperands>(SharedOperands::Evaluation::kBeforeBody);
    for (Expression*& item : left) item = shared->Share(item, state_.arena());
    std::vector<Expression*> alternatives;
    for (const sql::Expression* item : in.items) {
      const std::vector<Expression*> right = expressions_.RowItems(expressions_.Bind(*item));
      if (right.size() != left.size()) throw MakeError(ErrorCode::kOperandColumns, left.size());
      // Each alternative gets its own nodes, which the optimizer may rewrite, unless they are
      // shared.
      const bool reuses = alternatives.empty() || !shared->operands().empty();
      const std::vector<Expression*> fresh =
          reuses ? left : expressions_.RowItems(expressions_.Bind(*in.operand));
      alternatives.push_back(CompareRows(BinaryOperator::kEqual, fresh, right));
    }
    result =
        alternatives.size() == 1 ? alternatives[0] : calls_.Call("or", std::move(alternatives));
    result = shared->Around(result);
  }
  return in.negated ? calls_.Call("not", {result}) : result;
}

Expression* OperatorBinder::BindLike(const sql::Like& like) {
  std::vector<Expression*> args{expressions_.BindScalar(*like.operand),
                                expressions_.BindScalar(*like.pattern)};
  if (like.escape != nullptr) args.push_back(expressions_.BindScalar(*like.escape));
  Expression* call = calls_.Call("like", std::move(args));
  return like.negated ? calls_.Call("not", {call}) : call;
}

// CASE x WHEN y does not use JSON comparison. A JSON value is compared with a number as a number,
// and with anything else as a string.
Expression* OperatorBinder::CompareCase(Expression* operand, Expression* when) {
  const auto is_json = [](const Expression& e) { return e.type().id == types::TypeId::kJson; };
  const auto plain = [&](Expression* document, const Expression& other) -> Expression* {
    if (!is_json(*document)) return document;
    if (other.type().IsNumeric()) return calls_.Call("+", {document, literals_.IntLiteral(0)});
    const types::DataType text{.collation = types::FindCollation("utf8mb4_bin")};
    return calls_.CallDef(state_.functions.Find("convert using"), {document}, &text);
  };
  if (!is_json(*operand) && !is_json(*when)) {
    return Compare(BinaryOperator::kEqual, operand, when);
  }
  return Compare(BinaryOperator::kEqual, plain(operand, *when), plain(when, *operand));
}

Expression* OperatorBinder::BindCase(const sql::Case& node) {
  std::vector<Expression*> args;
  auto* shared = state_.arena()->New<SharedOperands>(SharedOperands::Evaluation::kBeforeBody);
  Expression* operand = nullptr;
  for (const sql::CaseBranch& branch : node.branches) {
    if (node.operand != nullptr && shared->operands().empty())
      operand = shared->Share(expressions_.Bind(*node.operand), state_.arena());
    Expression* when = expressions_.Bind(*branch.when);
    if (operand != nullptr) {
      const size_t date_literals = state_.memory.date_literals.size();
      when = CompareCase(operand, when);
      state_.memory.date_literals.resize(
          date_literals);  // CASE does not check its values in advance.
    }
    if (args.empty()) when = shared->Around(when);  // The first WHEN is always evaluated.
    args.push_back(Scalar(when));
    args.push_back(expressions_.BindScalar(*branch.then));
  }
  if (node.otherwise != nullptr) args.push_back(expressions_.BindScalar(*node.otherwise));
  return calls_.Call("case", std::move(args));
}

}  // namespace sixfold::plan
