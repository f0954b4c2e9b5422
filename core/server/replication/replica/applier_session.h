// ApplierSession is a session in which the applier changes data. It has all privileges, ignores
// read_only, and appears in the process list as "system user". Only the applier's thread uses it.
#pragma once

#include <optional>
#include <string_view>

#include "core/engine/binlog/origin.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/sql/ast/node.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/session/session.h"

namespace sixfold::server {

class ApplierSession {
 public:
  explicit ApplierSession(Server& server);
  /// Rolls back, and drops the temporary tables.
  ~ApplierSession();

  Session& session() { return session_; }
  StatementRunner& runner() { return runner_; }

  /// Prepares for a statement or for rows events, in which NOW() is `time_us` unless that is 0.
  void BeginStatement(std::string_view text, int64_t time_us);
  /// Sets a session variable, if it does not have the value yet.
  void SetVariable(std::string_view name, const VariableValue& value);
  /// Returns the committed definition of a table, or null.
  catalog::TablePtr FindTable(const sql::TableName& name);
  /// Sets the value of CURRENT_USER(). An empty `user` restores the default.
  void SetInvoker(std::string_view user, std::string_view host);

  /// Begins a transaction of the source. Its changes keep `origin` in the cluster's binary log.
  void BeginSourceTransaction(const binlog::Origin& origin);
  /// Returns the open transaction, ready for row changes of the source's transaction.
  txn::Transaction& TransactionForChanges();
  /// Records that a DDL statement has been logged with the GTID of the source's transaction.
  void ConsumeGtid();
  /// Ends the source's transaction, and logs its GTID even if it changed nothing.
  void EndSourceTransaction();

  /// Commits and waits. Throws the errors of Committer::CommitAndWait().
  void Commit();
  void Rollback();

 private:
  Session session_;
  DiscardingReplyWriter reply_;
  StatementRunner runner_;
  bool origin_is_logged_ = true;
};

}  // namespace sixfold::server
