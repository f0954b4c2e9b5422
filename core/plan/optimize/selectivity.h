// Estimates the selectivity of conditions.
#pragma once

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

}  // namespace sixfold::plan
