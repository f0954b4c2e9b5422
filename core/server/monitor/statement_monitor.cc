#include "core/server/monitor/statement_monitor.h"

#include <absl/strings/match.h>
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/clock.h"
#include "core/base/memory_account.h"
#include "core/engine/exec/result_sink.h"
#include "core/engine/exec/statement.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/logs/audit_log.h"
#include "core/server/logs/logged_text.h"
#include "core/server/logs/query_log.h"
#include "core/server/monitor/optimizer_traces.h"
#include "core/server/monitor/statement_digests.h"
#include "core/server/monitor/statement_profiles.h"
#include "core/server/monitor/statement_variants.h"
#include "core/server/monitoring.h"
#include "core/server/server.h"
#include "core/server/session/plan_cache.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using sql::Statement;

StatusCounters::Work WorkOf(const Statement& tree) {
  using Work = StatusCounters::Work;
  switch (tree.kind) {
    case Statement::Kind::kSelect:
      return Work::kSelect;
    case Statement::Kind::kInsert:
    case Statement::Kind::kLoadData:
      return Work::kInsert;
    case Statement::Kind::kUpdate:
      return Work::kUpdate;
    case Statement::Kind::kDelete:
      return Work::kDelete;
    case Statement::Kind::kCommit:
      return Work::kCommit;
    default:
      return sql::HasTrait(tree, sql::Trait::kDdl) ? Work::kDdl : Work::kOther;
  }
}

/// Returns true if the statement can contain a password. For other statements, the history skips
/// the scan for passwords.
bool MayHavePasswords(const Statement& tree) {
  if (const auto* call = sql::TryAs<sql::CallStatement>(&tree))
    return absl::StartsWithIgnoreCase(std::string(call->procedure.table), "rds_set_external_");
  return sql::HasTrait(tree, sql::Trait::kMayHavePasswords);
}

uint32_t AuditEventsOf(const Statement& tree) {
  if (sql::HasTrait(tree, sql::Trait::kAccountManagement))
    return AuditLog::kQuery | AuditLog::kQueryDcl;
  if (sql::HasTrait(tree, sql::Trait::kDdl)) return AuditLog::kQuery | AuditLog::kQueryDdl;
  if (sql::HasTrait(tree, sql::Trait::kDml)) return AuditLog::kQuery | AuditLog::kQueryDml;
  return AuditLog::kQuery;
}

std::string_view AuditOperationOf(const Statement& tree) {
  switch (tree.kind) {
    case Statement::Kind::kCreateTable:
    case Statement::Kind::kCreateView:
      return "CREATE";
    case Statement::Kind::kDropTable:
      return "DROP";
    case Statement::Kind::kTruncateTable:
      return "WRITE";
    default:
      return "ALTER";
  }
}

Counted CountedOf(const Statement& tree) {
  using Kind = Statement::Kind;
  if (const auto variant = StatementVariantOf(tree)) return CountedVariant(*variant);
  switch (tree.kind) {
    case Kind::kSelect:
      return Counted::kSelects;
    case Kind::kInsert:
      return sql::As<sql::InsertStatement>(tree).replace ? Counted::kReplaces : Counted::kInserts;
    case Kind::kUpdate:
      return Counted::kUpdates;
    case Kind::kDelete:
      return Counted::kDeletes;
    case Kind::kCommit:
      return Counted::kCommits;
    case Kind::kRollback:
      return Counted::kRollbacks;
    case Kind::kStartTransaction:
      return Counted::kBegins;
    case Kind::kSetVariables:
      return Counted::kSets;
    case Kind::kLoadData:
      return Counted::kLoads;
    case Kind::kShow:
      return CountedShow(static_cast<size_t>(sql::As<sql::ShowStatement>(tree).show));
    default:
      return CountedOtherStatement(static_cast<size_t>(tree.kind));
  }
}

}  // namespace

void StatementMonitor::Begin(const StatementRequest& request) {
  const Statement& tree = *request.tree;
  begun_ = true;
  may_have_passwords_ = MayHavePasswords(tree);
  is_administrative_ = sql::HasTrait(tree, sql::Trait::kAdministrative);
  work_ = WorkOf(tree);
  text_ = request.statement_text;
  // The parameters of an EXECUTE are no longer valid once the connection is parked.
  parameters_ =
      request.execute == nullptr ? request.parameters : std::span<const plan::Parameter>();
  digest_ = DigestOf(request);
  prepared_ = request.instance;
  const bool binary = request.is_execute_command;
  session_.activity().set_running_event(binary ? StatementEvent::kExecute : EventOf(tree));
  if (session_.profiles().on()) session_.profiles().Begin();
  session_.traces().BeginStatement();
  const bool audited = server_.monitoring().audit_log().wants(~0u);
  audit_events_ = audited ? AuditEventsOf(tree) : 0;
  if (audited) audit_query_ = server_.monitoring().audit_log().NextQueryId();
  const auto* show = sql::TryAs<sql::ShowStatement>(&tree);
  shows_status_ = show != nullptr && show->show == sql::ShowKind::kStatus;
  session_.counters().Add(Counted::kQuestions);
  Count(tree);
}

void StatementMonitor::Count(const Statement& tree) const {
  session_.counters().Add(CountedOf(tree));
  if (tree.kind == Statement::Kind::kShow) session_.counters().Add(Counted::kShows);
}

void StatementMonitor::WriteGeneralLog(const StatementRequest& request) const {
  if (!server_.monitoring().query_log().wants_commands()) return;
  const SharedWorkScope for_instance;
  const bool binary = request.is_execute_command;
  server_.monitoring().query_log().RecordCommand(
      session_, binary ? "Execute" : "Query",
      LoggedText(request.statement_text, request.parameters, session_.sql_mode()));
}

/// Returns the statement's digest. If the statement has a cached plan, the digest is cached with
/// it.
StatementDigest* StatementMonitor::DigestOf(const StatementRequest& request) const {
  StatementDigest** cached = request.digest;
  if (cached != nullptr && *cached != nullptr) return *cached;
  const SharedWorkScope for_instance;
  StatementDigest& found = server_.monitoring().statement_digests().Find(
      session_.current_schema(), request.statement_text, session_.sql_mode());
  if (cached != nullptr) *cached = &found;
  return &found;
}

void StatementMonitor::AuditTableAccess(
    std::span<const txn::Transaction::NamedTable> tables) const {
  AuditLog& log = server_.monitoring().audit_log();
  if (!log.wants(AuditLog::kTable)) return;
  for (const auto& used : tables)
    if (!used.is_view)
      log.RecordTableEvent(session_, audit_query_, used.writes ? "WRITE" : "READ", used.schema,
                           used.table);
}

void StatementMonitor::Trace(const exec::PreparedStatement& plan) const {
  const auto is_secret = [this](const txn::Transaction::NamedTable& used) {
    return used.is_view && !server_.accounts().WasGranted(session_, catalog::Privilege::kShowView,
                                                          used.schema, used.table);
  };
  OptimizerTraces::Trace trace{.hidden = true};
  if (std::ranges::none_of(plan.tables(), is_secret)) trace = {std::string(text_), plan.Trace()};
  session_.traces().Add(std::move(trace),
                        session_.UnsignedVariable("optimizer_trace_max_mem_size"));
}

void StatementMonitor::AuditDdl(const Statement& tree) const {
  AuditLog& log = server_.monitoring().audit_log();
  if (!log.wants(AuditLog::kTable)) return;
  for (const auto& [from, to] : TablesRenamedBy(session_, tree))
    log.RecordTableEvent(session_, audit_query_, "RENAME", from.first,
                         fmt::format("{}|{}.{}", from.second, to.first, to.second));
  for (const auto& [schema, table] : TablesChangedBy(session_, tree))
    log.RecordTableEvent(session_, audit_query_, AuditOperationOf(tree), schema, table);
}

void StatementMonitor::Finish(const Outcome& outcome) {
  if (!std::exchange(begun_, false)) return;
  const SharedWorkScope for_instance;  // The statistics and logs have their own memory limits.
  StatementRun run;
  run.began_us = session_.statement().start_us();
  run.elapsed_us =
      static_cast<uint64_t>(std::max<int64_t>(server_.clock().WallMicros() - run.began_us, 0));
  run.failed = outcome.error != 0;
  run.warnings = session_.diagnostics().total() - (run.failed ? 1 : 0);
  run.rows_affected = outcome.rows_affected;
  run.rows_sent = outcome.rows_sent;
  run.work = session_.work();
  digest_->Add(session_.connection_id(), run);
  if (!shows_status_) session_.counters().AddWork(run.work);
  server_.instance().transactions()->table_uses().Add(session_.connection_id(),
                                                      session_.statement().table_uses());
  session_.activity().AddTransactionRows(run.work.rows_inserted + run.work.rows_updated +
                                         run.work.rows_deleted);
  if (may_have_passwords_) {
    RecordInHistory(LoggedText(text_, {}, session_.sql_mode()), run);
  } else {
    RecordInHistory(text_, run);
  }
  const auto kind = static_cast<size_t>(work_);
  StatusCounters::Add(server_.monitoring().counters().work_count[kind]);
  StatusCounters::Add(server_.monitoring().counters().work_us[kind], run.elapsed_us);
  if (server_.monitoring().audit_log().wants(audit_events_))
    server_.monitoring().audit_log().RecordQuery(
        session_, audit_query_, LoggedText(text_, parameters_, session_.sql_mode()), outcome.error);
  const bool slow =
      run.elapsed_us > session_.settings().long_query_time_us() + run.work.lock_wait_us;
  if (slow) session_.counters().Add(Counted::kSlowQueries);
  if (ErrorCode{outcome.error} == ErrorCode::kQueryTimeout)
    session_.counters().Add(Counted::kTimeLimitsExceeded);
  if (server_.monitoring().query_log().wants_slow_statements()) LogSlow(run, slow);
}

void StatementMonitor::RecordInHistory(std::string_view text, const StatementRun& run) const {
  session_.RecordFinishedStatement(text, prepared_, run);
  if (session_.profiles().in_progress())
    session_.profiles().Finish(text, session_.UnsignedVariable("profiling_history_size"));
}

void StatementMonitor::LogSlow(const StatementRun& run, bool slow) const {
  const auto is_on = [this](VariableIndex index) {
    return server_.globals().Get(index).integer != 0;
  };
  if (!slow && !(run.work.scanned_whole_index && is_on(vars::LogQueriesNotUsingIndexes()))) return;
  const int64_t min_rows = session_.settings().Variable(vars::MinExaminedRowLimit()).integer;
  if (run.work.rows_examined < static_cast<uint64_t>(min_rows)) return;
  if (is_administrative_ && !is_on(vars::LogSlowAdminStatements())) return;
  server_.monitoring().query_log().RecordSlowStatement(
      session_, run, LoggedText(text_, parameters_, session_.sql_mode()));
}

}  // namespace sixfold::server
