#include "core/engine/plan/optimize/prediction/prediction_planner.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/expression/precomputed.h"
#include "core/engine/plan/optimize/access/sargs.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/plan/optimize/join_variables.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/optimize/prediction/precomputation.h"
#include "core/engine/plan/physical/row_nodes.h"

namespace sixfold::plan {
namespace {

/// Holds the places in which a block stores some of its expressions.
using ExpressionPlaces = std::vector<Expression**>;

void AppendPlaces(std::span<Expression*> expressions, ExpressionPlaces* places) {
  for (Expression*& expression : expressions) places->push_back(&expression);
}

ExpressionPlaces GroupingInputs(QueryBlock& block) {
  ExpressionPlaces places;
  AppendPlaces(block.group_by, &places);
  for (Aggregate& aggregate : block.aggregates) {
    AppendPlaces(aggregate.args, &places);
    for (SortKey& key : aggregate.order_by) places.push_back(&key.expression);
  }
  return places;
}

ExpressionPlaces WindowInputs(QueryBlock& block) {
  ExpressionPlaces places;
  for (WindowCall& window : block.windows) {
    AppendPlaces(window.args, &places);
    AppendPlaces(window.partition_by, &places);
    for (SortKey& key : window.order_by) places.push_back(&key.expression);
  }
  return places;
}

void UndoPrecomputation(QueryBlock& block) {
  ExpressionPlaces places = GroupingInputs(block);
  for (Expression** place : WindowInputs(block)) places.push_back(place);
  for (auto* list : {&block.conditions, &block.having, &block.output}) AppendPlaces(*list, &places);
  for (Expression** place : places) Precomputation::Undo(*place);
}

/// Returns the number of rows to buffer so that each model of `node` receives full batches.
uint32_t RowsToBuffer(const Predict& node) {
  // A request to Comprehend holds one language, so the buffer must hold several batches.
  constexpr uint32_t kSentimentBatches = 40;
  uint32_t rows = 1;
  for (const PredictStep& step : node.steps) {
    const StoredCallExpr* call = AsModelCall(step.target->inner());
    if (call == nullptr) continue;
    const RemoteModel& model = *call->function().model;
    const bool is_sentiment =
        model.kind == ModelKind::kSentiment || model.kind == ModelKind::kSentimentConfidence;
    rows = std::max(rows, model.max_batch_rows * (is_sentiment ? kSentimentBatches : 1));
  }
  return rows;
}

void InheritEstimates(const PlanNode& child, PlanNode* node) {
  node->estimated_rows = child.estimated_rows;
  node->estimated_cost = child.estimated_cost;
}

}  // namespace

bool IsDeferredModelCondition(Expression* condition, const QueryBlock* block) {
  if (!CallsModel(condition)) return false;
  if (!IsCallOf(condition, "=") && !IsCallOf(condition, "<=>")) return true;
  const auto sides = static_cast<const FunctionCall*>(condition)->args();
  const TableMask left = TablesOf(sides[0], block), right = TablesOf(sides[1], block);
  if (left == 0 || right == 0 || (left & right) != 0) return true;
  // The equality is not needed as a join key if another one connects the two sides.
  return std::ranges::any_of(block->conditions, [&](Expression* other) {
    const TableMask tables = TablesOf(other, block);
    return IsCallOf(other, "=") && (tables & left) != 0 && (tables & right) != 0 &&
           !CallsModel(other);
  });
}

PredictionPlanner::PredictionPlanner(OptimizerContext& context, QueryBlock* block)
    : arena_(context.arena()), block_(*block) {
  if (!context.memory().calls_model) return;
  if (block->root != nullptr) UndoPrecomputation(*block);
  // If conditions share variables with the select list, rows must pass through one at a time.
  const JoinVariables variables(*block);
  const auto uses_variables = [&](Expression* condition) { return variables.UsedBy(condition); };
  enabled_ = std::ranges::none_of(block->conditions, uses_variables) &&
             std::ranges::none_of(block->having, uses_variables);
}

bool PredictionPlanner::OutputCallsModel() const {
  return enabled_ && std::ranges::any_of(block_.output, CallsModel);
}

std::vector<Expression*> PredictionPlanner::TakeModelConditions(
    std::vector<Expression*>* conditions) const {
  if (!enabled_) return {};
  const auto first =
      std::stable_partition(conditions->begin(), conditions->end(), std::not_fn(CallsModel));
  std::vector<Expression*> taken(first, conditions->end());
  conditions->erase(first, conditions->end());
  return taken;
}

const PlanNode* PredictionPlanner::PlanConditions(const PlanNode* root,
                                                  std::span<Expression* const> conditions,
                                                  uint32_t* width) {
  for (Expression* condition : conditions) {
    const PlanNode* input = PlanExpressions(root, {&condition, 1}, width);
    auto* filter = arena_->New<Filter>(input, std::vector<Expression*>{condition}, 0, *width);
    InheritEstimates(*input, filter);
    root = filter;
  }
  return root;
}

const PlanNode* PredictionPlanner::PlanGroupingInputs(const PlanNode* root, uint32_t* width) {
  if (!enabled_) return root;
  root = PlanCalls(root, GroupingInputs(block_), width);
  calls_.clear();  // Grouping replaces all slots.
  return root;
}

const PlanNode* PredictionPlanner::PlanWindowInputs(const PlanNode* root, uint32_t* width) {
  return enabled_ ? PlanCalls(root, WindowInputs(block_), width) : root;
}

const PlanNode* PredictionPlanner::PlanExpressions(const PlanNode* root,
                                                   std::span<Expression*> expressions,
                                                   uint32_t* width) {
  if (!enabled_ || root == nullptr) return root;
  ExpressionPlaces places;
  AppendPlaces(expressions, &places);
  return PlanCalls(root, places, width);
}

const PlanNode* PredictionPlanner::PlanCalls(const PlanNode* root,
                                             std::span<Expression** const> expressions,
                                             uint32_t* width) {
  const JoinVariables variables(block_);
  const bool assigns = std::ranges::any_of(
      expressions, [](Expression** place) { return HasNode<AssignVariableExpr>(*place); });
  auto* node = arena_->New<Predict>(root);
  node->input_width = node->width = *width;
  Precomputation precomputation(arena_, node, &calls_);
  for (Expression** place : expressions) {
    const bool depends_on_order =
        variables.UsedBy(*place) ||
        (assigns && HasNode<AssignVariableExpr, UserVariableExpr>(*place));
    if (!depends_on_order) precomputation.AddCalls(*place);
  }
  if (node->steps.empty()) return root;
  node->buffer_rows = RowsToBuffer(*node);
  if (streams_to_limit_) {
    node->limit = block_.limit;
    node->offset = block_.offset;
  }
  InheritEstimates(*root, node);
  has_predict_node_ = true;
  *width = node->width;
  return node;
}

void PredictionPlanner::Explain() const {
  if (!has_predict_node_ || block_.steps.empty()) return;
  std::string& extra = block_.steps.back().extra;
  extra += extra.empty() ? "Batched machine learning" : "; Batched machine learning";
}

}  // namespace sixfold::plan
