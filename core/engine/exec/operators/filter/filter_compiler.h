// Translates conditions on a table's columns into typed filters (typed_filters.h).
//
// It understands comparisons, BETWEEN, IN, LIKE and IS NULL between a column and constants, some
// comparisons between two columns, and AND, OR and NOT of those. A filter must select the same
// rows as the expression, and must not hide or add a warning or an error. Therefore:
//
// 1. The compiler evaluates nothing. It uses literals, parameters, and the constant subexpressions
//    that the execution has already evaluated.
// 2. It gives up on a constant that is NULL, or whose conversion raises a warning.
#pragma once

#include <optional>

#include "core/engine/exec/operators/filter/typed_filters.h"
#include "core/engine/exec/plan_names.h"

namespace sixfold::exec {

class Comparison;

/// Compiles conditions for one execution of a plan.
class FilterCompiler {
 public:
  /// `access` describes the table and the slots of its columns. `context` needs no current row.
  FilterCompiler(const TableAccess& access, EvalContext& context)
      : access_(access), context_(context) {}

  /// Returns the filter for `condition`, or null if it must be evaluated as an expression.
  FilterPtr Compile(const Expression& condition) { return Compile(condition, false, 0); }

 private:
  /// If `negated` is true, these return the filter for the rows for which the condition is false.
  FilterPtr Compile(const Expression& condition, bool negated, int depth);
  FilterPtr CompileJunction(const FunctionCall& call, bool negated, int depth);
  FilterPtr CompileBetween(const FunctionCall& call, bool negated);
  FilterPtr CompileIn(const FunctionCall& call, bool negated);
  FilterPtr CompileLike(const FunctionCall& call, bool negated);
  /// Compiles the comparison of the first argument of `call` with the argument `other`.
  FilterPtr CompileComparison(const FunctionCall& call, size_t other, OrderSet orders);

  /// Returns the column of the table that `expression` reads, if it is such a column.
  std::optional<FilterColumn> ColumnOf(const Expression& expression) const;
  /// Returns the value of `expression` if it is a known constant other than NULL.
  std::optional<types::Value> ConstantOf(const Expression& expression) const;

  const TableAccess& access_;
  EvalContext& context_;
};

}  // namespace sixfold::exec
