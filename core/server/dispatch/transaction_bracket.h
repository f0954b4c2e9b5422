// Makes each statement atomic within the transaction of its session.
//
// A statement that fails is rolled back alone, and the transaction stays open. The exceptions are a
// deadlock and an autocommit statement, which roll back the whole transaction.
//
// INSERT, UPDATE and DELETE may read commits that are not durable yet. This class decides what must
// wait for those commits; core/engine/txn/overlay/README.md lists the cases.
#pragma once

#include <absl/functional/function_ref.h>

#include "core/server/dispatch/statement_request.h"

namespace sixfold::server {

class Session;

class TransactionBracket {
 public:
  using Body = absl::FunctionRef<exec::StatementResult()>;

  explicit TransactionBracket(Session& session) : session_(session) {}

  /// Runs `body` as one statement, and opens a transaction first if none is open. It does not
  /// commit: the result says whether the caller must. Rolls back and rethrows if `body` throws.
  /// Throws ER_OUT_OF_RESOURCES (1041) if `body` exceeds the memory limit.
  ExecutedStatement Run(Body body);

  /// Works like Run() for an INSERT, UPDATE or DELETE, which may take row locks from submitted
  /// commits. If `may_reply_early` is true, a plain success inside a transaction does not wait for
  /// those commits.
  ExecutedStatement RunChange(Body body, bool may_reply_early);

  /// Waits until the commits that the open transaction depends on are durable. If one was refused,
  /// ends the transaction and throws ER_LOCK_DEADLOCK (1213).
  void AwaitDependencies();

  /// Marks the start of a stored function or trigger. Until LeaveFunction(), statements run inside
  /// the calling statement and never commit.
  void EnterFunction() { ++function_depth_; }
  void LeaveFunction() { --function_depth_; }
  bool in_function() const { return function_depth_ > 0; }

 private:
  exec::StatementResult RunWithDependencies(Body body, bool may_reply_early);
  bool MustAwaitDependencies(const exec::StatementResult& result, bool may_reply_early);
  /// Waits for the commits that the statement has read. If that fails, discards the statement's
  /// warnings, because they can quote the rows of those commits.
  void ConfirmStatementReads();
  exec::StatementResult RunInCallersStatement(Body body);
  exec::StatementResult RunWithinMemoryLimit(Body body);

  Session& session_;
  int function_depth_ = 0;
};

}  // namespace sixfold::server
