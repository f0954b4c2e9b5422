// DatabaseConnection is one MySQL session of the Data API, on MariaDB Connector/C. It never
// reconnects, sends no local files, and accepts one statement at a time.
//
// Only Interrupt() and Disconnect() may be called while another thread uses the object.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/base/unique_fd.h"
#include "core/rds/data_api/prepared_statement.h"

namespace sixfold::rds {

struct DatabaseLogin {
  std::string socket;  // The path of the Unix socket that leads to the cluster's writer.
  std::string user;
  std::string password;
  std::string database;  // Empty if no database is selected.
  bool tls = false;      // True if the proxy may relay the connection to another host.
};

struct DatabaseTimeouts {
  unsigned login_s = 35;  // Longer than the proxy waits for a writer by default.
  unsigned read_s = 0;    // 0 means no limit.
};

struct UpdateResult {
  uint64_t rows = 0;          // The rows that the statement matched.
  uint64_t generated_id = 0;  // The first AUTO_INCREMENT value, or 0.
};

class DatabaseConnection {
 public:
  /// Logs in, which resumes a paused cluster. Throws AwsError.
  explicit DatabaseConnection(DatabaseLogin login, const DatabaseTimeouts& timeouts = {});

  /// Runs a statement and reads all its results. `sink` receives the first result set. Throws
  /// DatabaseErrorException, whose message says so if the outcome of the statement is unknown.
  UpdateResult Execute(const SqlStatement& statement, ResultSink& sink);
  /// Runs a statement without parameters and ignores its result.
  void Execute(std::string sql);

  /// Returns true if the transaction is still open after a statement has failed. If it is not, the
  /// connection must not be used again.
  bool TransactionSurvived();
  /// These two describe the session after the last statement that succeeded.
  bool in_transaction() const;
  bool backslash_escapes() const;

  /// Asks the server to end the session and its running statement, and then disconnects.
  void Interrupt();
  /// Makes the current and all later statements fail. The server may still complete the current.
  void Disconnect();

 private:
  struct Closer {
    void operator()(st_mysql* connection) const;
  };

  void SetOptions(const DatabaseTimeouts& timeouts);
  void RequireTls();
  void ExecuteText(const std::string& sql, ResultSink& sink);
  void SendRows(ResultSink& sink);
  unsigned ServerStatus() const;
  MysqlError LastError() const;

  const DatabaseLogin login_;
  /// A connection attribute that identifies the session. Unlike a connection ID, it cannot name
  /// another session after a failover.
  const std::string session_tag_;
  const std::unique_ptr<st_mysql, Closer> connection_;
  UniqueFd socket_;  // A duplicate, which stays valid when the library closes its descriptor.
  std::optional<PreparedStatement> prepared_;  // The last one, which a batch uses again.
  bool rolled_back_ = false;  // True after a deadlock or the loss of the connection.
};

}  // namespace sixfold::rds
