// Defines Predict, the plan node that calls machine learning functions for many rows at once.
//
// The node lies directly below the node whose expressions contain the calls. It buffers input rows,
// runs its steps on the whole buffer, and returns the rows with the results in additional slots.
// The expressions above read those slots through PrecomputedExpr nodes.
//
// A call in a branch of IF, CASE, COALESCE, AND or OR must be made only for the rows that reach it.
// The operands that decide this are therefore computed by earlier steps, and guard the call's step.
// Thus, no expression is evaluated twice for a row.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/engine/plan/physical/plan_node.h"

namespace sixfold::plan {

class PrecomputedExpr;

/// A test that a row must pass for a step to apply to it.
struct PredictGuard {
  enum class Test : uint8_t { kTrue, kNotTrue, kNotFalse, kNull };
  const Expression* operand = nullptr;
  Test test = Test::kTrue;
};

/// Computes `target` for each row that passes all guards and does not have its value yet.
struct PredictStep {
  std::vector<PredictGuard> guards;
  const PrecomputedExpr* target = nullptr;
};

struct Predict final : PlanNode {
  explicit Predict(const PlanNode* rows) : PlanNode(NodeKind::kPredict), child(rows) {}
  std::string Describe() const override;
  std::vector<const PlanNode*> children() const override { return {child}; }

  const PlanNode* child;
  std::vector<PredictStep> steps;
  uint32_t input_width = 0;  // The number of slots in the input rows.
  uint32_t width = 0;        // The number of slots in the output rows.
  uint32_t buffer_rows = 1;
  /// If `limit` is not null, the query may end after `limit` + `offset` rows. The first buffer then
  /// holds only that many rows, and each following one is larger. `offset` may be null.
  const Expression* limit = nullptr;
  const Expression* offset = nullptr;
};

}  // namespace sixfold::plan
