#include "core/engine/plan/optimize/selectivity.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/plan/optimize/cost.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/types/key_codec.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::plan {

namespace {

const LiteralExpr* KnownValue(Expression* expression) {
  Expression* bare = Unwrap(expression);
  if (const auto* parameter = dynamic_cast<const ParameterExpr*>(bare)) return parameter->example();
  return dynamic_cast<const LiteralExpr*>(bare);
}

class HistogramEstimator {
 public:
  HistogramEstimator(OptimizerContext& context, const QueryBlock* block, const TableRef& table)
      : context_(context), block_(block), table_(table) {}

  /// Returns the selectivity of `call`, or nullopt if no histogram applies.
  std::optional<double> Of(const FunctionCall& call) {
    const std::string_view name = call.def().name;
    const auto args = call.args();
    if (args.empty()) return std::nullopt;
    if (name == "is null" || name == "is not null") {
      if (!Find(args[0])) return std::nullopt;
      return name == "is null" ? histogram_->nulls : 1 - histogram_->nulls;
    }
    if (name == "in") return OfList(args);
    if (name == "between") {
      if (!Find(args[0])) return std::nullopt;
      const auto low = Below(args[1], false), high = Below(args[2], true);
      return low && high ? std::optional(std::max(0.0, *high - *low)) : std::nullopt;
    }
    return OfComparison(name, args);
  }

 private:
  bool Find(Expression* operand) {
    const ColumnExpr* column = ColumnOf(operand, block_);
    if (column == nullptr || column->table() != &table_ ||
        column->ordinal() >= table_.table->columns.size()) {
      return false;
    }
    column_ = &table_.table->columns[column->ordinal()];
    histogram_ = context_.session().transaction().catalog().Histogram(*table_.table, *column_);
    return histogram_ != nullptr;
  }

  std::optional<std::string> KeyOf(Expression* operand) {
    const LiteralExpr* literal = KnownValue(operand);
    if (literal == nullptr || literal->value().is_null()) return std::nullopt;
    types::ConversionContext conversion;
    conversion.time_zone = &types::TimeZone::Utc();
    conversion.arena = context_.arena();
    const types::Value value =
        ConvertToType(literal->value(), literal->type(), column_->type, conversion);
    if (value.is_null()) return std::nullopt;
    std::string key;
    types::AppendKeyPart(value, column_->type, {}, &key);
    return key;
  }

  std::optional<double> Below(Expression* operand, bool inclusive) {
    const std::optional<std::string> key = KeyOf(operand);
    if (!key) return std::nullopt;
    return histogram_->Below(*key, inclusive);
  }

  std::optional<double> OfList(std::span<Expression* const> args) {
    if (!Find(args[0])) return std::nullopt;
    double sum = 0;
    for (Expression* item : args.subspan(1)) {
      const std::optional<std::string> key = KeyOf(item);
      if (!key) return std::nullopt;
      sum += histogram_->Equal(*key);
    }
    return std::min(sum, 1.0);
  }

  std::optional<double> OfComparison(std::string_view name, std::span<Expression* const> args) {
    static constexpr std::string_view kComparisons[] = {"=", "<=>", "<>", "<", "<=", ">", ">="};
    if (args.size() != 2 || !std::ranges::contains(kComparisons, name)) {
      return std::nullopt;
    }
    const bool swapped = !Find(args[0]);
    if (swapped && !Find(args[1])) return std::nullopt;
    Expression* value = args[swapped ? 0 : 1];
    const std::optional<std::string> key = KeyOf(value);
    if (!key) return std::nullopt;
    const double present = 1 - histogram_->nulls;
    if (name == "=" || name == "<=>") return histogram_->Equal(*key);
    if (name == "<>") return present - histogram_->Equal(*key);
    const bool less = (name[0] == '<') != swapped;
    const bool inclusive = name.size() == 2;
    return less ? histogram_->Below(*key, inclusive)
                : present - histogram_->Below(*key, !inclusive);
  }

  OptimizerContext& context_;
  const QueryBlock* block_;
  const TableRef& table_;
  const catalog::ColumnDef* column_ = nullptr;
  std::shared_ptr<const catalog::Histogram> histogram_;
};

/// Returns true if `node` may be evaluated for sampled rows of `table` during planning: it is
/// cheap, has no side effects and needs no state.
bool CanEvaluateOnSample(const Expression* node, const TableRef& table) {
  static constexpr std::string_view kFunctions[] = {
      "=",        "<=>",       "<>",      "<",     "<=",       ">",           ">=",
      "and",      "or",        "not",     "in",    "between",  "like",        "is null",
      "is true",  "+",         "-",       "*",     "%",        "unary minus", "is not null",
      "date_add", "date_sub",  "extract", "date",  "year",     "month",       "left",
      "substr",   "substring", "lower",   "upper", "coalesce", "ifnull"};
  if (const auto* column = dynamic_cast<const ColumnExpr*>(node)) {
    return column->table() == &table && column->depth() == 0 &&
           column->ordinal() < table.table->columns.size();
  }
  if (const auto* call = dynamic_cast<const FunctionCall*>(node))
    return std::ranges::contains(kFunctions, call->def().name);
  return dynamic_cast<const LiteralExpr*>(node) != nullptr ||
         dynamic_cast<const ParameterExpr*>(node) != nullptr ||
         dynamic_cast<const ConstantExpr*>(node) != nullptr;
}

}  // namespace

const SampleOutcome* ConditionSamples::Test(const TableRef& table, Expression* condition) {
  const auto [entry, is_new] = outcomes_.try_emplace(condition);
  if (is_new) entry->second = Evaluate(table, condition);
  return entry->second ? &*entry->second : nullptr;
}

std::optional<SampleOutcome> ConditionSamples::Evaluate(const TableRef& table,
                                                        Expression* condition) {
  if (table.kind != TableKind::kBase || context_.range_counter() == nullptr) return std::nullopt;
  bool can_evaluate = true;
  std::vector<ColumnExpr*> references;
  WalkExpression(condition, [&](Expression* node) {
    can_evaluate = can_evaluate && CanEvaluateOnSample(node, table);
    if (auto* column = dynamic_cast<ColumnExpr*>(node)) references.push_back(column);
  });
  if (!can_evaluate) return std::nullopt;
  // These slots are provisional. JoinPlanner assigns the real ones once it has chosen the order.
  std::vector<uint32_t> columns;
  for (ColumnExpr* reference : references) {
    const auto found = std::ranges::find(columns, reference->ordinal());
    reference->set_slot(static_cast<uint32_t>(found - columns.begin()));
    if (found == columns.end()) columns.push_back(reference->ordinal());
  }
  // Like an index dive, the outcome is valid only for the current values of the parameters.
  context_.memory().volatile_plan |= HasNode<ParameterExpr>(condition);
  return context_.range_counter()->TestSample(*table.table, columns, condition,
                                              context_.memory().constant_count);
}

double ConditionSamples::Selectivity(const SampleOutcome& outcome) {
  // Rows outside the sample may match even if none in it does.
  return std::max(0.5, static_cast<double>(outcome.matches.count())) / outcome.rows;
}

double ConditionSelectivity(OptimizerContext& context, const QueryBlock* block,
                            const TableRef& table, Expression* condition) {
  constexpr double kMinSelectivity = 0.0001;  // A histogram may be out of date.
  const auto* call = dynamic_cast<const FunctionCall*>(Unwrap(condition));
  if (call != nullptr && table.kind == TableKind::kBase) {
    if (const auto part = HistogramEstimator(context, block, table).Of(*call))
      return std::clamp(*part, kMinSelectivity, 1.0);
  }
  return FilterSelectivity(IsCallOf(condition, "="));
}

}  // namespace sixfold::plan
