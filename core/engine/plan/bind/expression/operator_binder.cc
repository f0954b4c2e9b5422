// Binds operators. Each operator becomes a call of the function that has its SQL spelling as its
// name. Row comparisons are decomposed here, so functions receive only scalars.
#include <algorithm>

#include "core/engine/plan/bind/binder.h"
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

Expression* Binder::BindUnary(const sql::Unary& unary) {
  switch (unary.op) {
    case sql::UnaryOperator::kNegate: {
      if (const auto* literal = sql::TryAs<sql::Literal>(unary.operand)) {
        if (Expression* folded = BindNegatedLiteral(*literal)) return folded;
      }
      return Call("unary minus", {DateTextToNumber(HexToNumber(BindScalar(*unary.operand)))});
    }
    case sql::UnaryOperator::kNot:
      return Call("not", {BindScalar(*unary.operand)});
    case sql::UnaryOperator::kBitNot:
      return Call("~", {HexToNumber(BindScalar(*unary.operand))});
  }
  throw MakeError(ErrorCode::kNotSupportedYet, "this operator");
}

Expression* Binder::BindBinary(const sql::Binary& binary) {
  Expression* left = Bind(*binary.left);
  Expression* right = Bind(*binary.right);
  if (IsComparison(binary.op)) return Compare(binary.op, left, right);
  if (binary.op == BinaryOperator::kSoundsLike) {
    return Call("=", {Call("soundex", {Scalar(left)}), Call("soundex", {Scalar(right)})});
  }
  const bool bits = binary.op >= BinaryOperator::kBitOr && binary.op <= BinaryOperator::kShiftRight;
  auto is_bytes = [](const Expression* e) {
    const auto* literal = dynamic_cast<const LiteralExpr*>(e);
    return e->type().IsString() && e->type().collation == &types::kBinaryCollation &&
           (literal == nullptr || !literal->is_hex());
  };
  if (!bits || (!is_bytes(left) && !is_bytes(right))) {
    left = HexToNumber(left);
    right = HexToNumber(right);
  }
  return Call(OperatorName(binary.op),
              {DateTextToNumber(Scalar(left)), DateTextToNumber(Scalar(right))});
}

Expression* Binder::Compare(BinaryOperator op, Expression* left, Expression* right) {
  const std::vector<Expression*> left_items = RowItems(left);
  const std::vector<Expression*> right_items = RowItems(right);
  if (left_items.empty() && right_items.empty()) {
    if (left->type().IsNumeric() || left->type().id == types::TypeId::kBit)
      right = HexToNumber(right);
    if (right->type().IsNumeric() || right->type().id == types::TypeId::kBit)
      left = HexToNumber(left);
    return Call(OperatorName(op), {left, right});
  }
  if (left_items.size() != right_items.size()) {
    throw MakeError(ErrorCode::kOperandColumns, std::max<size_t>(1, left_items.size()));
  }
  return CompareRows(op, left_items, right_items);
}

Expression* Binder::CompareRows(BinaryOperator op, const std::vector<Expression*>& left,
                                const std::vector<Expression*>& right) {
  if (op == BinaryOperator::kEqual || op == BinaryOperator::kNullSafeEqual ||
      op == BinaryOperator::kNotEqual) {
    std::vector<Expression*> parts;
    for (size_t i = 0; i < left.size(); i++) parts.push_back(Compare(op, left[i], right[i]));
    return Call(op == BinaryOperator::kNotEqual ? "or" : "and", std::move(parts));
  }
  // (a, b) < (c, d) is equivalent to a < c OR (a = c AND b < d).
  const bool less = op == BinaryOperator::kLess || op == BinaryOperator::kLessEqual;
  const BinaryOperator strict = less ? BinaryOperator::kLess : BinaryOperator::kGreater;
  auto* shared = arena()->New<SharedOperands>(SharedOperands::Evaluation::kOnFirstRead);
  Expression* result = Compare(op, left.back(), right.back());
  for (size_t i = left.size() - 1; i-- > 0;) {
    depth_.AddParents(2);
    Expression* a = shared->Share(left[i], arena());
    Expression* b = shared->Share(right[i], arena());
    Expression* tail = Call("and", {Compare(BinaryOperator::kEqual, a, b), result});
    result = Call("or", {Compare(strict, a, b), tail});
  }
  return shared->Around(result);
}

Expression* Binder::BindLogical(const sql::Logical& logical) {
  std::vector<Expression*> operands;
  for (const sql::Expression* operand : logical.operands) operands.push_back(BindScalar(*operand));
  return Call(logical.is_and ? "and" : "or", std::move(operands));
}

Expression* Binder::BindIsTest(const sql::IsTest& test) {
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
  Expression* operand = BindScalar(*test.operand);
  const bool filters = test.test == sql::TruthTest::kNull && !test.negated && where_test_ == &test;
  if (filters && where_test_alone_ && IsAutoIncrement(*operand) &&
      session_.UnsignedVariable("sql_auto_is_null") != 0) {
    memory_.volatile_plan = true;
    if (const uint64_t id = session_.AutoIsNullId(); id != 0) {
      types::DataType type;
      type.id = types::TypeId::kBigInt;
      type.is_unsigned = true;
      auto* literal = arena()->New<LiteralExpr>(types::Value::Uint(id), type);
      literal->set_coercibility(5);
      return Call("=", {operand, literal});
    }
  }
  if (filters && IsNotNullDate(*operand, *scope_)) {
    // As a condition of WHERE, IS NULL on a NOT NULL date column also matches the zero date.
    const types::Value zero = operand->type().id == types::TypeId::kDate
                                  ? types::Value::Date(0)
                                  : types::Value::Datetime(0);
    auto* literal = arena()->New<LiteralExpr>(zero, operand->type());
    literal->set_coercibility(5);
    return Call("or", {Call(name, {operand}), Call("=", {BindScalar(*test.operand), literal})});
  }
  return Call(name, {operand});
}

Expression* Binder::BindBetween(const sql::Between& between) {
  Expression* call = Call("between", {BindScalar(*between.operand), BindScalar(*between.low),
                                      BindScalar(*between.high)});
  return between.negated ? Call("not", {call}) : call;
}

Expression* Binder::BindInList(const sql::InList& in) {
  Expression* operand = Bind(*in.operand);
  std::vector<Expression*> left = RowItems(operand);
  Expression* result = nullptr;
  if (left.empty()) {
    std::vector<Expression*> args{operand};
    for (const sql::Expression* item : in.items) args.push_back(BindScalar(*item));
    result = args.size() == 2 ? Call("=", std::move(args)) : Call("in", std::move(args));
  } else {
    auto* shared = arena()->New<SharedOperands>(SharedOperands::Evaluation::kBeforeBody);
    for (Expression*& item : left) item = shared->Share(item, arena());
    std::vector<Expression*> alternatives;
    for (const sql::Expression* item : in.items) {
      const std::vector<Expression*> right = RowItems(Bind(*item));
      if (right.size() != left.size()) throw MakeError(ErrorCode::kOperandColumns, left.size());
      // Each alternative gets its own nodes, which the optimizer may rewrite, unless they are
      // shared.
      const bool reuses = alternatives.empty() || !shared->operands().empty();
      const std::vector<Expression*> fresh = reuses ? left : RowItems(Bind(*in.operand));
      alternatives.push_back(CompareRows(BinaryOperator::kEqual, fresh, right));
    }
    result = alternatives.size() == 1 ? alternatives[0] : Call("or", std::move(alternatives));
    result = shared->Around(result);
  }
  return in.negated ? Call("not", {result}) : result;
}

Expression* Binder::BindLike(const sql::Like& like) {
  std::vector<Expression*> args{BindScalar(*like.operand), BindScalar(*like.pattern)};
  if (like.escape != nullptr) args.push_back(BindScalar(*like.escape));
  Expression* call = Call("like", std::move(args));
  return like.negated ? Call("not", {call}) : call;
}

// CASE x WHEN y does not use JSON comparison. A JSON value is compared with a number as a number,
// and with anything else as a string.
Expression* Binder::CompareCase(Expression* operand, Expression* when) {
  const auto is_json = [](const Expression& e) { return e.type().id == types::TypeId::kJson; };
  const auto plain = [&](Expression* document, const Expression& other) -> Expression* {
    if (!is_json(*document)) return document;
    if (other.type().IsNumeric()) return Call("+", {document, IntLiteral(0)});
    const types::DataType text{.collation = types::FindCollation("utf8mb4_bin")};
    return CallDef(functions_.Find("convert using"), {document}, &text);
  };
  if (!is_json(*operand) && !is_json(*when)) {
    return Compare(BinaryOperator::kEqual, operand, when);
  }
  return Compare(BinaryOperator::kEqual, plain(operand, *when), plain(when, *operand));
}

Expression* Binder::BindCase(const sql::Case& node) {
  std::vector<Expression*> args;
  auto* shared = arena()->New<SharedOperands>(SharedOperands::Evaluation::kBeforeBody);
  Expression* operand = nullptr;
  for (const sql::CaseBranch& branch : node.branches) {
    if (node.operand != nullptr && shared->operands().empty())
      operand = shared->Share(Bind(*node.operand), arena());
    Expression* when = Bind(*branch.when);
    if (operand != nullptr) {
      const size_t date_literals = memory_.date_literals.size();
      when = CompareCase(operand, when);
      memory_.date_literals.resize(date_literals);  // CASE does not check its values in advance.
    }
    if (args.empty()) when = shared->Around(when);  // The first WHEN is always evaluated.
    args.push_back(Scalar(when));
    args.push_back(BindScalar(*branch.then));
  }
  if (node.otherwise != nullptr) args.push_back(BindScalar(*node.otherwise));
  return Call("case", std::move(args));
}

}  // namespace sixfold::plan
