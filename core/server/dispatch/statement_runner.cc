#include "core/server/dispatch/statement_runner.h"

#include <algorithm>
#include <new>

#include "core/base/arena.h"
#include "core/base/check.h"
#include "core/base/log.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/statement.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/constants.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/deprecation_warnings.h"
#include "core/server/dispatch/writer_lease.h"
#include "core/server/instance.h"
#include "core/server/limits/statement_crash_context.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/programs/session_programs.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/replication/forwarding/write_forwarder.h"
#include "core/server/replication/multi_writer/coordinator_session.h"
#include "core/server/server.h"
#include "core/server/session/prepared_statements.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using sql::Statement;

/// Passes the rows of one statement to the ReplyWriter and counts them.
class ReplyRows final : public exec::ResultSink {
 public:
  explicit ReplyRows(ReplyWriter& reply) : reply_(reply) {}
  ~ReplyRows() override { EndRows(); }

  void BeginRows(std::span<const plan::ResultColumn> columns) override {
    CHECK(!began_);
    began_ = open_ = true;
    reply_.BeginRows(columns);
  }
  void AddRows(const types::RowBatch& batch) override {
    CHECK(open_);
    count_ += batch.rows();
    reply_.AddRows(batch);
  }
  void EndRows() override {
    if (std::exchange(open_, false)) reply_.EndRows();
  }

  bool began() const { return began_; }
  uint64_t count() const { return count_; }

 private:
  ReplyWriter& reply_;
  bool began_ = false;
  bool open_ = false;
  uint64_t count_ = 0;
};

}  // namespace

StatementRunner::StatementRunner(Server& server, Session& session, ReplyWriter& reply,
                                 CommitListener* listener)
    : server_(server),
      session_(session),
      reply_(&reply),
      listener_(listener),
      monitor_(server, session),
      bracket_(session),
      committer_(server.instance(), session),
      programs_(std::make_unique<SessionPrograms>(*this)),
      prepared_statements_(std::make_unique<PreparedStatements>(
          session, server.monitoring().counters().prepared_statements)),
      plans_(session, bracket_, *programs_, monitor_),
      dispatcher_(*this, plans_, monitor_) {
  session_.set_stored_programs(programs_.get());
  if (server.writers() != nullptr) coordinator_ = std::make_unique<CoordinatorSession>(*this);
  session_.set_shared_user_locks(coordinator_.get());
}

StatementRunner::~StatementRunner() { session_.set_shared_user_locks(nullptr); }

// ---- Top-level statements ----

StatementRunner::Outcome StatementRunner::Run(const StatementRequest& request) {
  BeginCommand();
  pending_.more_results = !request.last;
  const StatementCrashContext crash_context(session_, request.statement_text);
  const ParameterScope scope(*this, request.parameters, request.execute);
  try {
    if (!Admit(request)) return Outcome::kClose;
    ExecuteWithRetries(request);
    return CommitAndReply(/*may_park=*/request.last);
  } catch (const SqlError& error) {
    // Any error is sent to the client.
    if (committer_.outcome_unknown()) return Outcome::kClose;
    return Fail(error);
  } catch (const std::bad_alloc&) {
    return Fail(session_.limits().OutOfMemoryError());
  } catch (const std::exception& error) {
    log::Error("statement failed: {}", error.what());
    return Fail(MakeError(ErrorCode::kUnknownError));
  }
}

/// Starts the statement and checks that the account may run one. Returns false if this instance
/// has been fenced, in which case it must not answer at all.
bool StatementRunner::Admit(const StatementRequest& request) {
  session_.BeginStatement(request.statement_text,
                          sql::HasTrait(*request.tree, sql::Trait::kKeepsDiagnostics));
  conditions_at_start_ = session_.diagnostics().total();
  if (request.slot.owner != PlanSlot::Owner::kPreparedStatement)
    WarnAboutSyntax(session_, *request.tree);
  monitor_.Begin(request);
  if (session_.security().bound_account() != nullptr &&
      session_.security().bound_account()->account.limits.any()) {
    server_.accounts().CountStatement(session_,
                                      sql::HasTrait(*request.tree, sql::Trait::kCountsAsUpdate));
  }
  if (server_.instance().fenced()) return false;
  if (session_.security().must_change_password() &&
      !exec::ChangesOwnPasswordOnly(session_, *request.tree)) {
    server_.accounts().RequireChangedPassword(session_);
  }
  monitor_.WriteGeneralLog(request);
  return true;
}

/// Executes the statement, and executes it again if a table definition changed while it was
/// reading rows or waiting for locks. The failed attempt has been rolled back by then.
void StatementRunner::ExecuteWithRetries(const StatementRequest& request) {
  constexpr int kMaxAttempts = 10;
  for (int attempt = 1;; ++attempt) {
    ReplyRows rows(*reply_);
    try {
      pending_.statement = Dispatch(request, request.sink != nullptr ? *request.sink : rows);
      pending_.has_rows = rows.began();
      pending_.rows_sent = rows.count();
      return;
    } catch (const SqlError& error) {
      const bool retry = error.code() == ErrorCode::kTableDefChanged && attempt < kMaxAttempts &&
                         sql::HasTrait(*request.tree, sql::Trait::kRetryable) && !rows.began() &&
                         request.sink == nullptr && !session_.statement().has_external_effects();
      if (!retry) throw;
      session_.diagnostics().Clear();
    }
  }
}

ExecutedStatement StatementRunner::Dispatch(const StatementRequest& request,
                                            exec::ResultSink& sink) {
  if (forwarder_ == nullptr) {
    if (!WriteForwarder::IsRequested(session_)) return dispatcher_.Dispatch(request, sink);
    forwarder_ = std::make_unique<WriteForwarder>(*this);
  }
  return forwarder_->Dispatch(request, sink);
}

void StatementRunner::EndForwarding() {
  forwarder_.reset();
  if (coordinator_ != nullptr) coordinator_->Close();
}

bool StatementRunner::awaits_replication() const {
  return forwarder_ != nullptr && forwarder_->awaits_replication();
}

StatementRunner::Outcome StatementRunner::CommitAndReply(bool may_park) {
  if (!pending_.statement.needs_commit)
    return committer_.outcome_unknown() ? Outcome::kClose : ReplySuccess();
  if (session_.transaction_state().current()->has_changes())
    plans_.EnterStage("waiting for handler commit");
  const std::optional<txn::CommitResult> result =
      committer_.Commit(pending_.statement.chain, may_park ? listener_ : nullptr);
  return result ? ReplyToCommit(*result) : Outcome::kParked;
}

StatementRunner::Outcome StatementRunner::FinishCommit() {
  return ReplyToCommit(committer_.FinishParkedCommit(pending_.statement.chain));
}

StatementRunner::Outcome StatementRunner::ReplyToCommit(txn::CommitResult result) {
  committer_.ReleaseDdlLock();
  switch (result) {
    case txn::CommitResult::kOk:
      return ReplySuccess();
    case txn::CommitResult::kRefused: {
      const SqlError error = committer_.RefusedError();
      ReplyError(error);
      monitor_.Finish({.error = error.number()});
      return Outcome::kFailed;
    }
    case txn::CommitResult::kUnknown:
      break;
  }
  log::Warning(
      "connection {}: the outcome of a commit is unknown; closing the connection without a reply",
      session_.connection_id());
  return Outcome::kClose;
}

StatementRunner::Outcome StatementRunner::ReplySuccess() {
  const exec::StatementResult& result = pending_.statement.result;
  monitor_.Finish({.rows_affected = pending_.has_rows ? 0 : result.affected_rows,
                   .rows_sent = pending_.rows_sent});
  uint64_t affected = result.affected_rows;
  if (session_.settings().capabilities() & protocol::capability::kFoundRows) {
    affected = std::max(affected, result.matched_rows);
  }
  if (result.insert_id != 0) session_.statement().set_insert_id(result.insert_id);
  session_.statement().End(pending_.has_rows ? -1 : static_cast<int64_t>(affected));
  // SHOW WARNINGS keeps the conditions of the previous statement, but does not count them again.
  const uint32_t total = session_.diagnostics().total();
  reply_->WriteSuccess({
      .has_rows = pending_.has_rows,
      .more_results = pending_.more_results,
      .affected_rows = affected,
      .insert_id = result.insert_id,
      .warnings = total >= conditions_at_start_ ? total - conditions_at_start_ : total,
      .info = result.info,
  });
  return pending_.statement.release ? Outcome::kClose : Outcome::kReplied;
}

StatementRunner::Outcome StatementRunner::Fail(const SqlError& error) {
  ReplyError(server_.blue_green().ExplainRefusal(session_, error));
  committer_.ReleaseDdlLock();
  session_.statement().End(-1);
  monitor_.Finish({.error = error.number()});
  return Outcome::kFailed;
}

// ---- Replies to commands that run no statement ----

void StatementRunner::BeginCommand() {
  reply_->BeginReply();
  pending_ = {};
  monitor_.Cancel();
}

void StatementRunner::ReplyOk() {
  pending_ = {};
  ReplySuccess();
}

void StatementRunner::ReplyError(const SqlError& error) {
  session_.diagnostics().Add(types::Severity::kError, error);
  StatusCounters::Add(server_.monitoring().counters().errors);
  reply_->WriteError(error, /*after_rows=*/pending_.has_rows);
}

void StatementRunner::ReplyStatementError(const SqlError& error) {
  BeginCommand();
  session_.diagnostics().Clear();
  ReplyError(error);
  session_.statement().End(-1);
}

// ---- Nested statements ----

exec::StatementResult StatementRunner::RunInProgram(const StatementRequest& request) {
  const ParameterScope scope(*this, request.parameters, /*execute=*/nullptr);
  monitor_.Count(*request.tree);
  // Each statement of a procedure has a reply of its own. Those of a function have none.
  const bool has_reply = !bracket_.in_function();
  if (has_reply) {
    reply_->BeginReply();
    session_.BeginProgramStatement();
  }
  ReplyRows rows(*reply_);
  exec::DiscardingSink discarded;
  exec::ResultSink* sink = request.sink;
  if (sink == nullptr) sink = has_reply ? static_cast<exec::ResultSink*>(&rows) : &discarded;
  ExecutedStatement executed;
  try {
    executed = dispatcher_.Dispatch(request, *sink);
    if (executed.needs_commit) committer_.CommitAndWait(executed.chain);
  } catch (...) {
    rows.EndRows();
    if (has_reply) reply_->AbandonProgramResult(rows.began());
    throw;
  }
  rows.EndRows();
  if (has_reply && rows.began()) reply_->EndProgramResult();
  const exec::StatementResult& result = executed.result;
  if (result.insert_id != 0) session_.statement().set_insert_id(result.insert_id);
  session_.statement().End(rows.began() ? -1 : static_cast<int64_t>(result.affected_rows));
  return std::move(executed.result);
}

exec::StatementResult StatementRunner::EvaluateExpressions(const StatementRequest& request) {
  exec::PreparedStatement* const plan = request.slot.plan->get();
  if (plan != nullptr && !plan->needs_transaction())
    return plan->Execute(session_, request.parameters, *request.sink);
  const ParameterScope scope(*this, request.parameters, execute_);
  if (!bracket_.in_function()) AwaitWriterLease(session_);
  ExecutedStatement executed = bracket_.Run([&] { return plans_.Run(request, *request.sink); });
  if (executed.needs_commit) committer_.CommitAndWait();
  return std::move(executed.result);
}

exec::StatementResult StatementRunner::RunInternal(const std::string& sql, exec::ResultSink& sink,
                                                   sql::Expression* where) {
  Arena arena;
  const sql::ParseResult parsed =
      sql::Parse(sql, {.lower_case_names = session_.HasLowerCaseNames()}, &arena);
  CHECK(parsed.statement != nullptr && parsed.is_last);
  std::span<const plan::Parameter> parameters;
  std::string_view text = sql;
  if (where != nullptr) {
    sql::QueryBody* body = static_cast<sql::SelectStatement*>(parsed.statement)->query->body;
    CHECK(body->kind == sql::QueryBody::Kind::kSpecification);
    static_cast<sql::QuerySpecification*>(body)->where = where;
    parameters = parameters_;
    text = {};  // The tree comes from two texts, so error messages quote neither.
  }
  ExecutedStatement executed = bracket_.Run([&] {
    const auto prepared = exec::Prepare(session_, *parsed.statement, text);
    return prepared->Execute(session_, parameters, sink);
  });
  // A client's condition can write, for example by a durable call of lambda_async.
  if (executed.needs_commit && session_.transaction().has_changes()) {
    committer_.CommitAndWait();
  } else if (executed.needs_commit) {
    session_.transaction_state().Rollback();
  }
  return std::move(executed.result);
}

}  // namespace sixfold::server
