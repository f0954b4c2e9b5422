#include "core/engine/plan/optimize/access/hidden_columns.h"

#include <algorithm>
#include <limits>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/access/access_choice.h"
#include "core/engine/plan/optimize/access/array_conditions.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/plan/optimize/optimizer_context.h"

namespace sixfold::plan {
namespace {

constexpr std::string_view kIndexablePredicates[] = {
    "=", "<=>", "<", "<=", ">", ">=", "between", "in"};
constexpr std::string_view kMonotonicFunctions[] = {"year", "to_days", "to_seconds"};

template <size_t count>
bool Contains(const std::string_view (&names)[count], std::string_view name) {
  return std::ranges::contains(names, name);
}

FunctionCall* ComparisonOf(Expression* condition) {
  auto* call = dynamic_cast<FunctionCall*>(Unwrap(condition));
  return call != nullptr && Contains(kIndexablePredicates, call->def().name) ? call : nullptr;
}

bool SameKind(const types::DataType& a, const types::DataType& b) {
  if (a.IsInteger() && b.IsInteger()) return true;
  if (a.IsString() && b.id == types::TypeId::kVarchar) return a.collation == b.collation;
  return a.id == b.id && a.is_unsigned == b.is_unsigned && a.scale == b.scale &&
         a.collation == b.collation;
}

/// Returns x for CAST(x AS CHAR(n)) [COLLATE c] if x has the same collation, as the JSON operator
/// ->> may. MySQL matches such a key part with x. Returns null for other expressions.
const Expression* WithoutStringCast(const Expression* written) {
  const Expression* inner = written;
  while (inner->type().IsString() && (IsCallOf(inner, "collate") || IsCallOf(inner, "cast")))
    inner = static_cast<const FunctionCall*>(inner)->args()[0];
  return inner != written && IsCallOf(inner, "json_unquote") &&
                 inner->type().collation == written->type().collation
             ? inner
             : nullptr;
}

/// Returns true if a column of type `stored` always has the value that `written` has in any
/// session.
bool StoresExactly(const types::DataType& stored, Expression* written) {
  bool uses_time_zone = false;
  WalkExpression(written, [&](Expression* e) {
    uses_time_zone |= e->type().id == types::TypeId::kTimestamp || IsCallOf(e, "from_unixtime");
  });
  const types::DataType& type = written->type();
  return !uses_time_zone && stored.id == type.id && stored.is_unsigned == type.is_unsigned &&
         (type.IsInteger() || stored.length >= type.length);
}

class HiddenColumn {
 public:
  HiddenColumn(OptimizerContext& context, QueryBlock* block, TableRef* table, uint32_t ordinal)
      : context_(context), block_(block), table_(table), ordinal_(ordinal) {}

  void Use() {
    Expression* const written = Unwrap(context_.GeneratedColumnPattern(block_, table_, ordinal_));
    if (table_->table->columns[ordinal_].elements) {
      return RewriteArrayConditions(context_, block_, table_, ordinal_,
                                    static_cast<const FunctionCall*>(written)->args()[0]);
    }
    if (dynamic_cast<const FunctionCall*>(written) != nullptr && !written->IsConstant() &&
        SameKind(written->type(), table_->columns[ordinal_].type)) {
      if (StoresExactly(table_->columns[ordinal_].type, written)) exact_ = written;
      Replace(written, block_->conditions, block_->joins);
      if (const Expression* bare = WithoutStringCast(written))
        Replace(bare, block_->conditions, block_->joins);
      if (!table_->inner_of_outer_join && IsIndexed(*table_->table, ordinal_)) ReplaceKeys(written);
    }
    if (table_->table->columns[ordinal_].hidden) FollowColumn(written);
  }

 private:
  Expression* ColumnFor(const Expression& replaced) {
    Expression* column = context_.NewColumn(table_, ordinal_);
    column->set_coercibility(std::min(replaced.coercibility(), column->coercibility()));
    return column;
  }

  /// Rewrites the conditions of the join that adds the table. Later conditions may see a
  /// NULL-complemented row, in which the column is NULL although the expression need not be.
  void Replace(const Expression* written, const std::vector<Expression*>& conditions,
               const JoinNest& nest) {
    for (const JoinNest::Outer& outer : nest.outer_joins) Replace(written, outer.on, *outer.inner);
    if (!std::ranges::contains(nest.tables, table_)) return;
    for (Expression* condition : conditions) ReplaceIn(written, condition);
  }

  void ReplaceIn(const Expression* written, Expression* condition) {
    if (IsCallOf(condition, "and") || IsCallOf(condition, "or") || IsCallOf(condition, "not")) {
      for (Expression* operand : static_cast<FunctionCall*>(condition)->args())
        ReplaceIn(written, operand);
    } else if (ComparisonOf(condition) != nullptr ||
               (written == exact_ &&
                (IsCallOf(condition, "like") || IsCallOf(condition, "is null")))) {
      condition->ForEachChild([&](Expression*& operand) {
        if (SameExpression(operand, written)) operand = ColumnFor(*operand);
      });
    }
  }

  /// Rewrites the keys of GROUP BY or ORDER BY.
  void ReplaceKeys(const Expression* written) {
    for (Expression*& key : block_->group_by) {
      if (!block_->rollup && written == exact_ && SameExpression(key, written))
        key = ColumnFor(*key);
    }
    if (block_->grouped || (block_->distinct && written != exact_)) return;
    const Expression* const bare = WithoutStringCast(written);
    for (QueryBlock::OrderColumn& order : block_->order_by) {
      const Expression* const key = block_->output[order.output];
      if (!SameExpression(key, written) && (bare == nullptr || !SameExpression(key, bare)))
        continue;
      order.output = static_cast<uint32_t>(block_->output.size());
      block_->output.push_back(ColumnFor(*written));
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
  /// The expression, if StoresExactly() holds for it. Others are replaced only where MySQL does so:
  /// in comparisons and ORDER BY.
  const Expression* exact_ = nullptr;
};

}  // namespace

void SubstituteHiddenColumns(OptimizerContext& context, QueryBlock* block) {
  for (TableRef& table : block->tables) {
    if (table.kind != TableKind::kBase) continue;
    const std::vector<catalog::ColumnDef>& columns = table.table->columns;
    for (uint32_t c = 0; c < columns.size(); ++c) {
      if (columns[c].generated && (columns[c].hidden || IsIndexed(*table.table, c)))
        HiddenColumn(context, block, &table, c).Use();
    }
  }
}

}  // namespace sixfold::plan
