// Executes the XA statements (START, END, PREPARE, COMMIT, ROLLBACK and RECOVER) and implements
// XaBranch.
#include "core/base/bytes.h"
#include "core/engine/exec/ddl.h"
#include "core/engine/exec/statement.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/txn/commit_refusal.h"
#include "core/engine/txn/lock/instance_lock.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/instance.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/session/xa_branch.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using State = XaBranch::State;
using txn::CommitResult;
using txn::Xid;

Xid XidOf(const sql::XaStatement& statement) {
  return {statement.format_id, std::string(statement.gtrid), std::string(statement.bqual)};
}

bool DetachesOnPrepare(Session& session) {
  return session.UnsignedVariable("xa_detach_on_prepare") != 0;
}

txn::PreparedTransactions& Branches(Session& session) {
  return session.server().instance().transactions()->prepared();
}

bool IsInBranch(const Session& session, const Xid& xid) {
  return session.transaction_state().xa() != nullptr &&
         session.transaction_state().xa()->xid() == xid &&
         session.transaction_state().xa()->xid().format_id == xid.format_id;
}

void Start(StatementContext& context, const sql::XaStatement& statement) {
  Session& session = context.session;
  if (statement.join || statement.resume) throw MakeError(ErrorCode::kXaerInval);
  if (session.transaction_state().xa() != nullptr)
    session.transaction_state().xa()->ThrowWrongState();
  if (session.resources().HasLockedTables() || session.transaction_state().in_transaction()) {
    throw MakeError(ErrorCode::kXaerOutside);
  }
  session.transaction_state().set_xa(
      std::make_unique<XaBranch>(Branches(session), XidOf(statement)));
  session.OpenTransaction(/*explicitly=*/true);
}

void End(Session& session, const sql::XaStatement& statement) {
  if (statement.suspend) throw MakeError(ErrorCode::kXaerInval);
  if (session.transaction_state().xa() == nullptr)
    throw MakeError(ErrorCode::kXaerRmfail, "NON-EXISTING");
  if (session.transaction_state().xa()->state() != State::kActive)
    session.transaction_state().xa()->ThrowWrongState();
  if (!IsInBranch(session, XidOf(statement))) throw MakeError(ErrorCode::kXaerNota);
  session.transaction_state().xa()->RequireNotRolledBack();
  session.transaction_state().xa()->set_state(State::kIdle);
}

/// Rolls back the session's transaction and detaches the session from its XA branch.
void LeaveBranch(Session& session) {
  session.transaction_state().Rollback();
  EndTransactionScope(session, /*chain=*/false);
  session.transaction_state().set_xa(nullptr);
}

void CheckOutcome(StatementContext& context, CommitResult result) {
  if (result == CommitResult::kOk) return;
  if (result == CommitResult::kUnknown) context.runner.committer().ThrowOutcomeUnknown();
  if (!context.server.instance().is_writer()) {
    throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  }
  throw txn::CommitRefusedError(context.server.instance().transactions()->writer());
}

/// Holds the instance's commit lock while a branch is prepared, committed or rolled back. These
/// steps therefore wait for FLUSH TABLES WITH READ LOCK in another session, and for a switchover.
class XaCommitLock {
 public:
  explicit XaCommitLock(Session& session) : lock_(*session.server().instance().transactions()) {
    const bool holds_global_read_lock =
        session.resources().table_locks() != nullptr && !session.resources().HasLockedTables();
    if (!holds_global_read_lock) lock_.LockForCommit(session.MetadataLockWaitOptions());
    pass_ = session.server().blue_green().AdmitCommit(session);
  }

 private:
  txn::InstanceLock lock_;
  CommitGate::Pass pass_;
};

/// Marks the session as waiting for a commit, for the process list and the wait statistics.
class CommitWaitScope {
 public:
  explicit CommitWaitScope(Session& session) : session_(session) {
    session.activity().set_waits_for(txn::WaitFor::kCommit);
  }
  ~CommitWaitScope() { session_.activity().set_waits_for(txn::WaitFor::kNothing); }

 private:
  Session& session_;
};

void Prepare(StatementContext& context, const sql::XaStatement& statement) {
  Session& session = context.session;
  const Xid xid = XidOf(statement);
  if (session.transaction_state().xa() == nullptr)
    throw MakeError(ErrorCode::kXaerRmfail, "NON-EXISTING");
  if (session.transaction_state().xa()->state() != State::kIdle)
    session.transaction_state().xa()->ThrowWrongState();
  if (!IsInBranch(session, xid)) throw MakeError(ErrorCode::kXaerNota);
  session.OpenTransaction(/*explicitly=*/true);
  const XaCommitLock lock(session);
  const CommitResult result = [&] {
    const CommitWaitScope wait(session);
    return Branches(session).Prepare(session.transaction_state().Detach(), xid);
  }();
  session.transaction_state().xa()->DisownXid();
  EndTransactionScope(session, /*chain=*/false);
  if (result == CommitResult::kOk) session.counters().Add(Counted::kHandlerPrepares);
  if (result == CommitResult::kOk && !DetachesOnPrepare(session)) {
    session.transaction_state().xa()->set_state(State::kPrepared);
  } else {
    session.transaction_state().set_xa(nullptr);
  }
  CheckOutcome(context, result);
}

void FinishPrepared(StatementContext& context, const Xid& xid, bool commit) {
  Session& session = context.session;
  if (session.transaction_state().xa() == nullptr && session.transaction_state().in_transaction()) {
    throw MakeError(ErrorCode::kXaerRmfail, "NON-EXISTING");
  }
  const XaCommitLock lock(session);
  const std::optional<CommitResult> result = [&] {
    const CommitWaitScope wait(session);
    return Branches(session).Decide(xid, commit);
  }();
  if (!result) throw MakeError(ErrorCode::kXaerNota);
  if (*result == CommitResult::kOk)
    session.counters().Add(commit ? Counted::kHandlerCommits : Counted::kHandlerRollbacks);
  if (*result == CommitResult::kOk && IsInBranch(session, xid))
    session.transaction_state().set_xa(nullptr);
  CheckOutcome(context, *result);
}

void Commit(StatementContext& context, const sql::XaStatement& statement) {
  Session& session = context.session;
  const Xid xid = XidOf(statement);
  if (session.transaction_state().xa() != nullptr && !IsInBranch(session, xid))
    session.transaction_state().xa()->ThrowWrongState();
  if (session.transaction_state().xa() == nullptr)
    return FinishPrepared(context, xid, /*commit=*/true);
  switch (session.transaction_state().xa()->state()) {
    case State::kPrepared:
      if (statement.one_phase) session.transaction_state().xa()->ThrowWrongState();
      return FinishPrepared(context, xid, /*commit=*/true);
    case State::kIdle:
      if (!statement.one_phase) session.transaction_state().xa()->ThrowWrongState();
      session.transaction_state().set_xa(nullptr);
      return context.runner.committer().CommitAndWait();
    case State::kRollbackOnly: {
      const auto branch = session.transaction_state().DetachXa();
      LeaveBranch(session);
      return branch->RequireNotRolledBack();
    }
    case State::kActive:
      session.transaction_state().xa()->ThrowWrongState();
  }
}

void Rollback(StatementContext& context, const sql::XaStatement& statement) {
  Session& session = context.session;
  const Xid xid = XidOf(statement);
  if (session.transaction_state().xa() != nullptr && !IsInBranch(session, xid))
    session.transaction_state().xa()->ThrowWrongState();
  if (session.transaction_state().xa() == nullptr ||
      session.transaction_state().xa()->state() == State::kPrepared) {
    return FinishPrepared(context, xid, /*commit=*/false);
  }
  if (session.transaction_state().xa()->state() == State::kActive)
    session.transaction_state().xa()->ThrowWrongState();
  LeaveBranch(session);
}

exec::StatementResult Recover(StatementContext& context, const sql::XaStatement& statement) {
  const BoundAccount& bound = context.server.accounts().Bound(context.session);
  if (!bound.set->HasDynamic(bound.account, bound.active_roles, "XA_RECOVER_ADMIN")) {
    throw MakeError(ErrorCode::kXaerRmerr);
  }
  ResultRows rows(context.sink, {{"formatID", 12, ResultType::kBigInt},
                                 {"gtrid_length", 12, ResultType::kBigInt},
                                 {"bqual_length", 12, ResultType::kBigInt},
                                 {"data", 258}});
  for (const Xid& xid : Branches(context.session).List()) {
    const std::string data = xid.gtrid + xid.bqual;
    rows.Add({xid.format_id, uint64_t{xid.gtrid.size()}, uint64_t{xid.bqual.size()},
              statement.convert_xid ? "0x" + ToUpperHex(data) : data});
  }
  return rows.Finish();
}

}  // namespace

XaBranch::XaBranch(txn::PreparedTransactions& branches, Xid xid)
    : branches_(branches), xid_(std::move(xid)) {
  if (!branches_.Begin(xid_)) throw MakeError(ErrorCode::kXaerDupid);
}

XaBranch::~XaBranch() {
  if (owns_xid_) branches_.End(xid_);
}

void XaBranch::RecordRollback(ErrorCode reason) {
  rolled_back_ = true;
  reason_ = reason;
}

void XaBranch::RequireNotRolledBack() {
  if (!rolled_back_) return;
  state_ = State::kRollbackOnly;
  if (reason_ == ErrorCode::kLockWaitTimeout) throw MakeError(ErrorCode::kXaRbtimeout);
  if (reason_ == ErrorCode::kLockDeadlock) throw MakeError(ErrorCode::kXaRbdeadlock);
  throw MakeError(ErrorCode::kXaRbrollback);
}

void XaBranch::ThrowWrongState() const {
  constexpr std::string_view kNames[] = {"ACTIVE", "IDLE", "PREPARED", "ROLLBACK ONLY"};
  throw MakeError(ErrorCode::kXaerRmfail, kNames[static_cast<size_t>(state_)]);
}

void RequireAllowedInXa(Session& session, const sql::Statement& tree) {
  const bool savepoint = sql::HasTrait(tree, sql::Trait::kUsesSavepoint);
  if (sql::HasTrait(tree, sql::Trait::kForbiddenInXa) ||
      (savepoint && session.transaction_state().xa()->state() != State::kActive)) {
    session.transaction_state().xa()->ThrowWrongState();
  }
  if (sql::HasTrait(tree, sql::Trait::kTemporaryDdl) && DetachesOnPrepare(session)) {
    throw MakeError(ErrorCode::kXaTempTable);
  }
}

void RequireTablesAllowedInXa(Session& session, const exec::PreparedStatement& plan) {
  for (const txn::Transaction::NamedTable& named : plan.tables()) {
    if (session.transaction_state().xa()->state() != State::kActive)
      session.transaction_state().xa()->ThrowWrongState();
    if (session.resources().HasTemporaryTable(named.schema, named.table) &&
        DetachesOnPrepare(session)) {
      throw MakeError(ErrorCode::kXaTempTable);
    }
  }
}

exec::StatementResult Xa(StatementContext& context, const sql::XaStatement& statement) {
  switch (statement.command) {
    case sql::XaCommand::kStart:
      Start(context, statement);
      return {};
    case sql::XaCommand::kEnd:
      End(context.session, statement);
      return {};
    case sql::XaCommand::kPrepare:
      Prepare(context, statement);
      return {};
    case sql::XaCommand::kCommit:
      Commit(context, statement);
      return {};
    case sql::XaCommand::kRollback:
      Rollback(context, statement);
      return {};
    case sql::XaCommand::kRecover:
      return Recover(context, statement);
  }
  return {};
}

}  // namespace sixfold::server
