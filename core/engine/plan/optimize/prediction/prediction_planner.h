// Defines PredictionPlanner, which places the Predict nodes of a query block so that its machine
// learning functions are called in batches and for as few rows as possible.
//
// 1. A condition that calls a model is evaluated after the joins and after all other conditions.
//    Each such condition has its own Predict node, which sees only the rows that passed so far.
// 2. The calls of grouping, windows, sorting and the select list are made just before that stage.
// 3. A call that has no Predict node is made for each row on its own. This applies to join
//    conditions, and to expressions with user variables that the query assigns.
//
// If the statement calls no model, the planner does nothing.
#pragma once

#include <span>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/plan/physical/predict.h"

namespace sixfold::plan {

class OptimizerContext;
struct QueryBlock;

/// Returns true if `condition`, a conjunct of the WHERE clause of `block`, calls a model and must
/// be evaluated after the joins. An equality that joins tables is not deferred, because the join
/// would become a cross product.
bool IsDeferredModelCondition(Expression* condition, const QueryBlock* block);

/// Each Plan...() function takes the plan so far as `root` and the number of slots in its rows as
/// `*width`. It returns the new root and updates `*width`.
class PredictionPlanner {
 public:
  /// Restores the expressions that an earlier planning of `block` has replaced.
  PredictionPlanner(OptimizerContext& context, QueryBlock* block);

  /// Returns true if the select list or a sort key calls a model.
  bool OutputCallsModel() const;
  /// Declares that the rows reach LIMIT without a sort, so that the query may end early.
  void set_streams_to_limit() { streams_to_limit_ = true; }

  /// Removes the conditions that call a model from `*conditions` and returns them.
  std::vector<Expression*> TakeModelConditions(std::vector<Expression*>* conditions) const;
  /// Adds a Predict node and a Filter node for each of `conditions`.
  const PlanNode* PlanConditions(const PlanNode* root, std::span<Expression* const> conditions,
                                 uint32_t* width);
  /// Plans the calls in the group keys and in the arguments of aggregates.
  const PlanNode* PlanGroupingInputs(const PlanNode* root, uint32_t* width);
  /// Plans the calls in the arguments, partitions and orders of window functions.
  const PlanNode* PlanWindowInputs(const PlanNode* root, uint32_t* width);
  /// Plans the calls in `expressions`, which the next node evaluates. `root` may be null.
  const PlanNode* PlanExpressions(const PlanNode* root, std::span<Expression*> expressions,
                                  uint32_t* width);

  /// Adds the batching to the block's EXPLAIN rows.
  void Explain() const;

 private:
  const PlanNode* PlanCalls(const PlanNode* root, std::span<Expression** const> expressions,
                            uint32_t* width);

  Arena* arena_;
  QueryBlock& block_;
  bool enabled_ = false;
  bool streams_to_limit_ = false;
  bool has_predict_node_ = false;
  std::vector<PrecomputedExpr*> calls_;  // The calls that have slots in the current rows.
};

}  // namespace sixfold::plan
