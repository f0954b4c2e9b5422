// Identifies and copies movable conditions, which have the same meaning wherever the values of
// their columns are available. These are comparisons, BETWEEN, IN lists, LIKE and NULL tests over
// columns and constants, and their combinations with NOT, AND and OR.
#pragma once

#include <functional>

#include "core/engine/plan/expression/expression.h"

namespace sixfold::plan {

class OptimizerContext;
class ColumnExpr;
class FunctionCall;

/// Returns true for AND, OR and NOT.
bool IsConnective(const FunctionCall& call);
/// Returns true for comparisons, BETWEEN, IN, LIKE and NULL tests.
bool IsPredicate(const FunctionCall& call);

/// Returns true if a comparison with `other` has the same result for all values of `column` that
/// are equal to each other. For strings, it must use the column's collation.
bool ComparesAsColumn(const ColumnExpr& column, const Expression& other);

/// Returns true if `condition` is movable. Strings must be compared in their column's collation, so
/// that, except for LIKE, the condition has the same result for all values that are equal.
bool IsMovable(Expression* condition);

/// Returns true if the condition can have different results for equal values. For example, LIKE
/// distinguishes 'a' from 'a '.
bool DistinguishesEqualValues(Expression* movable);

/// Returns true if a value is represented and compared in the same way in both types.
bool HoldSameValues(const types::DataType& a, const types::DataType& b);

/// Returns a new node that replaces a column in another place, or null if there is no replacement.
using ColumnSubstitute = std::function<Expression*(const ColumnExpr&)>;

/// Returns a copy of the condition with each column replaced by its substitute. The copy shares the
/// constants of the original. Returns null if a column has no substitute that holds the same
/// values.
Expression* SubstituteColumns(OptimizerContext& context, Expression* movable,
                              const ColumnSubstitute& substitute);

}  // namespace sixfold::plan
