#include "core/engine/plan/bind/ast_walk.h"

#include "core/base/work_monitor.h"
#include "core/engine/plan/expression/function.h"

namespace sixfold::plan {

namespace {

using Visit = std::function<void(const sql::Expression&)>;

void VisitIf(const sql::Expression* expression, const Visit& visit) {
  if (expression != nullptr) visit(*expression);
}

void VisitList(const sql::List<sql::Expression*>& list, const Visit& visit) {
  for (const sql::Expression* item : list) visit(*item);
}

void VisitAggregate(const sql::AggregateCall& call, const Visit& visit) {
  VisitList(call.arguments, visit);
  for (const sql::OrderItem& item : call.order_by) visit(*item.expression);
  if (call.over == nullptr) return;
  VisitList(call.over->partition_by, visit);
  for (const sql::OrderItem& item : call.over->order_by) visit(*item.expression);
}

void VisitCase(const sql::Case& node, const Visit& visit) {
  VisitIf(node.operand, visit);
  for (const sql::CaseBranch& branch : node.branches) {
    visit(*branch.when);
    visit(*branch.then);
  }
  VisitIf(node.otherwise, visit);
}

/// Returns true if `test` holds for the expression or any of its operands, ignoring subqueries.
template <typename Test>
bool AnyNode(const sql::Expression& root, const Test& test) {
  if (test(root)) return true;
  bool found = false;
  ForEachOperand(root,
                 [&](const sql::Expression& operand) { found = found || AnyNode(operand, test); });
  return found;
}

}  // namespace

void ForEachOperand(const sql::Expression& e, const Visit& visit) {
  CountWork();
  using Kind = sql::Expression::Kind;
  switch (e.kind) {
    case Kind::kUserVariableAssignment:
      return VisitIf(sql::As<sql::UserVariableAssignment>(e).value, visit);
    case Kind::kUnary:
      return VisitIf(sql::As<sql::Unary>(e).operand, visit);
    case Kind::kBinary:
      visit(*sql::As<sql::Binary>(e).left);
      return visit(*sql::As<sql::Binary>(e).right);
    case Kind::kLogical:
      return VisitList(sql::As<sql::Logical>(e).operands, visit);
    case Kind::kIsTest:
      return visit(*sql::As<sql::IsTest>(e).operand);
    case Kind::kBetween:
      visit(*sql::As<sql::Between>(e).operand);
      visit(*sql::As<sql::Between>(e).low);
      return visit(*sql::As<sql::Between>(e).high);
    case Kind::kInList:
      visit(*sql::As<sql::InList>(e).operand);
      return VisitList(sql::As<sql::InList>(e).items, visit);
    case Kind::kInSubquery:
      return visit(*sql::As<sql::InSubquery>(e).operand);
    case Kind::kQuantified:
      return visit(*sql::As<sql::Quantified>(e).left);
    case Kind::kLike:
      visit(*sql::As<sql::Like>(e).operand);
      visit(*sql::As<sql::Like>(e).pattern);
      return VisitIf(sql::As<sql::Like>(e).escape, visit);
    case Kind::kCase:
      return VisitCase(sql::As<sql::Case>(e), visit);
    case Kind::kRow:
      return VisitList(sql::As<sql::RowExpression>(e).items, visit);
    case Kind::kCollate:
      return visit(*sql::As<sql::Collate>(e).operand);
    case Kind::kFunctionCall:
      return VisitList(sql::As<sql::FunctionCall>(e).arguments, visit);
    case Kind::kAggregateCall:
      return VisitAggregate(sql::As<sql::AggregateCall>(e), visit);
    case Kind::kCast:
      return visit(*sql::As<sql::Cast>(e).operand);
    case Kind::kConvertUsing:
      return visit(*sql::As<sql::ConvertUsing>(e).operand);
    case Kind::kExtract:
      return visit(*sql::As<sql::Extract>(e).operand);
    case Kind::kTrim:
      VisitIf(sql::As<sql::Trim>(e).remove, visit);
      return visit(*sql::As<sql::Trim>(e).operand);
    case Kind::kDateArithmetic:
      visit(*sql::As<sql::DateArithmetic>(e).date);
      return visit(*sql::As<sql::DateArithmetic>(e).amount);
    case Kind::kTimestampDiff:
      visit(*sql::As<sql::TimestampDiff>(e).from);
      return visit(*sql::As<sql::TimestampDiff>(e).to);
    case Kind::kWeightString:
      return visit(*sql::As<sql::WeightString>(e).operand);
    case Kind::kJsonValue:
      visit(*sql::As<sql::JsonValue>(e).document);
      return visit(*sql::As<sql::JsonValue>(e).path);
    default:
      return;
  }
}

bool IsWindowCall(const sql::Expression* written) {
  const auto* call = written == nullptr ? nullptr : sql::TryAs<sql::AggregateCall>(written);
  return call != nullptr && call->over != nullptr;
}

bool ContainsAggregate(const sql::Expression& expression) {
  return AnyNode(expression, [](const sql::Expression& e) {
    const auto* call = sql::TryAs<sql::AggregateCall>(&e);
    return call != nullptr && call->over == nullptr &&
           call->function != sql::AggregateFunction::kAnyValue;
  });
}

bool ContainsWindowCall(const sql::Expression& expression) {
  return AnyNode(expression, [](const sql::Expression& e) { return IsWindowCall(&e); });
}

bool HasMergeableForm(const sql::QueryExpression& query) {
  const auto* select = sql::TryAs<sql::QuerySpecification>(query.body);
  if (select == nullptr || query.has_limit || select->distinct || select->from == nullptr)
    return false;
  if (!select->group_by.empty() || select->having != nullptr || !select->windows.empty())
    return false;
  for (const sql::SelectItem& item : select->items) {
    if (ContainsAggregate(*item.expression)) return false;
  }
  return true;
}

bool IsMergeable(const sql::Expression& expression, const FunctionLibrary& functions,
                 bool eagerly) {
  return !AnyNode(expression, [&](const sql::Expression& e) {
    using Kind = sql::Expression::Kind;
    if (e.kind == Kind::kAggregateCall || e.kind == Kind::kUserVariable ||
        e.kind == Kind::kUserVariableAssignment) {
      return true;
    }
    if (e.kind == Kind::kSubquery || e.kind == Kind::kExists || e.kind == Kind::kInSubquery ||
        e.kind == Kind::kQuantified) {
      return !eagerly;
    }
    const auto* call = sql::TryAs<sql::FunctionCall>(&e);
    if (call == nullptr) return false;
    const FunctionDef* def = functions.Find(call->name);
    if (eagerly) return def != nullptr && def->has_external_effects;
    return def == nullptr || !def->deterministic;  // A stored function runs once per row.
  });
}

sql::QuerySpecification* SelectAllOf(const sql::TableStatementBody& body, Arena* arena) {
  auto* table = arena->New<sql::BaseTable>();
  table->name = body.name;
  auto* select = arena->New<sql::QuerySpecification>();
  select->items.Add(arena, {.expression = arena->New<sql::Wildcard>()});
  select->from = table;
  return select;
}

}  // namespace sixfold::plan
