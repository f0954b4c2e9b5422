// Estimates the selectivity of conditions.
#pragma once

#include <map>
#include <optional>

#include "core/engine/plan/known_parameters.h"

namespace sixfold::plan {

class OptimizerContext;
class Expression;
struct QueryBlock;
struct TableRef;

/// Returns the estimated fraction of the rows of `table` that satisfy `condition`. Uses the
/// column's histogram if there is one and the compared value is known, and otherwise the defaults
/// of cost.h.
double ConditionSelectivity(OptimizerContext& context, const QueryBlock* block,
                            const TableRef& table, Expression* condition);

/// Tests conditions on samples of the rows of their tables, and caches the outcomes. All conditions
/// on a table see the same rows, so combining the outcomes accounts for their correlation.
class ConditionSamples {
 public:
  explicit ConditionSamples(OptimizerContext& context) : context_(context) {}

  /// Returns the outcome of `condition`, which reads no other table of the block than `table`.
  /// Returns null if it cannot be tested. It must be called before slots are assigned.
  const SampleOutcome* Test(const TableRef& table, Expression* condition);
  /// Returns the estimated fraction of a table's rows for which `outcome` stands.
  static double Selectivity(const SampleOutcome& outcome);

 private:
  std::optional<SampleOutcome> Evaluate(const TableRef& table, Expression* condition);

  OptimizerContext& context_;
  std::map<const Expression*, std::optional<SampleOutcome>> outcomes_;
};

}  // namespace sixfold::plan
