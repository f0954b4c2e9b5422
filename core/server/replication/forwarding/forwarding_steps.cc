#include "core/server/replication/forwarding/forwarding_steps.h"

#include "core/engine/sql/ast/ast.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/session/session.h"

namespace sixfold::server {

ForwardingWait::ForwardingWait(Session& session, std::string state, txn::WaitFor what)
    : activity_(session.activity()) {
  if (txn::Transaction* open = session.transaction_state().current()) open->ReleaseViews();
  previous_state_ = activity_.ExchangeState(std::move(state));
  activity_.set_waits_for(what);
}

ForwardingWait::~ForwardingWait() {
  activity_.set_waits_for(txn::WaitFor::kNothing);
  activity_.ExchangeState(std::move(previous_state_));
}

forwarding::ForwardedStatement ForwardedForm(const StatementRequest& request) {
  forwarding::ForwardedStatement statement{.text = request.statement_text,
                                           .is_prepared = request.instance != 0};
  // The parameters of a cached plan are literals, which the text still contains.
  if (!statement.is_prepared) return statement;
  statement.prepared_sql_mode = request.prepared_sql_mode;
  statement.parameters.assign(request.parameters.begin(), request.parameters.end());
  if (const sql::ExecuteStatement* execute = request.execute)
    statement.using_variables.assign(execute->using_variables.begin(),
                                     execute->using_variables.end());
  return statement;
}

void ReplaceConditions(types::Diagnostics& diagnostics, const forwarding::Completion& completion) {
  diagnostics.Clear();
  for (const types::Condition& condition : completion.conditions)
    diagnostics.Add(condition.severity, condition.AsError());
  // The remaining conditions exceed max_error_count, so they are only counted.
  for (size_t i = completion.conditions.size(); i < completion.condition_count; ++i)
    diagnostics.Add(types::Severity::kWarning, ErrorCode::kUnknownError, "");
}

}  // namespace sixfold::server
