// Result types of aggregates and window functions.
#pragma once

#include <span>

#include "core/plan/expression/expression.h"
#include "core/plan/query/block.h"

namespace sixfold::plan {

class SessionContext;

/// A binary string that is no number written as x'…' or b'…': bit operations take its bytes.
bool IsByteString(const types::DataType& type);

types::DataType AggregateType(AggregateKind kind, std::span<Expression* const> args,
                              SessionContext& session);
types::DataType WindowType(sql::AggregateFunction function, std::span<Expression* const> args);
/// Both would give the same result, so one computation serves both.
bool SameAggregate(const Aggregate& a, const Aggregate& b);

}  // namespace sixfold::plan
