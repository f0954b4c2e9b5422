// Conditions that mean the same wherever their columns' values are at hand: comparisons, BETWEEN,
// IN lists, LIKE and tests for NULL between columns and constants, and NOT, AND and OR of such.
#pragma once

#include <functional>

#include "core/plan/expression/expression.h"

namespace sixfold::plan {

class OptimizerContext;
class ColumnExpr;

/// Texts have to be compared by their column's collation, so that but for LIKE the condition holds
/// for all of the values that are equal to each other, or for none.
bool IsMovable(Expression* condition);

/// Whether it may hold for one of two equal values alone: 'a' and 'a ' are not alike to LIKE.
bool TellsEqualsApart(Expression* movable);

/// A value of the one type is the same in the other, and is compared in the same way.
bool HoldSameValues(const types::DataType& a, const types::DataType& b);

/// A new node that stands for a column in another place; null: nothing does.
using ColumnSubstitute = std::function<Expression*(const ColumnExpr&)>;

/// A copy of the condition about other columns, which shares its constants. Null where a column has
/// no substitute that holds the same values.
Expression* Moved(OptimizerContext& context, Expression* movable,
                  const ColumnSubstitute& substitute);

}  // namespace sixfold::plan
