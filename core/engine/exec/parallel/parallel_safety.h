// Decides which parts of a plan a worker of a parallel query may run. Every test lists what is
// known to be safe, so a new kind of expression or aggregate runs serially until it is added here.
#pragma once

#include <span>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/physical/row_nodes.h"
#include "core/engine/plan/physical/scans.h"

namespace sixfold::exec {

/// Returns true if the values of `expressions` depend only on the current row, the parameters and
/// the settings of the session, and evaluating them has no effect other than warnings and errors.
bool AreParallelSafe(std::span<Expression* const> expressions);

/// Returns true if another transaction with the same snapshot can perform the read.
bool IsParallelSafe(const TableAccess& access);

/// Returns true if the scan is safe and can be divided into key ranges.
bool IsDivisible(const plan::TableScan& scan);

/// Returns true if aggregating consecutive parts of the input and combining the results in order
/// yields exactly the result of `node`. That excludes floating-point sums, whose rounding depends
/// on the order of the additions.
bool AggregatesInTwoPhases(const plan::Aggregation& node);

}  // namespace sixfold::exec
