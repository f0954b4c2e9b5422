// StatementMonitor measures a client's statement from its start to its reply. It reports to the
// status counters, the general, slow query and audit logs, the statement's digest, and the
// session's history, profiles and optimizer traces.
//
// Each StatementRunner has one StatementMonitor. It is not thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "core/engine/txn/transaction.h"
#include "core/server/monitor/status_counters.h"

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

class StatementMonitor {
 public:
  /// The result of a statement as reported to the client. `error` is 0 on success.
  struct Outcome {
    uint16_t error = 0;
    uint64_t rows_affected = 0, rows_sent = 0;
  };

  StatementMonitor(Server& server, Session& session) : server_(server), session_(session) {}

  /// Starts measuring a statement, and counts it in Questions and in its Com_* counter.
  void Begin(const StatementRequest& request);
  /// Writes the statement to the general query log, if that is enabled. Call it once the statement
  /// is allowed to run.
  void WriteGeneralLog(const StatementRequest& request) const;
  /// Records READ and WRITE events for `tables` in the audit log. Call it before a plan runs,
  /// including the plans of statements in stored programs.
  void AuditTableAccess(std::span<const txn::Transaction::NamedTable> tables) const;
  /// Stores the optimizer trace of `plan`. Call it after the plan has run, if optimizer_trace is
  /// enabled.
  void Trace(const exec::PreparedStatement& plan) const;
  /// Records audit log events for the tables that a DDL statement has changed.
  void AuditDdl(const sql::Statement& tree) const;
  /// Ends the measurement and records it in the statistics and logs. Does nothing if no measurement
  /// is in progress. The text and parameters passed to Begin() must still be valid.
  void Finish(const Outcome& outcome);
  /// Abandons the current measurement, if any, without recording it.
  void Cancel() { begun_ = false; }
  /// Increments the statement's Com_* counter. Begin() does this for a client's statement. Call it
  /// directly for statements in stored programs.
  void Count(const sql::Statement& tree) const;

 private:
  StatementDigest* DigestOf(const StatementRequest& request) const;
  void RecordInHistory(std::string_view text, const StatementRun& run) const;
  /// Writes the statement to the slow query log if it qualifies. `slow` is true if it took longer
  /// than long_query_time, not counting lock waits.
  void LogSlow(const StatementRun& run, bool slow) const;

  Server& server_;
  Session& session_;
  bool begun_ = false;
  bool may_have_passwords_ = false, is_administrative_ = false;
  /// True for SHOW STATUS, which must not change the work counters that it reports.
  bool shows_status_ = false;
  StatusCounters::Work work_ = StatusCounters::Work::kOther;
  std::string_view text_;
  std::span<const plan::Parameter> parameters_;
  StatementDigest* digest_ = nullptr;
  uint64_t prepared_ = 0;      // The Prepared::instance, or 0.
  uint32_t audit_events_ = 0;  // The AuditLog::Events that the statement belongs to.
  uint64_t audit_query_ = 0;
};

}  // namespace sixfold::server
