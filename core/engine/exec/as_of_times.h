// Evaluates the AS OF TIMESTAMP clauses of a statement while it is planned.
//
// The definitions that such a statement reads depend on its times, and the times can depend on
// parameters, user variables and NOW(). The statement is therefore planned again for each
// execution, and never before (see PreparedStatement::ResolveAsOf()).
//
// The errors are:
//
//   ER_WRONG_ARGUMENTS (1210)     the expression is not constant for the statement
//   ER_WRONG_VALUE (1525)         the value is NULL or is not a valid date and time
//   ER_DATA_OUT_OF_RANGE (1690)   the time is in the future or before the backtrack window
//   ER_FEATURE_DISABLED (1289)    the volume has no backtrack window
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/known_parameters.h"

namespace sixfold::exec {

class AsOfTimes final : public plan::AsOfResolver {
 public:
  /// `text` is the source of the statement, and `parameters` has the values for this execution.
  AsOfTimes(SessionContext& session, std::string_view text, std::span<const Parameter> parameters)
      : session_(session), text_(text), parameters_(parameters) {}

  plan::AsOfPoint Resolve(const sql::Expression& time) override;

  /// Returns the earliest time that was resolved, in microseconds since 1970, if there was any.
  std::optional<int64_t> earliest_us() const { return earliest_us_; }

 private:
  /// Returns the value of `time` in microseconds since 1970.
  int64_t Evaluate(const sql::Expression& time) const;

  SessionContext& session_;
  const std::string_view text_;
  const std::span<const Parameter> parameters_;
  std::optional<int64_t> earliest_us_;
};

/// Throws ER_DATA_OUT_OF_RANGE (1690) if the backtrack window now begins after `time_us`.
void RequireNotBeforeWindow(SessionContext& session, int64_t time_us);

}  // namespace sixfold::exec
