#include "core/engine/plan/optimize/hidden_columns.h"

#include <algorithm>
#include <limits>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/array_conditions.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/optimize/sargs.h"

namespace sixfold::plan {
namespace {

constexpr std::string_view kIndexablePredicates[] = {
    "=", "<=>", "<", "<=", ">", ">=", "between", "in"};
constexpr std::string_view kMonotonicFunctions[] = {"year", "to_days", "to_seconds"};

template <size_t count>
bool Contains(const std::string_view (&names)[count], std::string_view name) {
  return std::find(std::begin(names), std::end(names), name) != std::end(names);
}

FunctionCall* ComparisonOf(Expression* condition) {
  auto* call = dynamic_cast<FunctionCall*>(Unwrap(condition));
  return call != nullptr && Contains(kIndexablePredicates, call->def().name) ? call : nullptr;
}

bool SameKind(const types::DataType& a, const types::DataType& b) {
  if (a.IsInteger() && b.IsInteger()) return true;
  return a.id == b.id && a.is_unsigned == b.is_unsigned && a.scale == b.scale &&
         a.collation == b.collation;
}

class HiddenColumn {
 public:
  HiddenColumn(OptimizerContext& context, QueryBlock* block, TableRef* table, uint32_t ordinal)
      : context_(context), block_(block), table_(table), ordinal_(ordinal) {}

  void Use() {
    const Expression* written = Unwrap(context_.GeneratedColumnPattern(block_, table_, ordinal_));
    if (table_->table->columns[ordinal_].elements) {
      return RewriteArrayConditions(context_, block_, table_, ordinal_,
                                    static_cast<const FunctionCall*>(written)->args()[0]);
    }
    if (SameKind(written->type(), table_->columns[ordinal_].type)) Replace(written);
    FollowColumn(written);
  }

 private:
  void Replace(const Expression* written) {
    for (Expression* condition : block_->conditions) {
      FunctionCall* call = ComparisonOf(condition);
      if (call == nullptr) continue;
      call->ForEachChild([&](Expression*& operand) {
        if (SameExpression(operand, written)) operand = context_.NewColumn(table_, ordinal_);
      });
    }
  }

  /// If `written` is a monotonic function of a column, derives bounds from conditions on the
  /// column.
  void FollowColumn(const Expression* written) {
    const auto* function = dynamic_cast<const FunctionCall*>(written);
    if (function == nullptr || !Contains(kMonotonicFunctions, function->def().name)) return;
    const Expression* column = function->args()[0];
    const types::TypeId type = column->type().id;
    if (type != types::TypeId::kDate && type != types::TypeId::kDatetime) return;
    const std::vector<Expression*> conditions = block_->conditions;
    for (Expression* condition : conditions) {
      FunctionCall* call = ComparisonOf(condition);
      if (call != nullptr) Follow(*call, column, function->def().name);
    }
  }

  void Follow(FunctionCall& call, const Expression* column, std::string_view function) {
    const std::string_view name = call.def().name;
    const auto args = call.args();
    if (name == "between") {
      if (!SameExpression(args[0], column)) return;
      AddBound(">=", function, args[1]);
      return AddBound("<=", function, args[2]);
    }
    if (name == "in" || name == "<=>") return;
    const bool swapped = SameExpression(args[1], column);
    if (!swapped && !SameExpression(args[0], column)) return;
    Expression* value = args[swapped ? 0 : 1];
    if (name == "=" || name[0] == (swapped ? '<' : '>')) AddBound(">=", function, value);
    if (name == "=" || name[0] == (swapped ? '>' : '<')) AddBound("<=", function, value);
  }

  void AddBound(std::string_view comparison, std::string_view function, Expression* value) {
    if (!value->IsConstant()) return;
    // If the value is not a valid date, the function returns NULL and the bound stays open.
    const int64_t open = comparison == ">=" ? std::numeric_limits<int64_t>::min()
                                            : std::numeric_limits<int64_t>::max();
    Expression* bound =
        context_.Call("ifnull", {context_.Call(function, {value}), context_.IntLiteral(open)});
    block_->conditions.push_back(context_.Call(
        "or", {context_.Call(comparison, {context_.NewColumn(table_, ordinal_), bound}),
               context_.Call("is null", {context_.NewColumn(table_, ordinal_)})}));
  }

  OptimizerContext& context_;
  QueryBlock* block_;
  TableRef* table_;
  const uint32_t ordinal_;
};

}  // namespace

void SubstituteHiddenColumns(OptimizerContext& context, QueryBlock* block) {
  if (block->conditions.empty()) return;
  for (TableRef& table : block->tables) {
    if (table.kind != TableKind::kBase) continue;
    const std::vector<catalog::ColumnDef>& columns = table.table->columns;
    for (uint32_t c = 0; c < columns.size(); ++c) {
      if (columns[c].hidden && columns[c].generated) HiddenColumn(context, block, &table, c).Use();
    }
  }
}

}  // namespace sixfold::plan
