#include "core/server/replication/multi_writer/coordinator_session.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>

#include "core/base/log.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/handoff/session_move.h"
#include "core/server/instance.h"
#include "core/server/programs/session_programs.h"
#include "core/server/replication/forwarding/forwarding_steps.h"
#include "core/server/replication/multi_writer/coordinator_route.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

/// A wait for a user-level lock is divided into requests of this length, so that KILL can end it.
constexpr uint64_t kUserLockSliceMs = 100;
constexpr std::string_view kConnectionIdVariable = "pseudo_thread_id";

/// Returns the form in which the coordinator can parse the statement. The result points
/// into `request` and `*text`.
forwarding::ForwardedStatement FormForCoordinator(StatementRunner& runner,
                                                  const StatementRequest& request,
                                                  std::string* text) {
  const ProgramRun* const program = runner.programs().running();
  const uint64_t sql_mode = runner.session().sql_mode();
  if (program == nullptr && !request.statement_text.empty()) return ForwardedForm(request);
  *text = sql::TokenEditor(request.text, request.tree->span, sql_mode).Result();
  forwarding::ForwardedStatement statement{.text = *text, .prepared_sql_mode = sql_mode};
  // The parameters of the program's own statements are its variables, which this one does not use.
  statement.is_prepared =
      request.slot.owner == PlanSlot::Owner::kPreparedStatement && !request.parameters.empty();
  if (statement.is_prepared)
    statement.parameters.assign(request.parameters.begin(), request.parameters.end());
  return statement;
}

bool EndsConnection(Session& session, const sql::Statement& tree) {
  if (const auto* commit = sql::TryAs<sql::CommitStatement>(&tree))
    return ReleasesConnection(session, commit->release);
  const auto* rollback = sql::TryAs<sql::RollbackStatement>(&tree);
  return rollback != nullptr && ReleasesConnection(session, rollback->release);
}

}  // namespace

CoordinatorSession::CoordinatorSession(StatementRunner& runner)
    : runner_(runner),
      session_(runner.session()),
      instance_(runner.server().instance()),
      remote_(runner.server().forwarding(), session_) {}

bool CoordinatorSession::is_hosted() const {
  const RemoteState& state = remote_.state();
  return state.in_transaction || state.in_xa_branch || state.has_resources;
}

std::optional<ExecutedStatement> CoordinatorSession::TryDispatch(const StatementRequest& request,
                                                                 exec::ResultSink& sink) {
  if (has_state() && remote_.IsLost())
    ThrowStateLost(RemoteState(remote_.state()), Unavailable("its connection has ended"));
  if (request.tree->kind == sql::Statement::Kind::kExecute) return std::nullopt;
  if (!is_hosted() && !instance_.is_peer()) return std::nullopt;
  const CoordinatorRoute route =
      is_hosted() ? ChooseHostedRoute(runner_, request) : ChooseCoordinatorRoute(runner_, request);
  if (route == CoordinatorRoute::kPeer) return std::nullopt;
  if (route == CoordinatorRoute::kCoordinatorAfterCommit) {
    runner_.programs().ReleaseProcedureHolds();
    runner_.committer().CommitAndWait();
  }
  return Forward(request, sink);
}

std::optional<ExecutedStatement> CoordinatorSession::Forward(const StatementRequest& request,
                                                             exec::ResultSink& sink) {
  const sql::Statement& tree = *request.tree;
  forwarding::ResultRelay results = tree.kind == sql::Statement::Kind::kCall
                                        ? forwarding::ResultRelay(runner_.reply())
                                        : forwarding::ResultRelay(sink);
  const bool may_commit =
      !sql::HasTrait(tree, sql::Trait::kCommitsNothing) &&
      (!remote_.in_transaction() || !sql::HasTrait(tree, sql::Trait::kCommitsNoOpenTransaction));
  std::string text;
  auto result = Exchange(FormForCoordinator(runner_, request, &text), results, may_commit);
  if (!result) return std::nullopt;
  return ExecutedStatement{.result = *std::move(result), .release = EndsConnection(session_, tree)};
}

bool CoordinatorSession::TryRun(std::string_view text) {
  if (!instance_.is_peer()) return false;
  exec::DiscardingSink sink;
  forwarding::ResultRelay results(sink);
  return Exchange({.text = text}, results, /*may_commit=*/true).has_value();
}

std::optional<exec::StatementResult> CoordinatorSession::Exchange(
    forwarding::ForwardedStatement statement, forwarding::ResultRelay& results, bool may_commit) {
  using Kind = forwarding::RemoteSession::Result::Kind;
  const ForwardingWait wait(session_, "Waiting for the coordinator");
  const SessionState own = statement.state = SaveSessionCopy(session_);
  if (!std::ranges::contains(own.variables, kConnectionIdVariable, &SessionState::Variable::name))
    statement.state.variables.push_back(
        {std::string(kConnectionIdVariable), std::to_string(own.connection_id)});
  const RemoteState before = remote_.state();
  forwarding::RemoteSession::Result result = remote_.Execute(statement, results);
  if (result.kind == Kind::kNotExecuted && !before.any()) return std::nullopt;
  if (result.kind == Kind::kNotExecuted || (result.kind == Kind::kUnknown && !may_commit))
    ThrowStateLost(before, result.cause);
  // From here on, the statement may be durable, so a failure must not be reported as its error.
  try {
    if (result.kind == Kind::kCompleted)
      ApplyCompletion(own, result.completion, before.in_transaction);
  } catch (const std::exception& error) {
    result.cause = Internal("{}", error.what());
  }
  if (!result.cause.ok()) {
    log::Warning(
        "connection {}: the outcome of a statement on the coordinator is unknown ({}); closing the "
        "connection without a reply",
        session_.connection_id(), MessageOf(result.cause));
    runner_.committer().ThrowOutcomeUnknown();
  }
  if (result.completion.error) throw *std::move(result.completion.error);
  return std::move(result.completion.result);
}

void CoordinatorSession::ApplyCompletion(const SessionState& sent,
                                         forwarding::Completion& completion,
                                         bool was_in_transaction) {
  SessionState& state = completion.state;
  std::erase(state.variables, SessionState::Variable{std::string(kConnectionIdVariable),
                                                     std::to_string(sent.connection_id)});
  if (was_in_transaction && !completion.in_transaction) session_.transaction_state().Rollback();
  if (completion.in_transaction) session_.OpenTransaction(/*explicitly=*/true);
  UpdateSession(session_, sent, state);
  session_.security().set_must_change_password(state.must_change_password);
  if (state.account != sent.account)
    session_.RenameAccount(state.account.first, state.account.second);
  if (runner_.programs().running() == nullptr)
    return ReplaceConditions(session_.diagnostics(), completion);
  for (const types::Condition& condition : completion.conditions)
    session_.diagnostics().Add(condition.severity, condition.AsError());
}

void CoordinatorSession::ThrowStateLost(const RemoteState& lost, const Status& cause) {
  remote_.Close();
  if (lost.has_resources || lost.has_user_locks) {
    log::Warning("closing connection {}, which held locks or tables on a lost coordinator: {}",
                 session_.connection_id(), MessageOf(cause));
    runner_.server().connections().Kill(session_.connection_id(), KillKind::kConnection);
    runner_.committer().ThrowOutcomeUnknown();
  }
  // Inside a function, the error makes the calling statement roll back.
  if (!runner_.bracket().in_function()) session_.transaction_state().Rollback();
  throw SqlError(
      ErrorCode::kLockDeadlock, "40001",
      fmt::format("The transaction was rolled back because the coordinator was lost: {}; "
                  "try restarting transaction",
                  MessageOf(cause)));
}

std::optional<int64_t> CoordinatorSession::Run(const plan::UserLockRequest& request) {
  if (!instance_.is_peer() && !has_state()) return std::nullopt;
  const auto elapsed_ms = [this, start_ms = session_.clock().MonotonicMillis()] {
    return session_.clock().MonotonicMillis() - start_ms;
  };
  std::optional<int64_t> result = RequestOnce({request.operation, request.name});
  if (result != 0 || request.timeout_ms == 0) return result;
  session_.activity().set_waits_for(txn::WaitFor::kUserLock);
  const absl::Cleanup end_wait = [this] {
    session_.activity().set_waits_for(txn::WaitFor::kNothing);
  };
  for (uint64_t waited_ms; result == 0 && (waited_ms = elapsed_ms()) < request.timeout_ms;) {
    session_.CheckInterrupted();
    result = RequestOnce({request.operation, request.name,
                          std::min(request.timeout_ms - waited_ms, kUserLockSliceMs)});
  }
  return result;
}

std::optional<int64_t> CoordinatorSession::RequestOnce(const plan::UserLockRequest& request) {
  const RemoteState before = remote_.state();
  const StatusOr<forwarding::UserLockReply> reply = remote_.RunUserLockRequest(request);
  if (!reply.ok() && before.any()) ThrowStateLost(before, reply.status());
  if (!reply.ok()) return std::nullopt;
  if (reply->is_deadlock) throw MakeError(ErrorCode::kUserLockDeadlock);
  return reply->result;
}

}  // namespace sixfold::server
