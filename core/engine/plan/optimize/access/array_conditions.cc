#include "core/engine/plan/optimize/access/array_conditions.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/optimize/access/access_choice.h"
#include "core/engine/plan/optimize/optimizer_context.h"

namespace sixfold::plan {
namespace {

/// Returns true if `value` is the same for all rows of an execution.
bool IsFixedForExecution(Expression* value) {
  bool known = true;
  WalkExpression(value, [&known](Expression* e) {
    const auto* call = dynamic_cast<const FunctionCall*>(e);
    known = known && (call == nullptr || call->def().deterministic) &&
            dynamic_cast<const ColumnExpr*>(e) == nullptr &&
            dynamic_cast<const SlotExpr*>(e) == nullptr &&
            dynamic_cast<const SubqueryExpr*>(e) == nullptr &&
            dynamic_cast<const AssignVariableExpr*>(e) == nullptr;
  });
  return known;
}

/// Returns true if MEMBER OF has the same meaning for `value` after conversion to the element type.
bool MatchesElementType(const types::DataType& value, const types::DataType& elements) {
  using types::TypeId;
  if (elements.IsNumeric()) return value.IsNumeric();
  if (value.IsString() || value.id == TypeId::kJson) return true;
  return value.id == elements.id || (value.id == TypeId::kDate && elements.id == TypeId::kDatetime);
}

/// Returns true if at least one multi-valued index on the column may be used.
bool HasAllowedKey(const TableRef& table, uint32_t ordinal) {
  const std::vector<catalog::IndexDef>& indexes = table.table->indexes;
  for (uint32_t i = 1; i < indexes.size(); ++i) {
    const catalog::KeyPart* part = table.table->ArrayPart(indexes[i]);
    if (part != nullptr && part->column == ordinal && IndexAllowed(table, i)) return true;
  }
  return false;
}

class ArrayConditionRewriter {
 public:
  ArrayConditionRewriter(OptimizerContext& context, TableRef* table, uint32_t ordinal,
                         const Expression* document)
      : context_(context),
        table_(table),
        ordinal_(ordinal),
        document_(document),
        elements_(*table->table->columns[ordinal].elements) {}

  void RewriteCondition(Expression*& condition) {
    auto* call = dynamic_cast<FunctionCall*>(condition);
    if (call == nullptr) return;
    const std::string_view name = call->def().name;
    if (name == "and" || name == "or")
      return call->ForEachChild([this](Expression*& part) { RewriteCondition(part); });
    if (name == "member of" && MatchesElementType(call->arg(0).type(), elements_)) {
      // The lookup rounds the value to the element type, so its rows must then be checked again.
      const types::DataType& value = call->arg(0).type();
      const bool may_round =
          elements_.IsNumeric() && !value.IsInteger() && value.scale > elements_.scale;
      if (TryRewrite(*call, 1, "array has", &condition) && may_round)
        condition = context_.Call("and", {condition, call});
    } else if (name == "json_contains" && call->args().size() == 2) {
      TryRewrite(*call, 0, "array has all", &condition);
    } else if (name == "json_overlaps") {
      if (!TryRewrite(*call, 0, "array has any", &condition))
        TryRewrite(*call, 1, "array has any", &condition);
    }
  }

 private:
  bool TryRewrite(const FunctionCall& call, size_t document, std::string_view function_name,
                  Expression** condition) {
    Expression* value = call.args()[1 - document];
    if (!SameExpression(call.args()[document], document_) || !IsFixedForExecution(value))
      return false;
    Expression* searched =
        context_.CallDef(context_.functions().Find("searched elements"),
                         {value, context_.Utf8StringLiteral(call.def().name),
                          context_.IntLiteral(static_cast<int64_t>(2 - document))},
                         &elements_);
    *condition = context_.Call(function_name, {context_.NewColumn(table_, ordinal_), searched});
    return true;
  }

  OptimizerContext& context_;
  TableRef* table_;
  const uint32_t ordinal_;
  const Expression* document_;
  const types::DataType& elements_;
};

}  // namespace

void RewriteArrayConditions(OptimizerContext& context, QueryBlock* block, TableRef* table,
                            uint32_t ordinal, const Expression* document) {
  if (!HasAllowedKey(*table, ordinal)) return;
  ArrayConditionRewriter column(context, table, ordinal, document);
  for (Expression*& condition : block->conditions) column.RewriteCondition(condition);
}

}  // namespace sixfold::plan
