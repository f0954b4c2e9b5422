#include "core/engine/exec/operators/filter/filter_compiler.h"

#include <algorithm>

#include "core/engine/exec/functions/comparison.h"
#include "core/engine/exec/functions/string/like_prefix.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/physical/table_access.h"

namespace sixfold::exec {
namespace {

using types::Value;

constexpr int kMaxFilterDepth = 8;
/// Longer lists are left to the expression, which searches them through a hash table.
constexpr size_t kMaxFilterAlternatives = 12;

std::optional<OrderSet> OrdersOfOperator(std::string_view name) {
  if (name == "=") return OrderSet(OrderSet::kEqual);
  if (name == "<>" || name == "!=") return OrderSet(OrderSet::kLess | OrderSet::kGreater);
  if (name == "<") return OrderSet(OrderSet::kLess);
  if (name == "<=") return OrderSet(OrderSet::kLess | OrderSet::kEqual);
  if (name == ">") return OrderSet(OrderSet::kGreater);
  if (name == ">=") return OrderSet(OrderSet::kGreater | OrderSet::kEqual);
  return std::nullopt;
}

OrderSet NegatedIf(bool negated, OrderSet orders) { return negated ? orders.Complement() : orders; }

/// Returns the comparison of the first argument of `call` with the argument `other`.
const Comparison& ComparisonWithArgument(const FunctionCall& call, size_t other) {
  return static_cast<const ComparisonState*>(call.state())->comparisons[other - 1];
}

/// Combines `filters` with AND if `needs_all` is true, and otherwise with OR. Returns null if one
/// of them is null.
FilterPtr CombineFilters(bool needs_all, std::vector<FilterPtr> filters) {
  if (std::ranges::any_of(filters, [](const FilterPtr& filter) { return filter == nullptr; }))
    return nullptr;
  return needs_all ? NewAndFilter(std::move(filters)) : NewOrFilter(std::move(filters));
}

}  // namespace

std::optional<FilterColumn> FilterCompiler::ColumnOf(const Expression& expression) const {
  const auto* column = dynamic_cast<const ColumnExpr*>(&expression);
  if (column == nullptr || column->depth() != 0) return std::nullopt;
  const uint32_t position = column->slot() - access_.slot_begin;
  if (position >= access_.columns.size()) return std::nullopt;
  if (access_.columns[position] >= access_.table->columns.size()) return std::nullopt;
  const types::DataType& stored = access_.table->columns[access_.columns[position]].type;
  if (stored.id != column->type().id || stored.is_unsigned != column->type().is_unsigned)
    return std::nullopt;
  return FilterColumn{position, &column->type()};
}

std::optional<Value> FilterCompiler::ConstantOf(const Expression& expression) const {
  const auto* cached = dynamic_cast<const ConstantExpr*>(&expression);
  const bool is_known = cached != nullptr
                            ? context_.execution->constant(cached->id()).known
                            : dynamic_cast<const LiteralExpr*>(&expression) != nullptr ||
                                  dynamic_cast<const ParameterExpr*>(&expression) != nullptr;
  const Value value = is_known ? expression.Eval(context_) : Value::Null();
  return value.is_null() ? std::nullopt : std::optional(value);
}

FilterPtr FilterCompiler::Compile(const Expression& condition, bool negated, int depth) {
  const auto* call = dynamic_cast<const FunctionCall*>(&condition);
  if (call == nullptr || depth > kMaxFilterDepth) return nullptr;
  const std::string_view name = call->def().name;
  if (const auto orders = OrdersOfOperator(name))
    return CompileComparison(*call, 1, NegatedIf(negated, *orders));
  if (name == "not") return Compile(call->arg(0), !negated, depth + 1);
  if (name == "and" || name == "or") return CompileJunction(*call, negated, depth);
  if (name == "between") return CompileBetween(*call, negated);
  if (name == "in") return CompileIn(*call, negated);
  if (name == "like") return CompileLike(*call, negated);
  if (name != "is null" && name != "is not null") return nullptr;
  const auto column = ColumnOf(call->arg(0));
  return column ? NewNullFilter(*column, negated == (name == "is null")) : nullptr;
}

// De Morgan's laws also hold in three-valued logic.
FilterPtr FilterCompiler::CompileJunction(const FunctionCall& call, bool negated, int depth) {
  if (call.args().size() > kMaxFilterAlternatives) return nullptr;
  std::vector<FilterPtr> filters;
  for (const Expression* operand : call.args())
    filters.push_back(Compile(*operand, negated, depth + 1));
  return CombineFilters((call.def().name == "and") != negated, std::move(filters));
}

FilterPtr FilterCompiler::CompileBetween(const FunctionCall& call, bool negated) {
  std::vector<FilterPtr> bounds;
  bounds.push_back(CompileComparison(call, 1, NegatedIf(!negated, OrderSet(OrderSet::kLess))));
  bounds.push_back(CompileComparison(call, 2, NegatedIf(!negated, OrderSet(OrderSet::kGreater))));
  return CombineFilters(!negated, std::move(bounds));
}

FilterPtr FilterCompiler::CompileIn(const FunctionCall& call, bool negated) {
  const auto column = ColumnOf(call.arg(0));
  if (!column) return nullptr;
  if (call.args().size() <= kMaxFilterAlternatives) {
    std::vector<FilterPtr> filters;
    for (size_t i = 1; i < call.args().size(); ++i)
      filters.push_back(CompileComparison(call, i, NegatedIf(negated, OrderSet(OrderSet::kEqual))));
    return CombineFilters(negated, std::move(filters));
  }
  if (!column->type->IsInteger()) return nullptr;
  std::vector<Value> items;
  for (size_t i = 1; i < call.args().size(); ++i) {
    auto item = ConstantOf(call.arg(i));
    if (item) item = ComparisonWithArgument(call, i).ConvertConstant(*item, false, context_);
    if (!item) return nullptr;
    items.push_back(*item);
  }
  return NewIntegerListFilter(*column, items, negated);
}

FilterPtr FilterCompiler::CompileLike(const FunctionCall& call, bool negated) {
  const auto column = ColumnOf(call.arg(0));
  if (!column || !ConstantOf(call.arg(1))) return nullptr;
  if (call.args().size() > 2) {
    // Any other ESCAPE clause may be an error.
    const auto escape = ConstantOf(call.arg(2));
    if (!escape || !escape->is_string() || escape->bytes().size() != 1) return nullptr;
  }
  std::optional<types::LikePattern> pattern = PrepareLikePattern(call, context_);
  return pattern ? NewLikeFilter(*column, *std::move(pattern), negated) : nullptr;
}

FilterPtr FilterCompiler::CompileComparison(const FunctionCall& call, size_t other,
                                            OrderSet orders) {
  const Comparison& comparison = ComparisonWithArgument(call, other);
  const auto left = ColumnOf(call.arg(0)), right = ColumnOf(call.arg(other));
  if (left && right)
    return comparison.ComparesPackedValues() ? NewColumnPairFilter(*left, orders, *right) : nullptr;
  if (!left && !right) return nullptr;
  const bool constant_is_left = !left;
  auto constant = ConstantOf(call.arg(constant_is_left ? 0 : other));
  if (constant) constant = comparison.ConvertConstant(*constant, constant_is_left, context_);
  if (!constant) return nullptr;
  return NewConstantFilter(left ? *left : *right, constant_is_left ? orders.Mirrored() : orders,
                           *constant, comparison.collation(), SessionZone(context_));
}

}  // namespace sixfold::exec
