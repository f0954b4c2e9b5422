// Rewrites conditions to use hidden columns. A hidden column stores the value of an expression: a
// functional key part, or the partitioning expression. A condition on such an expression is changed
// to read the column, which enables index access and partition pruning. The same applies to indexed
// generated columns, and to the keys of ORDER BY and GROUP BY.
//
//   KEY ((a + b))                   WHERE a + b = 5           uses the index
//   PARTITION BY RANGE (YEAR(d))    WHERE YEAR(d) = 2020      reads one partition
//                                   WHERE d >= '2020-05-01'   reads the partitions from 2020 on
//
// The last case applies to monotonically nondecreasing functions. It adds a condition that the
// original one implies. Rows for which the expression is NULL satisfy the added condition.
#pragma once

namespace sixfold::plan {

class OptimizerContext;
struct QueryBlock;

/// Rewrites the conditions of `block` to use the hidden columns of its base tables.
void SubstituteHiddenColumns(OptimizerContext& context, QueryBlock* block);

}  // namespace sixfold::plan
