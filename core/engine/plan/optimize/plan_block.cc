// Builds the plan of a bound SELECT: joins, grouping, windows, projection, sorting and LIMIT.
#include "core/engine/plan/optimize/plan_block.h"

#include <algorithm>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/expression/stored_call.h"
#include "core/engine/plan/optimize/access/hidden_columns.h"
#include "core/engine/plan/optimize/condition_order.h"
#include "core/engine/plan/optimize/has_node.h"
#include "core/engine/plan/optimize/join_plan.h"
#include "core/engine/plan/optimize/join_variables.h"
#include "core/engine/plan/optimize/optimizer_context.h"
#include "core/engine/plan/optimize/prediction/prediction_planner.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/physical/scans.h"

namespace sixfold::plan {

namespace {

/// Creates a node above `child`, with the child's cost and `factor` times its estimated rows.
template <typename T, typename... Args>
const PlanNode* Stack(Arena* arena, const PlanNode* child, double factor, Args&&... args) {
  T* op = arena->New<T>(child, std::forward<Args>(args)...);
  if (child != nullptr) {
    op->estimated_rows = std::max(1.0, child->estimated_rows * factor);
    op->estimated_cost = child->estimated_cost;
  }
  return op;
}

const PlanNode* PlanWindows(Arena* arena, const PlanNode* root, QueryBlock* block,
                            uint32_t* width) {
  if (block->windows.empty()) return root;
  uint32_t slot = *width;
  for (WindowCall& window : block->windows) {
    for (SlotExpr* reference : window.references) reference->set_slot(slot);
    slot++;
  }
  root = Stack<Window>(arena, root, 1, block, *width);
  *width = slot;
  return root;
}

void AppendExtra(ExplainStep* step, std::string_view text) {
  if (!step->extra.empty()) step->extra += "; ";
  step->extra += text;
}

void AddExplainExtras(QueryBlock* block, const JoinPlanner& planner) {
  if (block->steps.empty()) return;
  ExplainStep& first = block->steps[0];
  const bool hashes_groups = block->grouped && !block->single_group && !planner.groups_in_order();
  const bool temporary = hashes_groups || block->distinct;
  if (temporary) AppendExtra(&first, "Using temporary");
  if (!block->order_by.empty() && !planner.ordered()) AppendExtra(&first, "Using filesort");
}

const PlanNode* PlanLimit(Arena* arena, const PlanNode* root, const QueryBlock* block) {
  if (block->limit == nullptr) return root;
  const auto* count = dynamic_cast<const LiteralExpr*>(block->limit);
  const double rows = std::max(1.0, root->estimated_rows);
  const double factor =
      count == nullptr ? 1 : std::min(1.0, static_cast<double>(count->value().uint_value()) / rows);
  return Stack<Limit>(arena, root, factor, block->limit, block->offset, block->calc_found_rows);
}

const PlanNode* PlanSort(Arena* arena, const PlanNode* root, const QueryBlock* block,
                         uint32_t width, std::vector<SortColumn> columns) {
  return Stack<Sort>(arena, root, 1, width, std::move(columns),
                     block->calc_found_rows ? nullptr : block->limit, block->offset);
}

const PlanNode* PlanOrder(Arena* arena, const PlanNode* root, QueryBlock* block, bool ordered) {
  if (!block->order_by.empty() && !ordered) {
    std::vector<SortColumn> columns;
    for (const QueryBlock::OrderColumn& order : block->order_by) {
      columns.push_back({order.output, order.descending, block->output[order.output]->type()});
    }
    root = PlanSort(arena, root, block, static_cast<uint32_t>(block->output.size()),
                    std::move(columns));
  }
  return PlanLimit(arena, root, block);
}

bool HasExternalEffects(Expression* expression) {
  bool is_external = false;
  WalkExpression(expression, [&is_external](Expression* node) {
    const auto* call = dynamic_cast<const FunctionCall*>(node);
    is_external |= call != nullptr && call->def().has_external_effects;
  });
  return is_external;
}

/// Returns true if the expression may have side effects, so that it matters when and for which rows
/// it is evaluated.
bool HasEffects(Expression* expression) {
  return HasExternalEffects(expression) || HasNode<AssignVariableExpr, StoredCallExpr>(expression);
}

/// Returns true if the select list computes a value that the sort does not need.
bool ComputesMoreThanSortKeys(const QueryBlock& block) {
  for (uint32_t i = 0; i < block.output.size(); i++) {
    const auto is_this_item = [&](const auto& order) { return order.output == i; };
    if (dynamic_cast<const ColumnExpr*>(block.output[i]) == nullptr &&
        std::ranges::none_of(block.order_by, is_this_item))
      return true;
  }
  return false;
}

/// Returns true if the rows must be sorted before the select list is evaluated. MySQL does this,
/// and `SELECT @n := @n + 1 ... ORDER BY ...` relies on it. A row that LIMIT discards must not
/// raise errors or warnings either. In other cases, it is cheaper to sort only the output columns.
bool SortsBeforeOutput(const QueryBlock& block, const PredictionPlanner& predictions) {
  if (block.distinct) return false;
  const bool saves_calls =
      block.limit != nullptr &&
      (predictions.OutputCallsModel() || std::ranges::any_of(block.output, HasExternalEffects));
  if ((block.grouped || !block.windows.empty()) && !saves_calls) return false;
  const auto uses_variables = [&](const QueryBlock::OrderColumn& order) {
    return HasNode<AssignVariableExpr, UserVariableExpr>(block.output[order.output]);
  };
  const bool discards_results = block.limit != nullptr && ComputesMoreThanSortKeys(block);
  return (discards_results || std::ranges::any_of(block.output, HasEffects)) &&
         std::ranges::none_of(block.order_by, uses_variables);
}

/// Appends the sort keys to the rows, which have `width` slots, and sorts them. Then evaluates the
/// select list for the rows that pass LIMIT.
const PlanNode* PlanOrderThenOutput(Arena* arena, const PlanNode* root, const QueryBlock* block,
                                    uint32_t width, PredictionPlanner& predictions) {
  std::vector<Expression*> keys, keyed, output = block->output;
  for (const QueryBlock::OrderColumn& order : block->order_by) keys.push_back(output[order.output]);
  root = predictions.PlanExpressions(root, keys, &width);
  for (uint32_t slot = 0; slot < width; slot++)
    keyed.push_back(arena->New<SlotExpr>(slot, 0, types::DataType()));
  std::vector<SortColumn> columns;
  for (const QueryBlock::OrderColumn& order : block->order_by) {
    Expression* key = keys[columns.size()];
    const auto slot = static_cast<uint32_t>(keyed.size());
    keyed.push_back(key);
    columns.push_back({slot, order.descending, key->type()});
    output[order.output] = arena->New<SlotExpr>(slot, 0, key->type());
  }
  auto keyed_width = static_cast<uint32_t>(keyed.size());
  root = Stack<Project>(arena, root, 1, std::move(keyed));
  root = PlanSort(arena, root, block, keyed_width, std::move(columns));
  root = predictions.PlanExpressions(PlanLimit(arena, root, block), output, &keyed_width);
  return Stack<Project>(arena, root, 1, std::move(output));
}

/// Returns true if `conditions` use variables that `block` assigns. Each row must then reach the
/// select list before the conditions are evaluated for the next one.
bool SharesVariables(const QueryBlock& block, const std::vector<Expression*>& conditions) {
  const JoinVariables variables(block);
  return std::ranges::any_of(conditions, [&](Expression* e) { return variables.UsedBy(e); });
}

/// Filters rows of `*width` slots by `conditions`, of which those that call a model come last.
/// `selectivity` is the estimated fraction of the rows that pass.
const PlanNode* PlanFilters(Arena* arena, const PlanNode* root, const QueryBlock& block,
                            std::vector<Expression*> conditions, double selectivity,
                            bool stops_early, uint32_t* width, PredictionPlanner& predictions) {
  const std::vector<Expression*> last = predictions.TakeModelConditions(&conditions);
  if (!conditions.empty()) {
    root =
        Stack<Filter>(arena, root, selectivity, conditions, 0, *width,
                      SharesVariables(block, conditions) || NeedsRowByRow(conditions, stops_early));
  }
  return predictions.PlanConditions(root, last, width);
}

const PlanNode* PlanNodes(OptimizerContext& context, QueryBlock* block,
                          PredictionPlanner& predictions) {
  Arena* arena = context.arena();
  JoinPlanner planner(context, block);
  std::vector<Expression*> rest;
  const PlanNode* root = planner.Plan(&rest);
  uint32_t width = block->joined_width;
  const bool needs_input =
      !rest.empty() || block->grouped || !block->having.empty() || !block->windows.empty();
  if (root == nullptr && needs_input) root = arena->New<SingleRow>();
  const bool is_ordered = block->order_by.empty() || planner.ordered();
  if (is_ordered && !block->grouped && block->windows.empty() && !block->calc_found_rows)
    predictions.set_streams_to_limit();
  root = PlanFilters(arena, root, *block, std::move(rest), 1, planner.MayStopEarly(), &width,
                     predictions);
  if (planner.first_row_suffices()) {
    root = Stack<Limit>(arena, root, 0, context.IntLiteral(1), static_cast<Expression*>(nullptr),
                        false);
  }
  if (block->grouped) {
    root = predictions.PlanGroupingInputs(root, &width);
    root = Stack<Aggregation>(arena, root, block->single_group ? 0 : 0.1, block,
                              block->single_group, planner.groups_in_order());
    width = static_cast<uint32_t>(block->group_by.size() + block->aggregates.size() +
                                  block->first_values.size());
  }
  root = PlanFilters(arena, root, *block, block->having, 0.5, is_ordered && block->limit != nullptr,
                     &width, predictions);
  root = predictions.PlanWindowInputs(root, &width);
  root = PlanWindows(arena, root, block, &width);
  AddExplainExtras(block, planner);
  // Do not evaluate the select list for rows that LIMIT skips. It may be slow or have side effects.
  const bool ends_early = root != nullptr && !block->distinct && is_ordered;
  if (root != nullptr && !ends_early && SortsBeforeOutput(*block, predictions))
    return PlanOrderThenOutput(arena, root, block, width, predictions);
  if (ends_early) root = PlanLimit(arena, root, block);
  if (root != nullptr && block->distinct && block->limit != nullptr && planner.MayStopEarly() &&
      ComputesMoreThanSortKeys(*block))
    root = Stack<Filter>(arena, root, 1, std::vector<Expression*>(), 0, width, /*each_row=*/true);
  std::vector<Expression*> output = block->output;
  root = predictions.PlanExpressions(root, output, &width);
  root = Stack<Project>(arena, root, 1, std::move(output));
  if (block->distinct) {
    std::vector<types::DataType> types;
    for (uint32_t i = 0; i < block->visible; i++) types.push_back(block->output[i]->type());
    root = Stack<Distinct>(arena, root, 0.5, static_cast<uint32_t>(block->output.size()),
                           std::move(types), planner.ordered());
  }
  if (ends_early) return root;
  return PlanOrder(arena, root, block, planner.ordered());
}

}  // namespace

const PlanNode* PlanBlock(OptimizerContext& context, QueryBlock* block) {
  if (block->root == nullptr) context.memory().blocks.push_back(block);
  block->steps.clear();
  block->assumptions.clear();
  PredictionPlanner predictions(context, block);
  if (context.memory().optimized) SubstituteHiddenColumns(context, block);
  OrderConditions(block);
  block->root = PlanNodes(context, block, predictions);
  predictions.Explain();
  return block->root;
}

}  // namespace sixfold::plan
