#include "core/server/dispatch/plan_runner.h"

#include <absl/cleanup/cleanup.h>

#include "core/engine/exec/statement.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/dispatch/transaction_bracket.h"
#include "core/server/monitor/optimizer_traces.h"
#include "core/server/monitor/statement_monitor.h"
#include "core/server/monitor/statement_profiles.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/programs/session_programs.h"
#include "core/server/session/session.h"
#include "core/server/session/xa_branch.h"

namespace sixfold::server {

exec::StatementResult PlanRunner::Run(const StatementRequest& request, exec::ResultSink& sink) {
  switch (request.slot.owner) {
    case PlanSlot::Owner::kNone:
      return Execute(*exec::Prepare(session_, *request.tree, request.text), request, sink);
    case PlanSlot::Owner::kPreparedStatement:
      return RunPrepared(request, sink);
    default:
      return Execute(FindOrBuildPlan(request), request, sink);
  }
}

exec::StatementResult PlanRunner::RunPrepared(const StatementRequest& request,
                                              exec::ResultSink& sink) {
  exec::PreparedStatement& plan = **request.slot.plan;
  const uint32_t outdated = plan.outdated_plans();
  exec::StatementResult result = Execute(plan, request, sink);
  if (plan.outdated_plans() != outdated) session_.counters().Add(Counted::kReprepares);
  return result;
}

exec::PreparedStatement& PlanRunner::FindOrBuildPlan(const StatementRequest& request) {
  std::unique_ptr<exec::PreparedStatement>& plan = *request.slot.plan;
  if (plan != nullptr) return *plan;
  std::vector<types::DataType> types;
  if (request.slot.owner == PlanSlot::Owner::kStoredProgram) {
    for (const plan::Parameter& parameter : request.parameters) types.push_back(parameter.type);
  }
  plan = exec::Prepare(session_, *request.tree, request.text, types);
  return *plan;
}

exec::StatementResult PlanRunner::Execute(exec::PreparedStatement& plan,
                                          const StatementRequest& request, exec::ResultSink& sink) {
  plan.ResolveAsOf(session_, request.parameters);
  if (session_.transaction_state().xa() != nullptr) RequireTablesAllowedInXa(session_, plan);
  if (bracket_.in_function()) RequireUnusedTargets(plan);
  monitor_.AuditTableAccess(plan.tables());
  EnterStage("executing");
  const bool traced = session_.traces().on() && IsTopLevel();
  running_.push_back(&plan);
  const absl::Cleanup pop = [this] { running_.pop_back(); };
  const uint64_t counts = plan.tables().empty() ? 0 : 1;
  absl::Cleanup failed = [&] { session_.counters().Add(Counted::kHandlerRollbacks, counts); };
  exec::StatementResult result = plan.Execute(session_, request.parameters, sink);
  std::move(failed).Cancel();
  session_.counters().Add(Counted::kHandlerCommits, counts);
  if (traced) monitor_.Trace(plan);
  return result;
}

/// Throws if a function or trigger would change a table that an enclosing statement uses.
void PlanRunner::RequireUnusedTargets(const exec::PreparedStatement& plan) const {
  for (const txn::Transaction::NamedTable& target : plan.tables()) {
    if (!target.writes) continue;
    for (const exec::PreparedStatement* outer : running_) {
      for (const txn::Transaction::NamedTable& used : outer->tables()) {
        if (used.is_past || used.table != target.table || used.schema != target.schema) continue;
        throw MakeError(ErrorCode::kCantUpdateUsedTableInSfOrTrg, target.table);
      }
    }
  }
}

bool PlanRunner::IsTopLevel() const { return running_.empty() && programs_.running() == nullptr; }

void PlanRunner::EnterStage(std::string_view stage) {
  if (session_.profiles().in_progress() && IsTopLevel()) session_.profiles().Enter(stage);
}

}  // namespace sixfold::server
