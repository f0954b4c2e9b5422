// Implements UPDATE performance_schema.setup_consumers SET ENABLED = ..., which monitoring tools
// send during their setup.
//
// Only events_statements_history_long can be switched. The setting applies to this instance and
// lasts until it stops. Switching another consumer gives a warning rather than an error, because
// tools name many consumers at once and need only some of them.
#include "core/engine/types/names.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/monitor/past_statements.h"
#include "core/server/monitoring.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

bool SetsEnabledOfConsumers(const Session& session, const sql::UpdateStatement& update) {
  const auto* target = sql::TryAs<sql::BaseTable>(update.tables);
  if (target == nullptr || target->name.table != "setup_consumers") return false;
  const std::string_view schema = target->name.schema.empty()
                                      ? std::string_view(session.current_schema())
                                      : target->name.schema;
  return EqualNames(schema, "performance_schema") && target->alias.empty() &&
         update.limit == nullptr && update.assignments.size() == 1 &&
         EqualNames(update.assignments[0].column->column, "ENABLED");
}

}  // namespace

bool UpdateConsumers(StatementRunner& runner, const StatementRequest& request,
                     exec::StatementResult* result) {
  const auto& update = sql::As<sql::UpdateStatement>(*request.tree);
  Session& session = runner.session();
  if (!SetsEnabledOfConsumers(session, update)) return false;
  if (!runner.server().accounts().WasGranted(session, catalog::Privilege::kUpdate,
                                             "performance_schema", "setup_consumers")) {
    throw MakeError(ErrorCode::kTableaccessDeniedError, "UPDATE",
                    session.security().bound_account()->account.user, session.host(),
                    "setup_consumers");
  }
  const std::string wanted =
      UpperName(EvaluateExpression(runner, *update.assignments[0].value, request.text).AsText());
  if (wanted != "YES" && wanted != "NO")
    throw MakeError(ErrorCode::kWarnDataTruncated, "ENABLED", 1);
  CollectingSink consumers;
  runner.RunInternal("SELECT NAME, ENABLED FROM performance_schema.setup_consumers", consumers,
                     update.where);
  result->matched_rows = consumers.rows().size();
  for (const std::vector<types::Value>& consumer : consumers.rows()) {
    const std::string_view name = consumer[0].bytes();
    if (consumer[1].bytes() == wanted) continue;
    if (name == "events_statements_history_long") {
      runner.server().monitoring().past_statements().set_long_history_enabled(wanted == "YES");
      ++result->affected_rows;
    } else {
      session.diagnostics().Warn(ErrorCode::kNotSupportedYet, fmt::format("switching {}", name));
    }
  }
  return true;
}

}  // namespace sixfold::server
