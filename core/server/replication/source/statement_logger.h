// StatementLogger writes one DDL or account statement to the binary log. The text becomes part of
// the transaction that publishes the change, so a replica sees it exactly if the change commits.
//
// As in MySQL, some statements are rewritten, because a replica could not run them as they are:
//
// - CREATE TABLE is logged as the resulting definition if it has a query, copies a temporary table
//   or may generate a primary key.
// - ALTER TABLE and the index statements leave the algorithm and the lock to the replica.
// - DROP TABLE is logged without the temporary tables.
// - Views and stored programs get a DEFINER clause, and events get their schedule as constants.
// - Account statements get hashes instead of passwords (account_text.h).
//
// Statements that concern only temporary tables are not logged.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/engine/binlog/encode/query_event.h"
#include "core/engine/sql/ast/ddl.h"
#include "core/engine/sql/ast/statement.h"

namespace sixfold::txn {
class Transaction;
}

namespace sixfold::server {

class Session;

class StatementLogger {
 public:
  /// Create it in the statement's transaction, before the statement runs. While it exists, the
  /// rows that the statement copies are not logged. `tree` was parsed from `text`.
  /// Throws ER_BINLOG_UNSAFE_STATEMENT (1592) or ER_BINLOG_UNSAFE_SYSTEM_FUNCTION (1674) if a
  /// replica could not repeat the statement.
  StatementLogger(Session& session, const sql::Statement& tree, std::string_view text);
  ~StatementLogger();
  StatementLogger(const StatementLogger&) = delete;
  StatementLogger& operator=(const StatementLogger&) = delete;

  /// Logs the statement after it has succeeded. Does nothing if the session is not being logged.
  void Log();

 private:
  /// Returns the statements to log, and adjusts `query` to them.
  std::vector<std::string> Rewrite(binlog::LoggedQuery* query);
  std::string DefinitionOfCreatedTable(binlog::LoggedQuery* query);
  std::string DropOfPermanentTables() const;
  bool IsTemporary(const sql::TableName& name) const;

  Session& session_;
  const sql::Statement& tree_;
  const std::string_view text_;
  const bool omitted_rows_before_;
  bool is_logged_ = false;
  sql::AccountName current_user_;  // It points into `account_`.
  std::string account_;
  std::string drop_text_;  // The text to log instead of a DROP TABLE, or empty.
  bool logs_definition_ = false;
};

/// Logs `text`, which is in utf8mb4, for a change that the server has made by itself at `time_us`.
/// Does nothing unless `transaction` writes the binary log.
void LogServerStatement(txn::Transaction& transaction, std::string text, int64_t time_us);

}  // namespace sixfold::server
