// AdminSession is a connection of the instance to its own PostgreSQL, as kAdminRole. Its methods
// block. It may be used by one thread at a time.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/postgres/postmaster/client_channel.h"
#include "core/postgres/postmaster/end_latch.h"

struct pg_conn;

namespace sixfold::postgres {

struct SessionOptions {
  uint64_t timeout_ms = 0;          // Each statement is canceled after this time, unless it is 0.
  const char* database = nullptr;   // The default is postgres, or else template1.
  const EndLatch* latch = nullptr;  // Its end interrupts the wait for the postmaster.
};

class AdminSession {
 public:
  /// Connects through a socket in `directory`, to which no other user may have access.
  static StatusOr<AdminSession> Open(const ClientChannel& channel, const std::string& directory,
                                     const SessionOptions& options);

  /// Executes one statement with the parameters $1, $2 and so on. Returns the first column of the
  /// first row, or an empty string if there is none. Returns Unavailable with PostgreSQL's message.
  StatusOr<std::string> Execute(const std::string& sql,
                                const std::vector<std::string>& parameters = {});
  /// Builds a statement with PostgreSQL's format(), which quotes %I and %L, and executes it.
  Status ExecuteFormatted(const std::string& pattern, const std::string& first,
                          const std::string& second = "");
  /// Returns the SCRAM verifier of a password, which unlike the password may appear in a log.
  StatusOr<std::string> HashPassword(const std::string& password);

 private:
  using Connection = std::unique_ptr<pg_conn, void (*)(pg_conn*)>;

  explicit AdminSession(Connection connection) : connection_(std::move(connection)) {}
  static StatusOr<AdminSession> Connect(const ClientChannel& channel, const std::string& directory,
                                        const char* database, const EndLatch* latch);
  Status FinishConnecting(const EndLatch* latch);
  Status LastError() const;

  Connection connection_;
};

}  // namespace sixfold::postgres
