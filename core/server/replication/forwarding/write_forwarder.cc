#include "core/server/replication/forwarding/write_forwarder.h"

#include <absl/cleanup/cleanup.h>

#include "core/base/blocking.h"
#include "core/base/log.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/handoff/session_move.h"
#include "core/server/instance.h"
#include "core/server/replication/forwarding/forwarding_steps.h"
#include "core/server/replication/forwarding/statement_route.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kReplicationWaitSliceUs = 20'000;

}  // namespace

bool WriteForwarder::IsRequested(Session& session) {
  if (session.settings().Variable(vars::ReplicaReadConsistency()).text.empty()) return false;
  const ForwardingScope scope = session.server().forwarding().scope();
  return scope == ForwardingScope::kLocal || scope == ForwardingScope::kGlobal;
}

WriteForwarder::WriteForwarder(StatementRunner& runner)
    : runner_(runner),
      session_(runner.session()),
      forwarding_(runner.server().forwarding()),
      remote_(forwarding_, session_) {
  runner_.committer().set_before_commit([this] { CommitOnWriter(); });
}

WriteForwarder::~WriteForwarder() { runner_.committer().set_before_commit(nullptr); }

WriteForwarder::Consistency WriteForwarder::consistency() const {
  const std::string& level = session_.settings().Variable(vars::ReplicaReadConsistency()).text;
  if (level.empty()) return Consistency::kNone;
  if (level == "GLOBAL") return Consistency::kGlobal;
  return level == "SESSION" ? Consistency::kSession : Consistency::kEventual;
}

bool WriteForwarder::awaits_replication() const {
  return required_ && consistency() >= Consistency::kSession &&
         !forwarding_.HasReached(required_->scope, required_->position);
}

ExecutedStatement WriteForwarder::Dispatch(const StatementRequest& request,
                                           exec::ResultSink& sink) {
  using forwarding::Route;
  const absl::Cleanup drop_orphan = [this] { DropOrphanedTransaction(); };
  if (!has_transaction() && !IsRequested(session_)) {
    remote_.Close();
    return runner_.dispatcher().Dispatch(request, sink);
  }
  if (request.tree->kind == sql::Statement::Kind::kRollback) RollBackOnWriter();
  const bool must_wait =
      !has_transaction() && (consistency() == Consistency::kGlobal || awaits_replication());
  const Route route = forwarding::ChooseRoute(session_, request, must_wait);
  if (route == Route::kWriter) return RunOnWriter(request, sink);
  if (route == Route::kBoth) return RunOnBoth(request, sink);
  if (route == Route::kConsistentRead) AwaitConsistency();
  return runner_.dispatcher().Dispatch(request, sink);
}

ExecutedStatement WriteForwarder::RunOnWriter(const StatementRequest& request,
                                              exec::ResultSink& sink) {
  using Kind = sql::Statement::Kind;
  TransactionState& state = session_.transaction_state();
  if (!session_.settings().autocommit()) session_.OpenTransaction(/*explicitly=*/true);
  const Kind kind = request.tree->kind;
  ForwardingCounters& counters = forwarding_.counters().reader;
  const uint64_t start_ns = session_.clock().MonotonicNanos();
  const absl::Cleanup count = [&] {
    (kind == Kind::kSelect ? counters.selects : counters.changes)
        .Add((session_.clock().MonotonicNanos() - start_ns) / 1000);
  };
  forwarding::ResultRelay results = kind == Kind::kCall ? forwarding::ResultRelay(runner_.reply())
                                                        : forwarding::ResultRelay(sink);
  auto result = Exchange(ForwardedForm(request), results,
                         /*may_commit=*/kind == Kind::kCall || !state.in_transaction());
  if (!result) return runner_.dispatcher().Dispatch(request, sink);
  // A stored procedure may have ended the transaction.
  return {.result = *std::move(result),
          .needs_commit = state.in_transaction() && !has_transaction()};
}

ExecutedStatement WriteForwarder::RunOnBoth(const StatementRequest& request,
                                            exec::ResultSink& sink) {
  ExecutedStatement executed = runner_.dispatcher().Dispatch(request, sink);
  forwarding::ResultRelay results(sink);
  // Repeating START TRANSACTION on the writer would lose the isolation level of SET TRANSACTION.
  forwarding::ForwardedStatement statement = ForwardedForm(request);
  statement.takes_snapshot = request.tree->kind == sql::Statement::Kind::kStartTransaction;
  if (statement.takes_snapshot) statement.text = "DO 0";
  Exchange(std::move(statement), results, /*may_commit=*/false);
  return executed;
}

void WriteForwarder::CommitOnWriter() {
  DropOrphanedTransaction();
  if (!has_transaction()) return;
  exec::DiscardingSink sink;
  forwarding::ResultRelay results(sink);
  Exchange({.text = "COMMIT AND NO CHAIN NO RELEASE"}, results, /*may_commit=*/true);
}

void WriteForwarder::RollBackOnWriter() {
  if (!has_transaction()) return;
  const ForwardingWait wait(session_, "Forwarding to the writer");
  exec::DiscardingSink sink;
  forwarding::ResultRelay results(sink);
  remote_.Execute({.state = SaveSessionCopy(session_), .text = "ROLLBACK AND NO CHAIN NO RELEASE"},
                  results);
  if (has_transaction()) remote_.Close();  // This rolls back too.
}

void WriteForwarder::DropOrphanedTransaction() {
  const txn::Transaction* local = session_.transaction_state().current();
  if (has_transaction() && (local == nullptr || local->id() != local_transaction_)) remote_.Close();
}

std::optional<exec::StatementResult> WriteForwarder::Exchange(
    forwarding::ForwardedStatement statement, forwarding::ResultRelay& results, bool may_commit) {
  using Kind = forwarding::RemoteSession::Result::Kind;
  const ForwardingWait wait(session_, "Forwarding to the writer");
  statement.state = SaveSessionCopy(session_);
  if (session_.transaction_state().in_transaction())
    statement.transaction = session_.transaction().options().isolation;
  const bool had_transaction = has_transaction();
  forwarding::RemoteSession::Result result = remote_.Execute(statement, results);
  if (result.kind == Kind::kNotExecuted && !had_transaction) return std::nullopt;
  if (result.kind != Kind::kCompleted) {
    forwarding_.counters().terminated_sessions.fetch_add(1);
    if (result.kind == Kind::kNotExecuted || !may_commit) ThrowTransactionLost(result.cause);
    log::Warning(
        "connection {}: the outcome of a forwarded statement is unknown ({}); closing "
        "the connection without a reply",
        session_.connection_id(), MessageOf(result.cause));
    runner_.committer().ThrowOutcomeUnknown();
  }
  // From here on, the statement may be durable, so a failure must not be reported as its error.
  try {
    ApplyCompletion(statement.state, result.completion);
  } catch (const std::exception& error) {
    log::Warning("connection {}: cannot apply the result of a forwarded statement: {}",
                 session_.connection_id(), error.what());
    runner_.committer().ThrowOutcomeUnknown();
  }
  if (!result.completion.error) return std::move(result.completion.result);
  if (!has_transaction()) session_.transaction_state().Rollback();
  throw *std::move(result.completion.error);
}

void WriteForwarder::ThrowTransactionLost(const Status& cause) {
  session_.transaction_state().Rollback();
  throw SqlError(ErrorCode::kLockDeadlock, "40001",
                 fmt::format("The forwarded transaction was rolled back: {}; try restarting "
                             "transaction",
                             MessageOf(cause)));
}

void WriteForwarder::ApplyCompletion(const SessionState& sent,
                                     const forwarding::Completion& completion) {
  UpdateSession(session_, sent, completion.state);
  ReplaceConditions(session_.diagnostics(), completion);
  required_ = {remote_.scope(), completion.position};
  if (completion.in_transaction)
    local_transaction_ = session_.OpenTransaction(/*explicitly=*/true).id();
}

void WriteForwarder::AwaitConsistency() {
  const ForwardingWait wait(session_, "Waiting for changes from the writer");
  Instance& instance = runner_.server().instance();
  const uint64_t start_ns = session_.clock().MonotonicNanos();
  const auto elapsed_us = [&] { return (session_.clock().MonotonicNanos() - start_ns) / 1000; };
  const absl::Cleanup count = [&] { forwarding_.counters().read_waits.Add(elapsed_us()); };
  if (consistency() == Consistency::kGlobal) {
    if (const auto position = remote_.FetchPosition()) required_ = {remote_.scope(), *position};
  }
  const uint64_t timeout_ms = instance.cluster().settings.wait_for_writer_ms;
  // The LSN is read before the check, so that a record that arrives in between ends the wait.
  for (Lsn applied = instance.Progress().applied; awaits_replication();
       applied = instance.Progress().applied) {
    session_.CheckKilledOrTimedOut();
    if (elapsed_us() > timeout_ms * 1000) {
      throw SqlError(
          ErrorCode::kQueryTimeout, "HY000",
          fmt::format("This instance has not caught up with the writer within {} ms; "
                      "set aurora_replica_read_consistency to EVENTUAL to read older data",
                      timeout_ms));
    }
    const BlockingScope blocking;
    instance.transactions()->reader().WaitApplied(Lsn(applied.value() + 1),
                                                  kReplicationWaitSliceUs);
  }
}

}  // namespace sixfold::server
