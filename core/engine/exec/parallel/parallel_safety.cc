#include "core/engine/exec/parallel/parallel_safety.h"

#include <algorithm>

#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::exec {
namespace {

/// Sums of values with more digits may be truncated, which makes them depend on the order.
constexpr int kMaxExactlySummedDigits = 54;

bool IsParallelSafeNode(const Expression* node) {
  if (const auto* column = dynamic_cast<const ColumnExpr*>(node)) return column->depth() == 0;
  if (const auto* slot = dynamic_cast<const SlotExpr*>(node)) return slot->depth() == 0;
  if (const auto* call = dynamic_cast<const FunctionCall*>(node))
    return call->def().deterministic && call->def().name != "match";
  return dynamic_cast<const LiteralExpr*>(node) != nullptr ||
         dynamic_cast<const ParameterExpr*>(node) != nullptr ||
         dynamic_cast<const ConstantExpr*>(node) != nullptr;
}

bool IsParallelSafeTree(Expression* root) {
  bool safe = true;
  if (root != nullptr)
    plan::WalkExpression(root, [&](Expression* node) { safe = safe && IsParallelSafeNode(node); });
  return safe;
}

bool IsParallelSafeInterval(const IntervalSpec& interval) {
  Expression* const bounds[] = {interval.lower,      interval.upper, interval.elements,
                                interval.intersects, interval.like,  interval.all_if};
  return interval.in_subquery == nullptr && AreParallelSafe(bounds) &&
         AreParallelSafe(interval.excluded);
}

bool IsParallelSafeKeyPart(const KeyPartAccess& part) {
  return std::ranges::all_of(part.predicates, [](const std::vector<IntervalSpec>& intervals) {
    return std::ranges::all_of(intervals, IsParallelSafeInterval);
  });
}

bool IsSummedExactly(const Aggregate& sum) {
  const types::DataType& type = sum.args[0]->type();
  if (sum.type.id != types::TypeId::kDecimal) return false;
  return type.IsInteger() ||
         (type.id == types::TypeId::kDecimal && type.precision <= kMaxExactlySummedDigits);
}

bool CombinesExactly(const Aggregate& aggregate) {
  using enum plan::AggregateKind;
  if (!AreParallelSafe(aggregate.args)) return false;
  switch (aggregate.kind) {
    case kMin:
    case kMax:
      return true;
    case kCountStar:
    case kCount:
      return !aggregate.distinct;
    case kSum:
    case kAvg:
      return !aggregate.distinct && IsSummedExactly(aggregate);
    case kBitAnd:
    case kBitOr:
    case kBitXor:
      return !aggregate.distinct && !aggregate.type.IsString();
    default:
      return false;
  }
}

}  // namespace

bool AreParallelSafe(std::span<Expression* const> expressions) {
  return std::ranges::all_of(expressions, IsParallelSafeTree);
}

bool IsParallelSafe(const TableAccess& access) {
  const catalog::TableDef& table = *access.table;
  const AccessPath& path = access.path;
  return access.lock == txn::LockMode::kNone && !table.temporary && !table.as_of &&
         !table.merge.active && path.ReadsRanges() &&
         std::ranges::all_of(
             path.alternatives,
             [](const auto& parts) { return std::ranges::all_of(parts, IsParallelSafeKeyPart); }) &&
         std::ranges::all_of(path.parts, IsParallelSafeKeyPart) &&
         std::ranges::all_of(path.partition_parts, IsParallelSafeKeyPart);
}

bool IsDivisible(const plan::TableScan& scan) {
  return !scan.access.path.unique_point && !scan.access.path.repeats_rows &&
         IsParallelSafe(scan.access) && AreParallelSafe(scan.filters);
}

bool AggregatesInTwoPhases(const plan::Aggregation& node) {
  const QueryBlock& block = *node.block;
  // Without GROUP BY, a part without rows would supply NULL as the first value of a column.
  if (node.in_order || block.rollup || (node.single && !block.first_values.empty())) return false;
  return AreParallelSafe(block.group_by) &&
         std::ranges::all_of(block.aggregates, CombinesExactly) &&
         std::ranges::all_of(block.first_values, IsParallelSafeNode);
}

}  // namespace sixfold::exec
