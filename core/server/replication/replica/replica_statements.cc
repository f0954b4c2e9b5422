#include "core/server/replication/replica/replica_statements.h"

#include <fmt/ranges.h>

#include "core/base/blocking.h"
#include "core/base/work_monitor.h"
#include "core/engine/sql/ast/replica.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

replication::ReplicaOptions EvaluateReplicaOptions(StatementContext& context,
                                                   const sql::ReplicaStatement& statement) {
  replication::ReplicaOptions options;
  for (const sql::ReplicaOption& option : statement.options) {
    options.emplace_back(
        option.name, option.value == nullptr
                         ? fmt::format("{}", fmt::join(option.items, ", "))
                         : EvaluateConstant(context.runner, *option.value, context.text).AsText());
  }
  return options;
}

Replica::FilterRules FilterRulesOf(const sql::ReplicaStatement& statement) {
  Replica::FilterRules rules;
  for (const sql::ReplicaOption& option : statement.options)
    rules.emplace_back(option.name,
                       std::vector<std::string>(option.items.begin(), option.items.end()));
  return rules;
}

/// Returns the note for a statement that found nothing to do.
std::optional<ErrorCode> PerformReplicaAction(Replica& replica,
                                              const sql::ReplicaStatement& statement,
                                              const replication::ReplicaOptions& options) {
  using Action = sql::ReplicaStatement::Action;
  const ReplicaThreads threads{statement.io_thread, statement.sql_thread};
  const BlockingScope blocking;
  const UninterruptibleScope uninterruptible;
  if (statement.action == Action::kChangeSource) replica.ChangeSource(options);
  if (statement.action == Action::kChangeFilter) replica.ChangeFilter(FilterRulesOf(statement));
  if (statement.action == Action::kReset) replica.Reset(statement.all);
  if (statement.action == Action::kResetMaster) replica.ResetGtids();
  if (statement.action == Action::kStart && !replica.Start(threads, options))
    return ErrorCode::kReplicaChannelWasRunning;
  if (statement.action == Action::kStop && !replica.Stop(threads))
    return ErrorCode::kReplicaChannelWasNotRunning;
  return std::nullopt;
}

}  // namespace

exec::StatementResult ControlReplica(StatementContext& context,
                                     const sql::ReplicaStatement& statement) {
  Session& session = context.session;
  if (statement.action == sql::ReplicaStatement::Action::kReset ||
      statement.action == sql::ReplicaStatement::Action::kResetMaster) {
    context.server.accounts().RequireGlobal(session, catalog::Privilege::kReload);
  } else {
    context.server.accounts().RequireDynamic(session, "REPLICATION_SLAVE_ADMIN");
  }
  if (!statement.channel.empty()) {
    if (statement.action == sql::ReplicaStatement::Action::kChangeSource)
      throw MakeError(ErrorCode::kNotSupportedYet, "replication from several sources");
    throw MakeError(ErrorCode::kReplicaChannelDoesNotExist, statement.channel);
  }
  const replication::ReplicaOptions options = EvaluateReplicaOptions(context, statement);
  context.runner.committer().CommitAndWait();
  if (const auto note = PerformReplicaAction(context.server.replica(), statement, options))
    session.diagnostics().Add(types::Severity::kNote, MakeError(*note, ""));
  return {};
}

}  // namespace sixfold::server
