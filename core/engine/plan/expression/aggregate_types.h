// Computes the result types of aggregates and window functions.
#pragma once

#include <span>

#include "core/engine/plan/expression/expression.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::plan {

class ExecutionEnvironment;

/// Returns true for a binary string other than a hexadecimal or bit literal. Bit operations treat
/// such a value as bytes rather than as a number.
bool IsByteString(const types::DataType& type);

/// Returns the result type of an aggregate. Throws SqlError if it does not accept the arguments.
types::DataType AggregateType(AggregateKind kind, std::span<Expression* const> args,
                              ExecutionEnvironment& environment);
/// Returns the result type of a window function that is not an aggregate.
types::DataType WindowType(sql::AggregateFunction function, std::span<Expression* const> args);
/// Returns true if both aggregates always have the same result, so that one can be computed for
/// both. Aggregates with ORDER BY are never considered equal.
bool SameAggregate(const Aggregate& a, const Aggregate& b);
/// Returns a number that is the same for two aggregates if SameAggregate() is true for them.
uint64_t HashAggregate(const Aggregate& aggregate);

}  // namespace sixfold::plan
