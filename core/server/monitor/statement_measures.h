// What a client's statement takes, from its beginning to its reply: for the status counters, the
// general and the slow log, the statement's digest, and the session's history, profiles and traces.
// One for each connection.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "core/server/monitor/status_counters.h"
#include "core/txn/transaction.h"

namespace sixfold::exec {
class PreparedStatement;
}
namespace sixfold::plan {
struct Parameter;
}
namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

class Server;
class Session;
class StatementDigest;
struct StatementRequest;
struct StatementRun;

class StatementMeasures {
 public:
  struct Answer {
    uint16_t error = 0;
    uint64_t rows_affected = 0, rows_sent = 0;
  };

  StatementMeasures(Server& server, Session& session) : server_(server), session_(session) {}

  void Begin(const StatementRequest& request);
  /// To the general log, if that is on: once the statement is allowed to run.
  void LogBegun(const StatementRequest& request) const;
  /// Its plan is about to run, or that of a statement in a program that it runs: for the audit log.
  void NoteTables(std::span<const txn::Transaction::NamedTable> tables) const;
  /// Its plan has run, and optimizer_trace is enabled.
  void Trace(const exec::PreparedStatement& plan) const;
  /// A definition was changed.
  void NoteDefinition(const sql::Statement& tree) const;
  /// Nothing unless one has begun. What the request named must still be there.
  void Finish(const Answer& answer);
  /// One that has begun is never finished.
  void Forget() { begun_ = false; }
  /// In Com_select and its like: the statements of stored programs, too.
  void Count(const sql::Statement& tree) const;

 private:
  StatementDigest* DigestOf(const StatementRequest& request) const;
  void Remember(std::string_view text, const StatementRun& run) const;
  void LogSlow(const StatementRun& run, bool slow) const;

  Server& server_;
  Session& session_;
  bool begun_ = false;
  bool may_have_passwords_ = false, administers_ = false;
  bool shows_status_ = false;  // looking at the counters does not move those of work
  StatusCounters::Work work_ = StatusCounters::Work::kOther;
  std::string_view text_;
  std::span<const plan::Parameter> parameters_;
  StatementDigest* digest_ = nullptr;
  uint64_t prepared_ = 0;      // its Prepared::instance
  uint32_t audit_events_ = 0;  // of AuditLog: what the statement counts as
  uint64_t audit_query_ = 0;
};

}  // namespace sixfold::server
