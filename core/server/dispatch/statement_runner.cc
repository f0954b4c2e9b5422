#include "core/server/dispatch/statement_runner.h"

#include <absl/cleanup/cleanup.h>

#include <new>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/base/log.h"
#include "core/catalog/type_builder.h"
#include "core/exec/ddl.h"
#include "core/exec/handler.h"
#include "core/exec/statement.h"
#include "core/protocol/reply.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/deprecation_warnings.h"
#include "core/server/dispatch/hinted_variables.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/limits/statement_crash_context.h"
#include "core/server/monitor/monitoring.h"
#include "core/server/monitor/optimizer_traces.h"
#include "core/server/monitor/statement_profiles.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/mysql/client_text.h"
#include "core/server/mysql/command_runner.h"
#include "core/server/mysql/connection.h"
#include "core/server/programs/session_programs.h"
#include "core/server/server.h"
#include "core/server/session/plan_cache.h"
#include "core/server/session/prepared_statements.h"
#include "core/server/session/session.h"
#include "core/server/session/xa_branch.h"
#include "core/server/variables/variable_ids.h"
#include "core/sql/ast/ast.h"
#include "core/sql/parser.h"
#include "core/txn/lock/instance_lock.h"
#include "core/txn/transaction.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {
namespace {

using sql::Statement;

/// After a statement that may have dropped it, or changed its collation.
void FollowCurrentSchema(Session& session, const sql::Statement* done) {
  const std::string& current = session.current_schema();
  const auto* drop = sql::TryAs<sql::DropDatabaseStatement>(done);
  if (drop != nullptr && drop->name == current) return session.set_schema("", nullptr);
  const auto* alter = sql::TryAs<sql::AlterDatabaseStatement>(done);
  if (alter == nullptr || (!alter->name.empty() && alter->name != current)) return;
  const sql::DatabaseOptions& options = alter->options;
  session.set_schema(current,
                     catalog::ResolveCollation(options.charset, options.collation, nullptr));
}

}  // namespace

bool KeepsDiagnostics(const Statement& tree) {
  if (tree.kind == Statement::Kind::kGetDiagnostics) return true;
  if (tree.kind != Statement::Kind::kShow) return false;
  switch (sql::As<sql::ShowStatement>(tree).show) {
    case sql::ShowKind::kWarnings:
    case sql::ShowKind::kErrors:
    case sql::ShowKind::kCountWarnings:
    case sql::ShowKind::kCountErrors:
      return true;
    default:
      return false;
  }
}

namespace {

/// A handler keeps other sessions from changing its table, not its own one.
void LetHandlersGiveWay(exec::Handlers& handlers, const Statement& tree) {
  switch (tree.kind) {
    case Statement::Kind::kSelect:
    case Statement::Kind::kInsert:
    case Statement::Kind::kUpdate:
    case Statement::Kind::kDelete:
    case Statement::Kind::kLoadData:
    case Statement::Kind::kHandler:
      return handlers.GiveWay(/*all=*/false);
    case Statement::Kind::kLockTables:
    case Statement::Kind::kMaintainTable:
      return handlers.GiveWay(/*all=*/true);
    case Statement::Kind::kCreateDatabase:
    case Statement::Kind::kAlterDatabase:
      return;
    default:
      if (exec::IsDdl(tree)) handlers.GiveWay(/*all=*/true);
  }
}

/// What counts towards MAX_UPDATES_PER_HOUR.
bool IsUpdate(const Statement& tree) {
  switch (tree.kind) {
    case Statement::Kind::kInsert:
    case Statement::Kind::kUpdate:
    case Statement::Kind::kDelete:
    case Statement::Kind::kLoadData:
      return true;
    default:
      return exec::IsDdl(tree) || exec::IsAccountStatement(tree);
  }
}

/// Nothing of it is left once its transaction has undone it, and it has read nothing from the
/// client.
bool MayRunAgain(const Statement& tree) {
  return tree.kind == Statement::Kind::kSelect || tree.kind == Statement::Kind::kInsert ||
         tree.kind == Statement::Kind::kUpdate || tree.kind == Statement::Kind::kDelete;
}

}  // namespace

StatementRunner::StatementRunner(Server& server, Connection& connection, Session& session)
    : server_(server),
      connection_(connection),
      session_(session),
      measures_(server, session),
      programs_(std::make_unique<SessionPrograms>(*this)) {
  session_.programs = programs_.get();
}

StatementRunner::~StatementRunner() = default;

void StatementRunner::BeginCommand() {
  const auto& out = connection_.channel().out();
  reply_start_ = out.position();
  reply_sequence_ = out.sequence();
  flushed_ = false;
  pending_ = {};
  measures_.Forget();
}

StatementRunner::Outcome StatementRunner::Run(const Request& request) {
  BeginCommand();
  pending_.more = !request.last;
  const StatementCrashContext crash_context(session_, request.statement_text);
  try {
    return RunGuarded(request);
  } catch (const SqlError& error) {
    // Any error is sent to the client.
    if (outcome_unknown_) return Outcome::kClose;
    ReplyError(error);
  } catch (const std::bad_alloc&) {
    ReplyError(session_.limits().OutOfMemoryError());
  } catch (const std::exception& error) {
    log::Error("statement failed: {}", error.what());
    ReplyError(MakeError(ErrorCode::kUnknownError));
  }
  change_lock_.reset();
  session_.EndStatement(-1);
  measures_.Finish({.error = pending_.error});
  return Outcome::kFailed;
}

StatementRunner::Outcome StatementRunner::RunGuarded(const Request& request) {
  session_.BeginStatement(request.statement_text, KeepsDiagnostics(*request.tree));
  known_conditions_ = session_.diagnostics().total();
  if (request.prepared == nullptr) WarnOfSyntax(session_, *request.tree);
  measures_.Begin(request);
  if (session_.bound_account != nullptr && session_.bound_account->account.limits.any()) {
    server_.accounts().CountStatement(session_, IsUpdate(*request.tree));
  }
  if (server_.instance().fenced()) return Outcome::kClose;
  if (session_.must_change_password && !exec::ChangesOwnPasswordOnly(session_, *request.tree)) {
    server_.accounts().RequireChangedPassword(session_);
  }
  parameters_ = request.parameters;
  measures_.LogBegun(request);
  execute_ = request.execute;
  protocol_ = request.protocol;
  bool commit = false;
  Answer(request, &commit);
  if (commit) return Commit(request.last);
  if (outcome_unknown_) return Outcome::kClose;
  WriteReply();
  return pending_.release ? Outcome::kClose : Outcome::kReplied;
}

/// Dispatches it; again where a definition changed while it looked for rows or waited for locks:
/// its transaction has undone what it did, and the next look finds the new definition.
void StatementRunner::Answer(const Request& request, bool* commit) {
  constexpr int kTries = 10;
  for (int left = kTries;; --left) {
    WireSink sink = ClientSink(request.protocol);
    try {
      pending_.result = Dispatch(request, request.sink != nullptr ? *request.sink : sink, commit);
      pending_.has_rows = sink.began();
      pending_.rows_sent = sink.rows();
      return;
    } catch (const SqlError& error) {
      const bool again = error.code() == ErrorCode::kTableDefChanged && left > 1 &&
                         MayRunAgain(*request.tree) && !sink.began() && request.sink == nullptr;
      if (!again) throw;
      session_.diagnostics().Clear();
    }
  }
}

WireSink StatementRunner::ClientSink(WireSink::Protocol protocol) {
  auto& channel = connection_.channel();
  return {session_, &channel.out(), protocol, [this, &channel](bool wait) {
            const UninterruptibleScope keeps_stream_intact;
            flushed_ = true;
            if (!wait) {
              channel.Flush();
              return !channel.broken();
            }
            if (auto* transaction = session_.open_transaction()) transaction->ReleaseViews();
            return channel.FlushBlocking(session_.UnsignedVariable("net_write_timeout") * 1000);
          }};
}

exec::StatementResult StatementRunner::Dispatch(const Request& request, exec::ResultSink& sink,
                                                bool* commit) {
  using Kind = Statement::Kind;
  const Statement& tree = *request.tree;
  session_.limits().Admit(tree);
  // The steps of two-phase commit must not stop halfway.
  const WorkMonitorScope monitor(tree.kind == Kind::kXa ? nullptr : &session_.limits());
  if (session_.xa != nullptr) RequireAllowedInXa(session_, tree);
  if (session_.handlers != nullptr) LetHandlersGiveWay(*session_.handlers, tree);
  switch (tree.kind) {
    case Kind::kDelete: {
      exec::StatementResult result;
      if (DeleteGrants(*this, request, &result)) return result;
      return RunExec(request, sink, commit);
    }
    case Kind::kUpdate: {
      exec::StatementResult result;
      if (UpdateConsumers(*this, request, &result)) return result;
      return RunExec(request, sink, commit);
    }
    case Kind::kSelect:
    case Kind::kInsert:
    case Kind::kLoadData:
    case Kind::kDo:
      return RunExec(request, sink, commit);
    case Kind::kExplain:
      if (sql::As<sql::ExplainStatement>(tree).statement == nullptr) break;
      return RunExec(request, sink, commit);
    case Kind::kExecute: {  // inside a stored program; else the command runner has resolved it
      std::vector<plan::Parameter> parameters;
      Prepared& named = connection_.commands().prepared().Resolve(
          session_, sql::As<sql::ExecuteStatement>(tree), &parameters);
      Request inner = request;
      inner.tree = named.tree;
      inner.text = named.text;
      inner.prepared = named.plan.get();
      inner.kept = nullptr;
      inner.parameters = parameters_ = parameters;
      execute_ = &sql::As<sql::ExecuteStatement>(tree);
      const RunningStatement running(session_, named);
      return Dispatch(inner, sink, commit);
    }
    case Kind::kHandler:
      if (session_.HasLockedTables()) throw MakeError(ErrorCode::kLockOrActiveTransaction);
      if (session_.handlers == nullptr) session_.handlers = std::make_unique<exec::Handlers>();
      return InTransaction(
          [&] {
            return session_.handlers->Run(session_, sql::As<sql::HandlerStatement>(tree),
                                          request.text, sink);
          },
          commit);
    case Kind::kCommit: {
      const auto& statement = sql::As<sql::CommitStatement>(tree);
      pending_.chain = ChainsTransaction(session_, statement.chain);
      pending_.release = ReleasesConnection(session_, statement.release);
      *commit = session_.open_transaction() != nullptr;
      if (!*commit) EndTransactionScope(session_, pending_.chain);
      return {};
    }
    case Kind::kTruncateTable:
      if (TruncateSums(*this, sql::As<sql::TruncateTableStatement>(tree))) return {};
      break;
    default:
      break;
  }
  EnterStage("executing");
  if (exec::IsDdl(tree) || exec::IsAccountStatement(tree)) {
    programs().GiveUpHolds();
    return RunDdl(request, sink, commit);
  }
  StatementContext context{*this, server_, connection_, session_, request.text, sink};
  exec::StatementResult result = RunServerStatement(context, tree);
  if (context.release) pending_.release = true;
  return result;
}

exec::StatementResult StatementRunner::WithinMemoryLimit(
    const std::function<exec::StatementResult()>& body) {
  try {
    return body();
  } catch (const std::bad_alloc&) {
    throw session_.limits().OutOfMemoryError();
  }
}

exec::StatementResult StatementRunner::InCallersTransaction(
    const std::function<exec::StatementResult()>& body) {
  txn::Transaction& transaction = session_.transaction();
  transaction.BeginInnerStatement();
  exec::StatementResult result;
  try {
    result = WithinMemoryLimit(body);
  } catch (...) {
    transaction.RollbackInnerStatement();
    throw;
  }
  transaction.EndInnerStatement();
  return result;
}

exec::StatementResult StatementRunner::InTransaction(
    const std::function<exec::StatementResult()>& body, bool* commit) {
  if (in_function()) return InCallersTransaction(body);
  const bool in_xa = session_.xa != nullptr && session_.xa->has_transaction();
  txn::Transaction& transaction = session_.OpenTransaction(!session_.autocommit() || in_xa);
  exec::StatementResult result;
  try {
    transaction.BeginStatement();
    result = WithinMemoryLimit(body);
    transaction.EndStatement();
  } catch (const SqlError& error) {
    if (error.code() == ErrorCode::kLockDeadlock) {
      session_.TakeTransaction().reset();
      if (in_xa) session_.xa->NoteRollback(error.code());
    } else if (session_.in_transaction() && !transaction.options().autocommit) {
      transaction.RollbackStatement();
    } else {
      session_.DropTransaction();
    }
    throw;
  } catch (...) {
    session_.DropTransaction();
    throw;
  }
  *commit = !session_.in_transaction();
  return result;
}

bool StatementRunner::runs_clients_statement() const {
  return active_.empty() && programs_->running() == nullptr;
}

void StatementRunner::EnterStage(std::string_view state) {
  if (session_.profiles().measures() && runs_clients_statement()) session_.profiles().Enter(state);
}

exec::StatementResult StatementRunner::RunExec(const Request& request, exec::ResultSink& sink,
                                               bool* commit) {
  EnterStage("preparing");
  const HintedVariables hinted(*this, session_, *request.tree);
  const bool in_program = programs_ != nullptr && programs_->running() != nullptr;
  if (request.tree->kind == Statement::Kind::kSelect && !in_program)
    session_.LimitTime(hinted.time_limit_ms());
  exec::StatementResult result = RunPlanned(request, sink, commit);
  // SET insert_id is for one statement.
  if (request.tree->kind == Statement::Kind::kInsert &&
      session_.Variable(vars::InsertId()).integer != 0) {
    session_.ApplyVariable(vars::InsertId(), {});
  }
  return result;
}

exec::StatementResult StatementRunner::RunPlanned(const Request& request, exec::ResultSink& sink,
                                                  bool* commit) {
  return InTransaction(
      [&] {
        if (request.kept != nullptr) return RunKept(request, sink);
        if (request.prepared != nullptr) return ExecutePrepared(request, sink);
        if (request.cached != nullptr) {
          CachedPlan& cached = *request.cached;
          if (cached.plan == nullptr) {
            cached.plan = exec::Prepare(session_, *request.tree, request.text);
          }
          return ExecutePlan(*cached.plan, request, sink);
        }
        const auto prepared = exec::Prepare(session_, *request.tree, request.text);
        return ExecutePlan(*prepared, request, sink);
      },
      commit);
}

exec::StatementResult StatementRunner::ExecutePrepared(const Request& request,
                                                       exec::ResultSink& sink) {
  const uint32_t outdated = request.prepared->outdated_plans();
  exec::StatementResult result = ExecutePlan(*request.prepared, request, sink);
  if (request.prepared->outdated_plans() != outdated) {
    session_.counters().Add(Counted::kReprepares);
  }
  return result;
}

exec::StatementResult StatementRunner::ExecutePlan(exec::PreparedStatement& plan,
                                                   const Request& request, exec::ResultSink& sink) {
  if (session_.xa != nullptr) RequireTablesAllowedInXa(session_, plan);
  if (in_function()) RequireUnusedTargets(plan);
  measures_.NoteTables(plan.tables());
  EnterStage("executing");
  const bool traced = session_.traces().on() && runs_clients_statement();
  active_.push_back(&plan);
  struct Pop {
    std::vector<exec::PreparedStatement*>& active;
    ~Pop() { active.pop_back(); }
  } pop{active_};
  const uint64_t counts = plan.tables().empty() ? 0 : 1;
  absl::Cleanup failed = [&] { session_.counters().Add(Counted::kHandlerRollbacks, counts); };
  exec::StatementResult result = plan.Execute(session_, request.parameters, sink);
  std::move(failed).Cancel();
  session_.counters().Add(Counted::kHandlerCommits, counts);
  if (traced) measures_.Trace(plan);
  return result;
}

/// A function or trigger must not change what the statement around it is reading or changing.
void StatementRunner::RequireUnusedTargets(const exec::PreparedStatement& plan) const {
  for (const txn::Transaction::NamedTable& target : plan.tables()) {
    if (!target.writes) continue;
    for (const exec::PreparedStatement* outer : active_) {
      for (const txn::Transaction::NamedTable& used : outer->tables()) {
        if (used.table != target.table || used.schema != target.schema) continue;
        throw MakeError(ErrorCode::kCantUpdateUsedTableInSfOrTrg, target.table);
      }
    }
  }
}

exec::StatementResult StatementRunner::RunKept(const Request& request, exec::ResultSink& sink) {
  std::unique_ptr<exec::PreparedStatement>& plan = *request.kept;
  if (plan == nullptr) {
    std::vector<types::DataType> types;
    for (const plan::Parameter& parameter : request.parameters) types.push_back(parameter.type);
    plan = exec::Prepare(session_, *request.tree, request.text, types);
  }
  return ExecutePlan(*plan, request, sink);
}

exec::StatementResult StatementRunner::RunDdl(const Request& request, exec::ResultSink& sink,
                                              bool* commit) {
  const auto body = [&] {
    if (session_.transaction_read_only())
      throw MakeError(ErrorCode::kCantExecuteInReadOnlyTransaction);
    return exec::IsDdl(*request.tree)
               ? exec::ExecuteDdl(session_, *request.tree, request.text, sink, parameters_)
               : exec::ExecuteAccountStatement(session_, *request.tree, sink);
  };
  // Nobody else sees a temporary table: it commits nothing, and a reader may have one, too.
  if (exec::IsTemporaryDdl(*request.tree)) {
    exec::StatementResult result = InTransaction(body, commit);
    if (session_.in_transaction()) {
      Session::TemporaryChanges& changes = session_.temporary_changes();
      (request.tree->kind == Statement::Kind::kCreateTable ? changes.created : changes.dropped) =
          true;
    }
    return result;
  }
  CommitAndWait();
  if (!server_.instance().is_writer() || session_.changes_refused()) {
    if (ChangesOwnTablesOnly(session_, *request.tree)) return InTransaction(body, commit);
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  }
  const bool own_tables = ChangesOwnTablesOnly(session_, *request.tree);
  LockForChange();
  LockedDefinitions locked(session_, *request.tree);
  session_.OpenTransaction(/*explicitly=*/false);
  // A definition change commits by itself whatever autocommit says.
  exec::StatementResult result = InTransaction(
      [&] {
        if (!own_tables) session_.transaction().AnnounceChanges();
        return body();
      },
      commit);
  measures_.NoteDefinition(*request.tree);
  *commit = !locked.follows();
  if (!*commit) {
    CommitAndWait();
    locked.Committed();
    change_lock_.reset();
  }
  FollowCurrentSchema(session_, request.tree);
  return result;
}

/// Waits for who has locked the instance for a backup, unless it is this session.
void StatementRunner::LockForChange() {
  if (session_.backup_lock != nullptr) return;
  change_lock_ = std::make_unique<txn::InstanceLock>(*server_.instance().transactions());
  change_lock_->ForChange(session_.MetadataPatience());
}

exec::StatementResult StatementRunner::RunInternal(const std::string& sql, exec::ResultSink& sink,
                                                   sql::Expression* where) {
  Arena arena;
  const sql::ParseResult parsed = sql::Parse(sql, {}, &arena);
  CHECK(parsed.statement != nullptr && parsed.is_last);
  std::span<const plan::Parameter> parameters;
  std::string_view text = sql;
  if (where != nullptr) {
    sql::QueryBody* body = static_cast<sql::SelectStatement*>(parsed.statement)->query->body;
    CHECK(body->kind == sql::QueryBody::Kind::kSpecification);
    static_cast<sql::QuerySpecification*>(body)->where = where;
    parameters = parameters_;
    text = {};  // the tree is of two texts: messages quote neither
  }
  bool commit = false;
  exec::StatementResult result = InTransaction(
      [&] {
        const auto prepared = exec::Prepare(session_, *parsed.statement, text);
        return prepared->Execute(session_, parameters, sink);
      },
      &commit);
  if (commit) session_.DropTransaction();
  return result;
}

// ---- stored programs ----

exec::StatementResult StatementRunner::RunInProgram(const Request& request) {
  struct Outer {
    StatementRunner& runner;
    Pending pending = std::exchange(runner.pending_, {});
    std::span<const plan::Parameter> parameters = runner.parameters_;
    const sql::ExecuteStatement* execute = std::exchange(runner.execute_, nullptr);
    ~Outer() {
      runner.pending_ = std::move(pending);
      runner.parameters_ = parameters;
      runner.execute_ = execute;
    }
  } outer{*this};
  parameters_ = request.parameters;
  measures_.Count(*request.tree);
  WireSink client = ClientSink(protocol_);
  exec::StatementResult result =
      in_function() ? DispatchInProgram(request, client) : AnswerInProgram(request, client);
  if (result.insert_id != 0) session_.set_statement_insert_id(result.insert_id);
  session_.EndStatement(client.began() ? -1 : static_cast<int64_t>(result.affected_rows));
  return result;
}

exec::StatementResult StatementRunner::DispatchInProgram(const Request& request, WireSink& client) {
  bool commit = false;
  exec::ResultSink* rows = request.sink;
  if (rows == nullptr) rows = program_rows_ != nullptr ? program_rows_ : &client;
  exec::StatementResult result = Dispatch(request, *rows, &commit);
  if (commit) CommitAndWait(pending_.chain);
  return result;
}

/// What the program has answered so far stays, whatever becomes of this statement.
exec::StatementResult StatementRunner::AnswerInProgram(const Request& request, WireSink& client) {
  auto& out = connection_.channel().out();
  reply_start_ = out.position();
  reply_sequence_ = out.sequence();
  flushed_ = false;
  session_.BeginProgramStatement();
  exec::StatementResult result;
  try {
    result = DispatchInProgram(request, client);
  } catch (...) {
    out.AbandonPacket();
    if (flushed_) {
      EndProgramRows(client);
    } else {
      out.Truncate(reply_start_, reply_sequence_);
    }
    throw;
  }
  EndProgramRows(client);
  return result;
}

/// More follows: at least the reply to the call itself.
void StatementRunner::EndProgramRows(const WireSink& sink) {
  if (!sink.began()) return;
  protocol::OkPacket ok;
  ok.status = static_cast<uint16_t>(session_.StatusFlags() | protocol::server_status::kMoreResults);
  ok.warnings = static_cast<uint16_t>(std::min<uint32_t>(session_.diagnostics().total(), 65535));
  auto& out = connection_.channel().out();
  protocol::WriteResultEnd(&out, session_.capabilities(), ok);
  reply_start_ = out.position();
  reply_sequence_ = out.sequence();
}

void StatementRunner::SendOutParameters(std::span<const plan::ResultColumn> columns,
                                        const types::RowBatch& row) {
  session_.extra_status =
      protocol::server_status::kPsOutParams | protocol::server_status::kMoreResults;
  WireSink client = ClientSink(WireSink::Protocol::kBinary);
  client.BeginRows(columns);
  client.AddRows(row);
  EndProgramRows(client);
  session_.extra_status = 0;
}

exec::StatementResult StatementRunner::RunValues(const Request& request) {
  if (*request.kept != nullptr && !(*request.kept)->needs_transaction()) {
    return (*request.kept)->Execute(session_, request.parameters, *request.sink);
  }
  const std::span<const plan::Parameter> outer = std::exchange(parameters_, request.parameters);
  struct Restore {
    StatementRunner& runner;
    std::span<const plan::Parameter> parameters;
    ~Restore() { runner.parameters_ = parameters; }
  } restore{*this, outer};
  bool commit = false;
  exec::StatementResult result =
      InTransaction([&] { return RunKept(request, *request.sink); }, &commit);
  if (commit) CommitAndWait();
  return result;
}

// ---- replies ----

void StatementRunner::WriteReply() {
  const exec::StatementResult& result = pending_.result;
  measures_.Finish({.rows_affected = pending_.has_rows ? 0 : result.affected_rows,
                    .rows_sent = pending_.rows_sent});
  uint64_t affected = result.affected_rows;
  if (session_.capabilities() & protocol::capability::kFoundRows) {
    affected = std::max(affected, result.matched_rows);
  }
  if (result.insert_id != 0) session_.set_statement_insert_id(result.insert_id);
  session_.EndStatement(pending_.has_rows ? -1 : static_cast<int64_t>(affected));
  protocol::OkPacket ok;
  ok.affected_rows = affected;
  ok.last_insert_id = result.insert_id;
  ok.status = static_cast<uint16_t>(session_.StatusFlags() | pending_.status_extra |
                                    (pending_.more ? protocol::server_status::kMoreResults : 0));
  // Of this statement: what it was asked about belongs to the one before.
  const uint32_t total = session_.diagnostics().total();
  const uint32_t conditions = total >= known_conditions_ ? total - known_conditions_ : total;
  ok.warnings = static_cast<uint16_t>(std::min<uint32_t>(conditions, 65535));
  auto& out = connection_.channel().out();
  if (pending_.has_rows) {
    ok.affected_rows = 0;
    ok.last_insert_id = 0;
    protocol::WriteResultEnd(&out, session_.capabilities(), ok);
    return;
  }
  if (session_.suppress_reply) return;
  ok.info = result.info;
  const protocol::SessionChanges changes = session_.TakeChanges();
  ok.changes = &changes;
  protocol::WriteOk(&out, session_.capabilities(), ok);
}

void StatementRunner::ReplyOk(uint64_t affected, uint64_t insert_id, std::string_view info) {
  pending_ = {};
  pending_.result.affected_rows = affected;
  pending_.result.insert_id = insert_id;
  pending_.result.info = info;
  WriteReply();
}

void StatementRunner::ReplyStatementError(const SqlError& error) {
  BeginCommand();
  session_.diagnostics().Clear();
  ReplyError(error);
  session_.EndStatement(-1);
}

void StatementRunner::ReplyError(const SqlError& error) {
  auto& out = connection_.channel().out();
  out.AbandonPacket();
  // Nothing of this reply has left yet: the client need not see half a result.
  if (!flushed_ && !pending_.has_rows) out.Truncate(reply_start_, reply_sequence_);
  session_.diagnostics().Add(types::Severity::kError, error);
  StatusCounters::Add(server_.monitoring().counters().errors);
  pending_.error = error.number();
  std::string converted;
  protocol::WriteError(&out, error.number(), error.sqlstate(),
                       MessageForClient(error.message(), session_.results_collation(), &converted));
}

}  // namespace sixfold::server
