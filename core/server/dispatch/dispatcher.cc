#include "core/server/dispatch/dispatcher.h"

#include <absl/cleanup/cleanup.h>

#include <vector>

#include "core/base/work_monitor.h"
#include "core/engine/catalog/type_builder.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/ddl/table/utf8mb4_collation.h"
#include "core/engine/exec/handler.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/replica.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/dump_statements.h"
#include "core/server/dispatch/hinted_variables.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/dispatch/writer_lease.h"
#include "core/server/instance.h"
#include "core/server/programs/session_programs.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/replication/blue_green/standby_schema.h"
#include "core/server/replication/multi_writer/coordinator_session.h"
#include "core/server/replication/replica/replica_statements.h"
#include "core/server/replication/source/binlog_statements.h"
#include "core/server/replication/source/statement_logger.h"
#include "core/server/server.h"
#include "core/server/session/prepared_statements.h"
#include "core/server/session/schema_scope.h"
#include "core/server/session/session.h"
#include "core/server/session/xa_branch.h"
#include "core/server/variables/persisted_variables.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using sql::Statement;

/// Updates the session's current database after a statement that may have dropped or altered it.
void UpdateCurrentSchema(Session& session, const sql::Statement* done) {
  const std::string& current = session.current_schema();
  const auto* drop = sql::TryAs<sql::DropDatabaseStatement>(done);
  if (drop != nullptr && drop->name == current) return session.SetSchema("", nullptr);
  const auto* alter = sql::TryAs<sql::AlterDatabaseStatement>(done);
  if (alter == nullptr || (!alter->name.empty() && alter->name != current)) return;
  const sql::DatabaseOptions& options = alter->options;
  const auto collation =
      exec::CollationOrUtf8mb4Default(session, options.charset, options.collation);
  session.SetSchema(current, catalog::ResolveCollation(options.charset, collation, nullptr));
}

/// Releases the tables of open handlers that `tree` may need. A handler keeps other sessions from
/// changing its table, but not its own session.
void ReleaseHandlerTables(exec::Handlers& handlers, const Statement& tree) {
  switch (tree.kind) {
    case Statement::Kind::kSelect:
    case Statement::Kind::kInsert:
    case Statement::Kind::kUpdate:
    case Statement::Kind::kDelete:
    case Statement::Kind::kLoadData:
    case Statement::Kind::kHandler:
      return handlers.ReleaseMetadataLocks(/*all=*/false);
    case Statement::Kind::kLockTables:
    case Statement::Kind::kMaintainTable:
      return handlers.ReleaseMetadataLocks(/*all=*/true);
    case Statement::Kind::kCreateDatabase:
    case Statement::Kind::kAlterDatabase:
      return;
    default:
      if (sql::HasTrait(tree, sql::Trait::kDdl)) handlers.ReleaseMetadataLocks(/*all=*/true);
  }
}

exec::StatementResult ExecuteServerStatement(StatementContext& context, const Statement& tree) {
  using Kind = Statement::Kind;
  Session& session = context.session;
  switch (tree.kind) {
    case Kind::kStartTransaction:
      return StartTransaction(context, sql::As<sql::StartTransactionStatement>(tree));
    case Kind::kRollback:
      return Rollback(context, sql::As<sql::RollbackStatement>(tree));
    case Kind::kSavepoint:
    case Kind::kRollbackToSavepoint:
    case Kind::kReleaseSavepoint:
      return Savepoints(context, tree);
    case Kind::kSetTransaction:
      return SetTransaction(context, sql::As<sql::SetTransactionStatement>(tree));
    case Kind::kSetVariables:
      return SetVariables(context, sql::As<sql::SetVariablesStatement>(tree));
    case Kind::kSetRole:
      return SetRole(context, sql::As<sql::SetRoleStatement>(tree));
    case Kind::kShow:
      return Show(context, sql::As<sql::ShowStatement>(tree));
    case Kind::kDescribe:
      return Describe(context, sql::As<sql::DescribeStatement>(tree));
    case Kind::kUse:
      UseSchema(session, sql::As<sql::UseStatement>(tree).schema);
      return {};
    case Kind::kExplain:
      return ExplainConnection(context, sql::As<sql::ExplainStatement>(tree));
    case Kind::kKill:
      return Kill(context, sql::As<sql::KillStatement>(tree));
    case Kind::kMaintainTable:
      return MaintainTables(context, sql::As<sql::MaintainTableStatement>(tree));
    case Kind::kAlterTable:
      return MaintainPartitions(context, sql::As<sql::AlterTableStatement>(tree));
    case Kind::kGetDiagnostics:
      return GetDiagnostics(context, sql::As<sql::GetDiagnosticsStatement>(tree));
    case Kind::kPrepare:
      return PrepareFromText(context, sql::As<sql::PrepareStatement>(tree));
    case Kind::kDeallocate:
      return Deallocate(context, sql::As<sql::DeallocateStatement>(tree));
    case Kind::kAlterSystem:
      return AlterSystem(context, sql::As<sql::AlterSystemStatement>(tree));
    case Kind::kLockTables:
      return LockTables(context, sql::As<sql::LockTablesStatement>(tree));
    case Kind::kUnlockTables:
      return UnlockTables(context);
    case Kind::kFlush:
      return Flush(context, sql::As<sql::FlushStatement>(tree));
    case Kind::kLockInstance:
      return LockInstance(context, sql::As<sql::LockInstanceStatement>(tree));
    case Kind::kShutdown:
      context.server.accounts().RequireGlobal(session, catalog::Privilege::kShutdown);
      context.server.RequestStop();
      return {};
    case Kind::kResetPersist: {
      const auto& reset = sql::As<sql::ResetPersistStatement>(tree);
      context.server.accounts().RequireGlobal(session, catalog::Privilege::kSuper);
      context.server.variables().persisted().Reset(session, reset.name, reset.if_exists);
      return {};
    }
    case Kind::kPurgeBinaryLogs:
      return PurgeBinaryLogs(context, sql::As<sql::PurgeBinaryLogsStatement>(tree));
    case Kind::kReplica:
      return ControlReplica(context, sql::As<sql::ReplicaStatement>(tree));
    case Kind::kXa:
      return Xa(context, sql::As<sql::XaStatement>(tree));
    case Kind::kCall:
      return Call(context, sql::As<sql::CallStatement>(tree));
    case Kind::kSignal:
      return Signal(context, sql::As<sql::SignalStatement>(tree));
    case Kind::kHelp:
      return Help(context, sql::As<sql::HelpStatement>(tree));
    case Kind::kUnsupported:
      throw MakeError(ErrorCode::kNotSupportedYet, sql::As<sql::UnsupportedStatement>(tree).what);
    default:
      throw MakeError(ErrorCode::kNotSupportedYet, "this statement");
  }
}

}  // namespace

Dispatcher::Dispatcher(StatementRunner& runner, PlanRunner& plans,
                       StatementMonitor& statement_monitor)
    : runner_(runner),
      server_(runner.server()),
      session_(runner.session()),
      bracket_(runner.bracket()),
      committer_(runner.committer()),
      plans_(plans),
      monitor_(statement_monitor) {}

ExecutedStatement Dispatcher::Dispatch(const StatementRequest& request, exec::ResultSink& sink) {
  using Kind = Statement::Kind;
  const Statement& tree = *request.tree;
  session_.limits().Admit(tree);
  if (SkipDumpedSystemStatement(session_, tree)) return {};
  if (!bracket_.in_function() && !sql::HasTrait(tree, sql::Trait::kNeedsNoWriterLease))
    AwaitWriterLease(session_);
  // The steps of two-phase commit must not stop halfway.
  const WorkMonitorScope monitor(tree.kind == Kind::kXa ? nullptr : &session_.limits());
  if (session_.transaction_state().xa() != nullptr) RequireAllowedInXa(session_, tree);
  if (session_.resources().handlers() != nullptr)
    ReleaseHandlerTables(*session_.resources().handlers(), tree);
  // Any other statement could reveal what earlier statements have read from undecided commits.
  const bool ends_transaction = tree.kind == Kind::kCommit || tree.kind == Kind::kRollback;
  if (!sql::HasTrait(tree, sql::Trait::kMayReadUndecidedCommits) && !ends_transaction &&
      !bracket_.in_function())
    bracket_.AwaitDependencies();
  if (CoordinatorSession* const coordinator = runner_.coordinator())
    if (auto executed = coordinator->TryDispatch(request, sink)) return *std::move(executed);
  switch (tree.kind) {
    case Kind::kSelect:
    case Kind::kInsert:
    case Kind::kLoadData:
    case Kind::kDo:
      return RunQueryOrChange(request, sink);
    case Kind::kDelete:
      if (ExecutedStatement done; DeleteGrants(runner_, request, &done.result)) return done;
      if (DeletesLambdaCalls(session_, sql::As<sql::DeleteStatement>(tree)))
        return DeleteLambdaCalls(runner_, sql::As<sql::DeleteStatement>(tree));
      return RunQueryOrChange(request, sink);
    case Kind::kUpdate:
      if (ExecutedStatement done; UpdateConsumers(runner_, request, &done.result)) return done;
      return RunQueryOrChange(request, sink);
    case Kind::kExplain:
      if (sql::As<sql::ExplainStatement>(tree).statement == nullptr) break;
      return RunExplain(request, sink);
    case Kind::kExecute:
      return RunExecute(request, sink);
    case Kind::kHandler:
      return RunHandler(request, sink);
    case Kind::kCommit:
      return RunCommit(request);
    case Kind::kAlterTable:
      if (!IsPartitionMaintenance(sql::As<sql::AlterTableStatement>(tree))) break;
      return RunServerStatement(request, sink);
    case Kind::kTruncateTable:
      if (TruncateSummaryTable(runner_, sql::As<sql::TruncateTableStatement>(tree))) return {};
      break;
    default:
      break;
  }
  plans_.EnterStage("executing");
  if (sql::HasTrait(tree, sql::Trait::kDdl | sql::Trait::kAccountManagement))
    return RunDdl(request, sink);
  return RunServerStatement(request, sink);
}

ExecutedStatement Dispatcher::RunQueryOrChange(const StatementRequest& request,
                                               exec::ResultSink& sink) {
  plans_.EnterStage("preparing");
  const HintedVariables hinted(runner_, session_, *request.tree);
  if (request.tree->kind == Statement::Kind::kSelect && runner_.programs().running() == nullptr)
    session_.LimitTime(hinted.time_limit_ms());
  const auto run = [&] { return plans_.Run(request, sink); };
  const bool may_reply_early =
      request.tree->kind != Statement::Kind::kInsert && runner_.programs().running() == nullptr;
  ExecutedStatement executed = sql::HasTrait(*request.tree, sql::Trait::kMayReadUndecidedCommits)
                                   ? bracket_.RunChange(run, may_reply_early)
                                   : bracket_.Run(run);
  // SET insert_id applies to one statement.
  if (request.tree->kind == Statement::Kind::kInsert &&
      session_.settings().Variable(vars::InsertId()).integer != 0) {
    session_.settings().ApplyVariable(vars::InsertId(), {});
  }
  return executed;
}

ExecutedStatement Dispatcher::RunExplain(const StatementRequest& request, exec::ResultSink& sink) {
  std::optional<SchemaScope> scope;
  if (const auto schema = sql::As<sql::ExplainStatement>(*request.tree).schema)
    scope.emplace(session_.settings(), RequireAccessibleSchema(session_, *schema).name);
  return RunQueryOrChange(request, sink);
}

/// Runs EXECUTE in a stored program. The CommandRunner resolves a client's EXECUTE itself, so that
/// logs and statistics show the prepared statement.
ExecutedStatement Dispatcher::RunExecute(const StatementRequest& request, exec::ResultSink& sink) {
  const auto& execute = sql::As<sql::ExecuteStatement>(*request.tree);
  std::vector<plan::Parameter> parameters;
  Prepared& named = runner_.prepared_statements().Resolve(session_, execute, &parameters);
  StatementRequest inner = request;
  inner.tree = named.tree;
  inner.text = named.text;
  inner.slot = named.slot();
  inner.parameters = parameters;
  const StatementRunner::ParameterScope scope(runner_, parameters, &execute);
  const RunningStatement running(session_, named);
  return Dispatch(inner, sink);
}

ExecutedStatement Dispatcher::RunHandler(const StatementRequest& request, exec::ResultSink& sink) {
  if (session_.resources().HasLockedTables()) throw MakeError(ErrorCode::kLockOrActiveTransaction);
  if (session_.resources().handlers() == nullptr)
    session_.resources().set_handlers(std::make_unique<exec::Handlers>());
  const auto& statement = sql::As<sql::HandlerStatement>(*request.tree);
  return bracket_.Run([&] {
    return session_.resources().handlers()->Run(session_, statement, request.text, sink);
  });
}

ExecutedStatement Dispatcher::RunCommit(const StatementRequest& request) {
  const auto& statement = sql::As<sql::CommitStatement>(*request.tree);
  ExecutedStatement executed;
  executed.chain = ChainsTransaction(session_, statement.chain);
  executed.release = ReleasesConnection(session_, statement.release);
  executed.needs_commit = session_.transaction_state().current() != nullptr;
  if (!executed.needs_commit) EndTransactionScope(session_, executed.chain);
  return executed;
}

ExecutedStatement Dispatcher::RunDdl(const StatementRequest& request, exec::ResultSink& sink) {
  runner_.programs().ReleaseProcedureHolds();
  if (sql::HasTrait(*request.tree, sql::Trait::kTemporaryDdl))
    return RunTemporaryDdl(request, sink);
  return RunAsDdl(*request.tree, [&] { return ExecuteDdl(request, sink); });
}

void Dispatcher::RebuildTable(const sql::AlterTableStatement& alter) {
  runner_.programs().ReleaseProcedureHolds();
  const absl::Cleanup release = [this] { committer_.ReleaseDdlLock(); };
  RunAsDdl(alter, [&] {
    RequireReadWriteTransaction();
    const StatementLogger omits_rows(session_, alter, "");  // The rebuild changes nothing to log.
    return exec::RebuildTable(session_, alter.name);
  });
  committer_.CommitAndWait();
}

ExecutedStatement Dispatcher::RunAsDdl(const Statement& tree, TransactionBracket::Body body) {
  committer_.CommitAndWait();
  const bool temporary_only = ChangesTemporaryTablesOnly(session_, tree);
  // In a program, the exemption would also apply to the statements that follow.
  if (!temporary_only && runner_.programs().running() == nullptr)
    server_.blue_green().AdmitSchemaChange(session_, tree);
  if (!server_.instance().accepts_writes() || session_.statement().changes_refused()) {
    if (temporary_only) return bracket_.Run(body);
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  }
  committer_.AcquireDdlLock();
  LockedTablesDdlGuard locked(session_, tree);
  session_.OpenTransaction(/*explicitly=*/false);  // DDL commits even if autocommit is off.
  ExecutedStatement executed = bracket_.Run([&] {
    if (!temporary_only) session_.transaction().LockChangeIntention();
    return body();
  });
  monitor_.AuditDdl(tree);
  executed.needs_commit = !locked.needs_lock_update();
  if (locked.needs_lock_update()) {  // The session's table locks can change only after the commit.
    committer_.CommitAndWait();
    locked.Committed();
    committer_.ReleaseDdlLock();
  }
  UpdateCurrentSchema(session_, &tree);
  return executed;
}

/// Creates or drops a temporary table. No other session sees the table, so this causes no implicit
/// commit and also works on a reader.
ExecutedStatement Dispatcher::RunTemporaryDdl(const StatementRequest& request,
                                              exec::ResultSink& sink) {
  ExecutedStatement executed = bracket_.Run([&] { return ExecuteDdl(request, sink); });
  if (session_.transaction_state().in_transaction()) {
    auto& changes = session_.transaction_state().temporary_changes();
    const bool creates = request.tree->kind == Statement::Kind::kCreateTable;
    (creates ? changes.created : changes.dropped) = true;
  }
  return executed;
}

void Dispatcher::RequireReadWriteTransaction() const {
  if (session_.transaction_state().read_only())
    throw MakeError(ErrorCode::kCantExecuteInReadOnlyTransaction);
}

exec::StatementResult Dispatcher::ExecuteDdl(const StatementRequest& request,
                                             exec::ResultSink& sink) {
  RequireReadWriteTransaction();
  StatementLogger logger(session_, *request.tree, request.text);
  const StandbyAlterCheck on_standby(session_, *request.tree);
  exec::StatementResult result =
      sql::HasTrait(*request.tree, sql::Trait::kDdl)
          ? exec::ExecuteDdl(session_, *request.tree, request.text, sink, request.parameters)
          : exec::ExecuteAccountStatement(session_, *request.tree, sink);
  on_standby.Verify();
  logger.Log();
  return result;
}

ExecutedStatement Dispatcher::RunServerStatement(const StatementRequest& request,
                                                 exec::ResultSink& sink) {
  StatementContext context{runner_, server_, session_, request.text, sink};
  ExecutedStatement executed{.result = ExecuteServerStatement(context, *request.tree)};
  executed.release = context.release;
  return executed;
}

}  // namespace sixfold::server
