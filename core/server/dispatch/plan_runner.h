// Finds or builds the plan of a query or data change and executes it with core/engine/exec.
//
// Plans nest when a statement calls a stored function or fires a trigger. The PlanRunner keeps the
// stack of running plans, to stop an inner statement from changing a table that an outer one uses.
#pragma once

#include <string_view>
#include <vector>

#include "core/server/dispatch/statement_request.h"

namespace sixfold::server {

class Session;
class SessionPrograms;
class StatementMonitor;
class TransactionBracket;

class PlanRunner {
 public:
  PlanRunner(Session& session, const TransactionBracket& bracket, SessionPrograms& programs,
             StatementMonitor& statement_monitor)
      : session_(session), bracket_(bracket), programs_(programs), monitor_(statement_monitor) {}

  /// Executes the statement and sends its rows to `sink`. Builds a plan first unless `request.slot`
  /// holds one from an earlier execution. The caller must be inside TransactionBracket::Run().
  /// Throws SqlError.
  exec::StatementResult Run(const StatementRequest& request, exec::ResultSink& sink);

  /// Records the start of a stage for SHOW PROFILE. Does nothing inside a stored program.
  void EnterStage(std::string_view stage);

 private:
  exec::StatementResult RunPrepared(const StatementRequest& request, exec::ResultSink& sink);
  exec::PreparedStatement& FindOrBuildPlan(const StatementRequest& request);
  exec::StatementResult Execute(exec::PreparedStatement& plan, const StatementRequest& request,
                                exec::ResultSink& sink);
  /// Throws if a function or trigger would change a table that an enclosing statement uses.
  void RequireUnusedTargets(const exec::PreparedStatement& plan) const;
  bool IsTopLevel() const;

  Session& session_;
  const TransactionBracket& bracket_;
  SessionPrograms& programs_;
  StatementMonitor& monitor_;
  std::vector<exec::PreparedStatement*> running_;  // The outermost plan comes first.
};

}  // namespace sixfold::server
