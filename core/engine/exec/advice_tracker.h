// Connects one statement with the instance's PlanAdvisor: it keeps the advice for the statement
// current, and reports how its executions went.
#pragma once

#include <string_view>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/advice/plan_advisor.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/sql/ast/ast.h"

namespace sixfold::exec {

class AdviceTracker {
 public:
  /// `text` is the source of `tree`, and must outlive the tracker. EXPLAIN gets the advice for the
  /// statement that it explains.
  AdviceTracker(const sql::Statement& tree, std::string_view text);

  const plan::PlanAdvice& advice() const { return advice_; }
  /// Updates advice(), and returns true if it has changed.
  bool Refresh(SessionContext& session);
  /// Reports an execution that has examined `rows` rows, whether or not it has succeeded.
  void RecordExecution(SessionContext& session, const Execution::Overrun& overrun, uint64_t rows);

 private:
  const plan::StatementIdentity& Identity(SessionContext& session);

  std::string_view text_;  // Empty if the statement has no query to plan.
  plan::StatementIdentity identity_;
  plan::PlanAdvice advice_;
  uint64_t advisor_version_ = 0;
  uint64_t executions_ = 0;  // Since the last overrun.
};

}  // namespace sixfold::exec
