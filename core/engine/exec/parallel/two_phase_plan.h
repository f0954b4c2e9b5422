// Rewrites an aggregation or a top-N sort as two phases. The partial phase runs on each slice. The
// final phase reads the partial results in the order of the slices and combines them.
//
//   operator           partial phase      final phase
//   COUNT              COUNT              SUM, converted to an integer
//   SUM                SUM                SUM
//   AVG                SUM and COUNT      SUM of each, and their quotient
//   MIN, MAX, BIT_...  the same function  the same function
//   top-N sort         the same sort      the same sort
//
// Both phases are ordinary plan nodes. Those keep the first of several equal values and return
// groups in the order of their first rows, so the result equals that of the original node.
#pragma once

#include <memory>

#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/parallel/fragment.h"

namespace sixfold::exec {

class TwoPhasePlan {
 public:
  /// Rewrites `node`, for which FindFragments() has found a fragment. Returns null if the partial
  /// results would be too large with the parameters of `execution`.
  static std::unique_ptr<TwoPhasePlan> Create(const PlanNode& node, Execution& execution);

  virtual ~TwoPhasePlan() = default;

  virtual const PlanNode& partial_phase() const = 0;
  /// Returns the number of values in a row of the partial phase.
  virtual uint32_t partial_width() const = 0;
  /// Returns the final phase. The cursor of its only child must be replaced with the partial rows.
  virtual const PlanNode& final_phase() const = 0;
  /// Converts a batch of the final phase to a batch of the original node.
  virtual RowBatch* Finish(RowBatch* batch) { return batch; }
};

}  // namespace sixfold::exec
