#include "core/engine/plan/optimize/movable_condition.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {
namespace {

using types::TypeId;

constexpr std::string_view kConnectives[] = {"and", "or", "not"};
constexpr std::string_view kPredicates[] = {
    "=", "<=>", "<>", "<", "<=", ">", ">=", "between", "in", "like", "is null", "is not null"};

bool IsMovableOperand(const Expression* operand, const FunctionCall& predicate) {
  const auto* column = dynamic_cast<const ColumnExpr*>(operand);
  if (column == nullptr) return operand->IsConstant();
  const auto compares = [&](const Expression* other) { return ComparesAsColumn(*column, *other); };
  return column->depth() == 0 && std::ranges::all_of(predicate.args(), compares);
}

}  // namespace

bool IsConnective(const FunctionCall& call) {
  return std::ranges::contains(kConnectives, call.def().name);
}

bool IsPredicate(const FunctionCall& call) {
  return std::ranges::contains(kPredicates, call.def().name);
}

bool ComparesAsColumn(const ColumnExpr& column, const Expression& other) {
  const types::DataType& type = column.type();
  if (type.id == TypeId::kJson || type.id == TypeId::kGeometry) return false;
  if (!type.IsString() || other.type().id == TypeId::kNull) return true;
  if (!other.type().IsString()) return false;
  const types::Collation* collation = other.type().collation;
  return collation == type.collation ||
         (other.coercibility() > column.coercibility() && !collation->IsBinary());
}

bool IsMovable(Expression* condition) {
  if (condition->IsConstant()) return true;
  const auto* call = dynamic_cast<const FunctionCall*>(condition);
  if (call == nullptr) return false;
  if (IsConnective(*call)) return std::ranges::all_of(call->args(), IsMovable);
  return IsPredicate(*call) && std::ranges::all_of(call->args(), [&](const Expression* e) {
           return IsMovableOperand(e, *call);
         });
}

bool DistinguishesEqualValues(Expression* movable) {
  bool distinguishes = false;
  WalkExpression(movable,
                 [&](Expression* e) { distinguishes = distinguishes || IsCallOf(e, "like"); });
  return distinguishes;
}

bool HoldSameValues(const types::DataType& a, const types::DataType& b) {
  if (a.zerofill || b.zerofill)
    return a.id == b.id && a.zerofill == b.zerofill && a.length == b.length;
  if (a.IsInteger() && b.IsInteger()) return true;
  if (a.collation != b.collation) return false;
  // BINARY is padded to its length.
  if (a.id == TypeId::kBinary || b.id == TypeId::kBinary)
    return a.id == b.id && a.length == b.length;
  if (a.IsString() && b.IsString()) return a.IsHexLiteral() == b.IsHexLiteral();
  return a.id == b.id && a.scale == b.scale && a.members == b.members &&
         (a.id != TypeId::kBit || a.length == b.length);
}

Expression* SubstituteColumns(OptimizerContext& context, Expression* movable,
                              const ColumnSubstitute& substitute) {
  if (const auto* column = dynamic_cast<const ColumnExpr*>(movable)) {
    Expression* other = substitute(*column);
    if (other == nullptr || !HoldSameValues(column->type(), other->type())) return nullptr;
    other->set_coercibility(column->coercibility());
    return other;
  }
  if (movable->IsConstant() || !HasNode<ColumnExpr>(movable)) return movable;
  const auto& call = static_cast<const FunctionCall&>(*movable);
  std::vector<Expression*> args;
  for (Expression* arg : call.args()) {
    args.push_back(SubstituteColumns(context, arg, substitute));
    if (args.back() == nullptr) return nullptr;
  }
  return context.CallDef(&call.def(), std::move(args));
}

}  // namespace sixfold::plan
