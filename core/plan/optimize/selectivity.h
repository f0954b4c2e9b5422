// Which part of a table's rows a condition leaves: by the column's histogram where there is one and
// the value is known, else a guess (cost.h).
#pragma once

namespace sixfold::plan {

class OptimizerContext;
class Expression;
struct QueryBlock;
struct TableRef;

double ConditionSelectivity(OptimizerContext& context, const QueryBlock* block,
                            const TableRef& table, Expression* condition);

}  // namespace sixfold::plan
