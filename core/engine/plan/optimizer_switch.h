// Reads the system variables that switch optimizations on and off.
#pragma once

namespace sixfold::plan {

class ExecutionEnvironment;
class SessionContext;

/// Returns the value of sixfold_optimizer. If it is off, every statement gets a new plan that
/// follows its text: full table scans, nested loops in the written order, materialized views and
/// subqueries that run for each row. Tests compare optimized plans with these. Every optimization
/// must therefore depend on PlanMemory::optimized.
bool IsOptimizerEnabled(ExecutionEnvironment& environment);

/// Returns true unless the session has turned off the derived_condition_pushdown flag.
bool IsConditionPushdownEnabled(SessionContext& session);

}  // namespace sixfold::plan
