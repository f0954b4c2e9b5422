// Executes SHOW WARNINGS, SHOW ERRORS and their COUNT(*) forms.
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/text/message_text.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/session/session.h"
#include "core/server/statements/show/show_statements.h"

namespace sixfold::server {

exec::StatementResult ShowWarnings(StatementContext& context, const sql::ShowStatement& show) {
  ResultRows rows(context.sink, {{"Level", 7}, {"Code", 5, ResultType::kInt}, {"Message", 512}});
  const bool errors_only = show.show == sql::ShowKind::kErrors;
  uint64_t skip = 0;
  uint64_t remaining = UINT64_MAX;
  if (show.has_limit) {
    if (show.limit.offset != nullptr) {
      skip = EvaluateConstant(context.runner, *show.limit.offset, context.text).AsUint();
    }
    if (show.limit.count != nullptr) {
      remaining = EvaluateConstant(context.runner, *show.limit.count, context.text).AsUint();
    }
  }
  const auto conditions = context.session.diagnostics().conditions();
  for (const types::Condition& condition : conditions) {
    if (errors_only && condition.severity != types::Severity::kError) continue;
    if (skip > 0) {
      --skip;
      continue;
    }
    if (remaining-- == 0) break;
    const char* level = condition.severity == types::Severity::kNote      ? "Note"
                        : condition.severity == types::Severity::kWarning ? "Warning"
                                                                          : "Error";
    rows.Add({level, static_cast<uint64_t>(condition.code),
              types::WellFormedMessage(condition.message)});
  }
  return rows.Finish();
}

exec::StatementResult ShowCount(StatementContext& context, const sql::ShowStatement& show) {
  const bool errors = show.show == sql::ShowKind::kCountErrors;
  ResultRows rows(context.sink, {{errors ? "@@session.error_count" : "@@session.warning_count", 21,
                                  ResultType::kBigInt, Nulls::kNullable}});
  const types::Diagnostics& diagnostics = context.session.diagnostics();
  rows.Add({static_cast<uint64_t>(errors ? diagnostics.errors() : diagnostics.total())});
  return rows.Finish();
}

}  // namespace sixfold::server
