// Prints conditions in the normalized form that MySQL stores. A value that is not boolean is
// compared with 0, NOT is pushed down to the comparisons, and nested ANDs or ORs are flattened.
#include <algorithm>
#include <string_view>
#include <utility>

#include "core/engine/sql/print/statement_printer.h"

namespace sixfold::sql {
namespace {

/// The functions that MySQL treats as boolean, sorted for binary search.
constexpr std::string_view kTruthFunctions[] = {
    "gtid_subset",       "is_ipv4",       "is_ipv4_compat", "is_ipv4_mapped",     "is_ipv6",
    "is_uuid",           "isnull",        "json_contains",  "json_contains_path", "json_overlaps",
    "json_schema_valid", "json_valid",    "mbrcontains",    "mbrcoveredby",       "mbrcovers",
    "mbrdisjoint",       "mbrequals",     "mbrintersects",  "mbroverlaps",        "mbrtouches",
    "mbrwithin",         "regexp_like",   "st_contains",    "st_crosses",         "st_disjoint",
    "st_equals",         "st_intersects", "st_isclosed",    "st_isempty",         "st_issimple",
    "st_isvalid",        "st_overlaps",   "st_touches",     "st_within",          "strcmp",
};

const Literal* AsLiteral(const Expression& expression) {
  if (const auto* parameter = TryAs<Parameter>(&expression)) return parameter->literal;
  return TryAs<Literal>(&expression);
}

bool IsTruthLiteral(const Expression& expression) {
  const Literal* literal = AsLiteral(expression);
  return literal != nullptr &&
         (literal->type == LiteralType::kTrue || literal->type == LiteralType::kFalse);
}

bool IsTruthTest(const IsTest& test) {
  return test.test == TruthTest::kTrue || test.test == TruthTest::kFalse;
}

bool IsComparison(BinaryOperator op) { return op <= BinaryOperator::kGreaterEqual; }

bool IsTruthValue(const Expression& expression) {
  switch (expression.kind) {
    case Expression::Kind::kBinary: {
      const BinaryOperator op = As<Binary>(expression).op;
      return IsComparison(op) || op >= BinaryOperator::kXor;
    }
    case Expression::Kind::kLogical:
    case Expression::Kind::kIsTest:
    case Expression::Kind::kBetween:
    case Expression::Kind::kInList:
    case Expression::Kind::kInSubquery:
    case Expression::Kind::kLike:
    case Expression::Kind::kExists:
    case Expression::Kind::kQuantified:
      return true;
    case Expression::Kind::kUnary:
      return As<Unary>(expression).op == UnaryOperator::kNot;
    case Expression::Kind::kFunctionCall: {
      const auto& call = As<FunctionCall>(expression);
      return call.schema.empty() &&
             std::binary_search(std::begin(kTruthFunctions), std::end(kTruthFunctions), call.name);
    }
    default:
      return IsTruthLiteral(expression);
  }
}

/// Returns the negation of the comparison `op`, or `op` itself if it has none, as for <=>.
BinaryOperator NegateComparison(BinaryOperator op) {
  switch (op) {
    case BinaryOperator::kEqual:
      return BinaryOperator::kNotEqual;
    case BinaryOperator::kNotEqual:
      return BinaryOperator::kEqual;
    case BinaryOperator::kLess:
      return BinaryOperator::kGreaterEqual;
    case BinaryOperator::kLessEqual:
      return BinaryOperator::kGreater;
    case BinaryOperator::kGreater:
      return BinaryOperator::kLessEqual;
    case BinaryOperator::kGreaterEqual:
      return BinaryOperator::kLess;
    default:
      return op;
  }
}

template <typename Node>
Node Negated(const Node& node) {
  Node other = node;
  other.negated = !node.negated;
  return other;
}

}  // namespace

bool Printer::PrintUnparenthesized(const Expression& expression) {
  switch (expression.kind) {
    case Expression::Kind::kBinary: {
      const auto& binary = As<Binary>(expression);
      if (binary.op != BinaryOperator::kMemberOf) return false;
      PrintBinaryOperands(binary, " member of (");
      Text(")");
      return true;
    }
    case Expression::Kind::kExists: {
      const QueryExpression& query = *As<Exists>(expression).query;
      const QueryBody* outside = std::exchange(exists_body_, query.body);
      Text("exists");
      PrintSubquery(query);
      exists_body_ = outside;
      return true;
    }
    case Expression::Kind::kInSubquery: {
      const auto& in = As<InSubquery>(expression);
      Print(*in.operand);
      Text(in.negated ? " not in " : " in ");
      PrintSubquery(*in.query);
      return true;
    }
    case Expression::Kind::kQuantified: {
      const auto& quantified = As<Quantified>(expression);
      Print(*quantified.left);
      Text(OperatorText(quantified.op));
      Text(quantified.all ? "all " : "any ");
      PrintSubquery(*quantified.query);
      return true;
    }
    case Expression::Kind::kIsTest: {
      const auto& test = As<IsTest>(expression);
      const bool tests_subquery = test.operand->kind == Expression::Kind::kExists ||
                                  test.operand->kind == Expression::Kind::kInSubquery ||
                                  test.operand->kind == Expression::Kind::kQuantified;
      if (!tests_subquery || !IsTruthTest(test)) return false;
      PrintUnparenthesized(*test.operand);
      PrintTest(test);
      return true;
    }
    default:
      return false;
  }
}

void Printer::PrintCondition(const Expression& condition, bool is_filter) {
  GuardStack();
  if (const auto* unary = TryAs<Unary>(&condition); unary != nullptr && IsTruthValue(condition))
    return PrintNegated(*unary->operand, is_filter);
  if (const auto* logical = TryAs<Logical>(&condition))
    return PrintLogical(*logical, is_filter, false);
  if (const auto* in = TryAs<InSubquery>(&condition); in != nullptr && in->negated && is_filter)
    return PrintNegated(Negated(*in), is_filter);
  if (PrintUnparenthesized(condition)) return;
  if (IsTruthValue(condition)) return Print(condition);
  Text("(0 <> ");
  Print(condition);
  Text(")");
}

void Printer::PrintNegated(const Expression& condition, bool is_filter) {
  GuardStack();
  switch (condition.kind) {
    case Expression::Kind::kLogical:
      return PrintLogical(As<Logical>(condition), is_filter, true);
    case Expression::Kind::kUnary:
      if (!IsTruthValue(condition)) break;
      return PrintCondition(*As<Unary>(condition).operand, is_filter);
    case Expression::Kind::kBinary: {
      Binary binary = As<Binary>(condition);
      if (binary.op == BinaryOperator::kXor) return PrintXor(binary, true);
      if (binary.op == NegateComparison(binary.op)) break;
      binary.op = NegateComparison(binary.op);
      return PrintBinary(binary);
    }
    case Expression::Kind::kIsTest:
      return Print(Negated(As<IsTest>(condition)));
    case Expression::Kind::kBetween:
      return Print(Negated(As<Between>(condition)));
    case Expression::Kind::kInList:
      return Print(Negated(As<InList>(condition)));
    case Expression::Kind::kLike:
      return Print(Negated(As<Like>(condition)));
    case Expression::Kind::kQuantified: {
      Quantified quantified = As<Quantified>(condition);
      quantified.op = NegateComparison(quantified.op);
      quantified.all = !quantified.all;
      PrintUnparenthesized(quantified);
      return;
    }
    case Expression::Kind::kInSubquery:
      if (!is_filter || As<InSubquery>(condition).negated) {
        PrintUnparenthesized(Negated(As<InSubquery>(condition)));
        return;
      }
      PrintUnparenthesized(condition);
      return Text(" is false");
    case Expression::Kind::kExists:
      if (!is_filter) Text("(not ");
      Print(condition);
      return Text(is_filter ? " is false" : ")");
    case Expression::Kind::kFunctionCall:
      if (!IsNullTest(condition)) break;
      Text("(");
      Print(*As<FunctionCall>(condition).arguments[0]);
      return Text(" is not null)");
    default:
      break;
  }
  const bool truth = IsTruthValue(condition);
  Text(truth ? "(not(" : "(0 = ");
  Print(condition);
  Text(truth ? "))" : ")");
}

void Printer::PrintIsTest(const IsTest& test) {
  if (PrintUnparenthesized(test)) return;
  Text("(");
  IsTruthTest(test) ? PrintCondition(*test.operand, false) : Print(*test.operand);
  PrintTest(test);
  Text(")");
}

void Printer::PrintTest(const IsTest& test) {
  constexpr std::string_view kTests[] = {" null", " true", " false", " null"};
  Text(test.negated ? " is not" : " is");
  Text(kTests[static_cast<size_t>(test.test)]);
}

void Printer::PrintXor(const Binary& binary, bool negated) {
  Text("(");
  negated ? PrintNegated(*binary.left, false) : PrintCondition(*binary.left, false);
  Text(" xor ");
  PrintCondition(*binary.right, false);
  Text(")");
}

void Printer::PrintLogical(const Logical& logical, bool is_filter, bool negated) {
  const bool is_and = logical.is_and != negated;
  Text("(");
  PrintOperands(logical, is_and, is_filter, negated);
  Text(")");
}

/// Prints the operands of an AND or OR. An operand that has the same operator is flattened into the
/// list.
void Printer::PrintOperands(const Logical& logical, bool is_and, bool is_filter, bool negated) {
  Separated(logical.operands, is_and ? " and " : " or ", [&](const Expression* operand) {
    bool operand_negated = negated;
    while (const auto* unary = TryAs<Unary>(operand)) {
      if (unary->op != UnaryOperator::kNot) break;
      operand = unary->operand;
      operand_negated = !operand_negated;
    }
    const auto* inner = TryAs<Logical>(operand);
    if (inner != nullptr && (inner->is_and != operand_negated) == is_and)
      return PrintOperands(*inner, is_and, is_filter, operand_negated);
    operand_negated ? PrintNegated(*operand, is_filter) : PrintCondition(*operand, is_filter);
  });
}

}  // namespace sixfold::sql
