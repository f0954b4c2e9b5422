#include "core/engine/plan/expression/nodes.h"

#include <algorithm>

#include "core/base/work_monitor.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/precomputed.h"
#include "core/engine/plan/expression/shared_operands.h"
#include "core/engine/plan/expression/stored_call.h"
#include "core/engine/plan/expression/subquery.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/compare.h"
#include "core/engine/types/compare_values.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

types::Value ParameterExpr::Eval(EvalContext& context) const {
  if (context.execution == nullptr || ordinal_ >= context.execution->parameters().size())
    return types::Value::Null();
  return context.execution->parameters()[ordinal_].value;
}

types::Value ConstantExpr::Eval(EvalContext& context) const {
  if (context.execution == nullptr) return inner_->Eval(context);
  Execution::Constant& cached = context.execution->constant(id_);
  if (cached.known) return cached.value;
  if (warns_each_row_ && context.diagnostics != nullptr) {
    const uint32_t warnings = context.diagnostics->total();
    const types::Value value = inner_->Eval(context);
    if (context.diagnostics->total() != warnings) return value;
    cached.value = RetainValue(value, context.execution->arena());
    cached.known = true;
  } else {
    EvalContext own = context;
    own.arena = context.execution->arena();
    cached.value = RetainValue(inner_->Eval(own), own.arena);
    cached.known = true;
  }
  return cached.value;
}

types::Value UserVariableExpr::Eval(EvalContext& context) const {
  CountWork();
  types::DataType current;
  types::Value value = context.session().UserVariable(name_, &current);
  // An assignment in the statement does not change the type that the variable had at its start (see
  // "User-Defined Variables" in the MySQL manual).
  if (current.id != type().id && type().id != types::TypeId::kNull &&
      context.execution != nullptr) {
    value = ConvertToType(value, current, type(), context.execution->Conversion(context.arena));
  } else if (value.is_string() && current.collation != nullptr && !current.collation->IsBinary() &&
             context.execution != nullptr) {
    const types::Charset& charset =
        type().collation != nullptr ? *type().collation->charset : types::kUtf8mb4Charset;
    if (current.collation->charset != &charset && charset.kind != types::CharsetKind::kBinary) {
      value = types::Value::String(
          types::ToTextIn(value, current, charset, context.execution->Conversion(context.arena)));
    }
  }
  return RetainValue(value,
                     context.arena);  // An assignment in the same row may overwrite the variable.
}

types::Value AssignVariableExpr::Eval(EvalContext& context) const {
  types::Value value = value_->Eval(context);
  if (context.execution != nullptr) {
    value =
        ConvertToType(value, value_->type(), type(), context.execution->Conversion(context.arena));
  }
  context.session().SetUserVariable(name_, value, type());
  return value;
}

types::Value SystemVariableExpr::Eval(EvalContext& context) const {
  types::DataType type;
  return context.instance().SystemVariable(name_, static_cast<VariableScope>(scope_), &type,
                                           context.arena);
}

bool RowExpr::IsConstant() const {
  for (const Expression* item : items_) {
    if (!item->IsConstant()) return false;
  }
  return true;
}

namespace {

/// Returns true if both expressions are the same ASCII string literal, in any collation. The
/// collation does not matter for the paths and documents of JSON functions.
bool SameAscii(const Expression* a, const Expression* b) {
  const auto* x = dynamic_cast<const LiteralExpr*>(a);
  const auto* y = dynamic_cast<const LiteralExpr*>(b);
  return x != nullptr && y != nullptr && x->value().is_string() && y->value().is_string() &&
         x->value().bytes() == y->value().bytes() && types::IsAscii(x->value().bytes());
}

bool SameArguments(const FunctionCall& a, const FunctionCall& b) {
  if (&a.def() != &b.def() || a.args().size() != b.args().size() || !a.def().deterministic)
    return false;
  if (a.type().id != b.type().id || a.type().length != b.type().length ||
      a.type().scale != b.type().scale || a.type().collation != b.type().collation) {
    return false;
  }
  const bool is_json = a.def().name.starts_with("json_");
  for (size_t i = 0; i < a.args().size(); i++) {
    const Expression *x = a.args()[i], *y = b.args()[i];
    if (!SameExpression(x, y) && !(is_json && SameAscii(x, y))) return false;
  }
  return true;
}

bool SameLiteral(const LiteralExpr& a, const LiteralExpr& b) {
  if (a.type().id != b.type().id || a.value().kind() != b.value().kind()) return false;
  if (a.value().is_null()) return true;
  if (a.value().is_string() && a.value().bytes() != b.value().bytes()) return false;
  if (a.type().is_unsigned != b.type().is_unsigned || a.type().collation != b.type().collation)
    return false;
  return CompareValues(a.value(), b.value(), a.type()) == 0;
}

bool SameCall(const StoredCallExpr& a, const StoredCallExpr& b) {
  if (a.function().schema != b.function().schema || a.function().name != b.function().name ||
      a.args().size() != b.args().size()) {
    return false;
  }
  for (size_t i = 0; i < a.args().size(); i++) {
    if (!SameExpression(a.args()[i], b.args()[i])) return false;
  }
  return true;
}

}  // namespace

bool SameExpression(const Expression* a, const Expression* b) {
  CountWork();
  if (a == b) return true;
  if (const auto* constant = dynamic_cast<const ConstantExpr*>(a))
    a = const_cast<ConstantExpr*>(constant)->inner();
  if (const auto* constant = dynamic_cast<const ConstantExpr*>(b))
    b = const_cast<ConstantExpr*>(constant)->inner();
  if (typeid(*a) != typeid(*b)) return false;
  if (const auto* x = dynamic_cast<const ColumnExpr*>(a)) {
    const auto* y = static_cast<const ColumnExpr*>(b);
    if (x->depth() != y->depth() || x->table() != y->table()) return false;
    return x->table() != nullptr ? x->ordinal() == y->ordinal() : x->slot() == y->slot();
  }
  if (const auto* x = dynamic_cast<const LiteralExpr*>(a))
    return SameLiteral(*x, *static_cast<const LiteralExpr*>(b));
  if (const auto* x = dynamic_cast<const ParameterExpr*>(a)) {
    return x->ordinal() == static_cast<const ParameterExpr*>(b)->ordinal();
  }
  if (const auto* x = dynamic_cast<const SlotExpr*>(a)) {
    const auto* y = static_cast<const SlotExpr*>(b);
    return x->slot() == y->slot() && x->depth() == y->depth();
  }
  if (const auto* x = dynamic_cast<const FunctionCall*>(a))
    return SameArguments(*x, *static_cast<const FunctionCall*>(b));
  if (const auto* x = dynamic_cast<const StoredCallExpr*>(a))
    return SameCall(*x, *static_cast<const StoredCallExpr*>(b));
  if (const auto* x = dynamic_cast<const PrecomputedExpr*>(a))
    return SameExpression(x->inner(), static_cast<const PrecomputedExpr*>(b)->inner());
  if (const auto* x = dynamic_cast<const SharedOperands*>(a))
    return SameExpression(x->body(), static_cast<const SharedOperands*>(b)->body());
  if (const auto* x = dynamic_cast<const SharedOperandRef*>(a))
    return SameExpression(x->operand(), static_cast<const SharedOperandRef*>(b)->operand());
  return false;
}

uint64_t HashExpression(const Expression* expression) {
  CountWork();
  if (const auto* constant = dynamic_cast<const ConstantExpr*>(expression))
    return HashExpression(constant->inner());
  if (const auto* column = dynamic_cast<const ColumnExpr*>(expression)) return column->ordinal();
  if (const auto* parameter = dynamic_cast<const ParameterExpr*>(expression))
    return parameter->ordinal();
  if (const auto* literal = dynamic_cast<const LiteralExpr*>(expression))
    return types::HashOf(literal->value(), types::DataType{});
  const auto* call = dynamic_cast<const FunctionCall*>(expression);
  if (call == nullptr) return 0;
  uint64_t hash = std::hash<std::string_view>()(call->def().name);
  for (const Expression* arg : call->args()) hash = hash * 1'000'003 + HashExpression(arg);
  return hash;
}

bool ReadsSessionState(const Expression& expression) {
  static constexpr std::string_view kNames[] = {
      "aurora_version", "connection_id",  "current_user",         "database",
      "found_rows",     "last_insert_id", "ps_current_thread_id", "row_count",
      "schema",         "session_user",   "system_user",          "user",
      "version"};
  const auto* call = dynamic_cast<const FunctionCall*>(&expression);
  return call != nullptr && call->args().empty() && std::ranges::contains(kNames, call->def().name);
}

void WalkExpression(Expression* root, const std::function<void(Expression*)>& visit) {
  CountWork();
  visit(root);
  if (auto* subquery = dynamic_cast<SubqueryExpr*>(root)) {
    for (const OuterReference& reference : subquery->query().outer_references) {
      if (reference.column != nullptr) visit(reference.column);
    }
  }
  root->ForEachChild([&](Expression*& child) { WalkExpression(child, visit); });
}

bool IsCallOf(const Expression* expression, std::string_view name) {
  const auto* call = dynamic_cast<const FunctionCall*>(expression);
  return call != nullptr && call->def().name == name;
}

}  // namespace sixfold::plan
