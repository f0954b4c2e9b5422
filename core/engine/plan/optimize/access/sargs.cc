#include "core/engine/plan/optimize/access/sargs.h"

#include "core/base/work_monitor.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/if_present.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

Expression* Unwrap(Expression* expression) {
  if (auto* constant = dynamic_cast<ConstantExpr*>(expression)) return constant->inner();
  return expression;
}

ColumnExpr* ColumnOf(Expression* expression, const QueryBlock* block) {
  CountWork();  // Nearly every loop of the optimizer over conditions passes through here.
  auto* column = dynamic_cast<ColumnExpr*>(expression);
  if (column == nullptr || column->depth() != 0 || column->table() == nullptr) return nullptr;
  return column->table()->block == block ? column : nullptr;
}

void Flatten(Expression* expression, std::string_view connective, std::vector<Expression*>* out) {
  Expression* bare = Unwrap(expression);
  if (!IsCallOf(bare, connective)) return out->push_back(expression);
  for (Expression* arg : static_cast<FunctionCall*>(bare)->args()) Flatten(arg, connective, out);
}

bool UsesColumnCollation(const types::DataType& column, const Expression& other) {
  constexpr uint8_t kColumnCoercibility = 2;
  if (!other.type().IsString()) return false;
  const types::Collation *own = column.collation, *theirs = other.type().collation;
  if (own == theirs) return true;
  if (own == nullptr || theirs == nullptr || theirs->IsBinary()) return false;
  if (other.coercibility() != kColumnCoercibility)
    return other.coercibility() > kColumnCoercibility;
  // Collations with the same ID are versions of one collation (see collation_versions.cc).
  if (own->id == theirs->id || own->IsBinary()) return true;
  if (own->charset == theirs->charset) return own->ComparesBytes() && !theirs->ComparesBytes();
  return own->charset->kind == types::CharsetKind::kUtf8mb4 &&
         theirs->charset->kind <= types::CharsetKind::kUtf8mb3;
}

TableMask TablesOf(Expression* expression, const QueryBlock* block) {
  TableMask mask = 0;
  WalkExpression(expression, [&](Expression* e) {
    auto* column = dynamic_cast<ColumnExpr*>(e);
    if (column != nullptr && column->table() != nullptr && column->table()->block == block) {
      mask |= column->table()->mask();
    }
  });
  return mask;
}

Conjunct MakeConjunct(Expression* expression, const QueryBlock* block) {
  Conjunct conjunct;
  conjunct.expression = expression;
  conjunct.tables = TablesOf(expression, block);
  WalkExpression(expression, [&](Expression* e) {
    if (const auto* call = dynamic_cast<const FunctionCall*>(e))
      conjunct.is_volatile |= !call->def().deterministic && !ReadsSessionState(*call);
    if (dynamic_cast<const AssignVariableExpr*>(e) != nullptr) conjunct.is_volatile = true;
  });
  return conjunct;
}

namespace {

/// Returns true if the expression is NULL whenever the columns of `tables` are NULL.
bool PropagatesNull(Expression* expression, const QueryBlock* block, TableMask tables) {
  if (ColumnExpr* column = ColumnOf(expression, block))
    return (column->table()->mask() & tables) != 0;
  auto* call = dynamic_cast<FunctionCall*>(expression);
  if (call == nullptr) return false;
  const std::string_view name = call->def().name;
  if (name != "+" && name != "-" && name != "*" && name != "/" && name != "unary minus" &&
      name != "%" && name != kIfPresent.name)
    return false;
  for (Expression* arg : call->args()) {
    if (PropagatesNull(arg, block, tables)) return true;
  }
  return false;
}

}  // namespace

bool RejectsNulls(Expression* expression, const QueryBlock* block, TableMask tables) {
  auto* call = dynamic_cast<FunctionCall*>(expression);
  if (call == nullptr) return false;
  const std::string_view name = call->def().name;
  if (name == "and") {
    for (Expression* arg : call->args()) {
      if (RejectsNulls(arg, block, tables)) return true;
    }
    return false;
  }
  if (name == "or") {
    for (Expression* arg : call->args()) {
      if (!RejectsNulls(arg, block, tables)) return false;
    }
    return !call->args().empty();
  }
  if (name == "=" || name == "<" || name == "<=" || name == ">" || name == ">=" || name == "<>" ||
      name == "like") {
    return PropagatesNull(call->args()[0], block, tables) ||
           PropagatesNull(call->args()[1], block, tables);
  }
  if (name == "between" || name == "in" || name == "is not null")
    return PropagatesNull(call->args()[0], block, tables);
  return false;
}

}  // namespace sixfold::plan
