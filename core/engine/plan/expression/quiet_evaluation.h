// Evaluates expressions ahead of time, without a trace in the result of the statement.
#pragma once

#include <absl/cleanup/cleanup.h>

#include <utility>

#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::plan {

/// Runs `evaluate` and discards its errors and warnings, which execution reports if it evaluates
/// the same expressions. Returns false if there was an error.
template <typename Function>
bool EvaluateQuietly(ExecutionEnvironment& environment, Function evaluate) {
  types::Diagnostics conditions = std::exchange(environment.diagnostics(), {});
  const absl::Cleanup restore = [&] { environment.diagnostics() = std::move(conditions); };
  try {
    evaluate();
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    return false;
  }
  return true;
}

}  // namespace sixfold::plan
