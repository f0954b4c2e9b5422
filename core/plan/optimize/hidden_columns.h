// Hidden columns hold the values of expressions: those of functional keys, and the one that decides
// a row's partition. A condition over such an expression reads the column instead, and so can use
// the key and leave partitions out.
//
//   KEY ((a + b))                     WHERE a + b = 5               its key
//   PARTITION BY RANGE (YEAR(d))      WHERE YEAR(d) = 2020          one partition
//                                     WHERE d >= '2020-05-01'       those from 2020 on
//
// The last one goes for functions that never fall where their argument rises: it is a further
// condition, implied by the written one. Rows for which the expression is NULL pass it.
#pragma once

namespace sixfold::plan {

class OptimizerContext;
struct QueryBlock;

void ReadHiddenColumns(OptimizerContext& context, QueryBlock* block);

}  // namespace sixfold::plan
