// Monitoring owns what a compute process records about its own activity: status counters, statement
// and wait statistics, load samples, and the query, audit and deadlock logs.
//
// LoadSamples is used on the main loop only. The other parts are thread-safe.
#pragma once

#include "core/base/clock.h"
#include "core/server/logs/audit_log.h"
#include "core/server/logs/deadlock_log.h"
#include "core/server/logs/query_log.h"
#include "core/server/monitor/load_samples.h"
#include "core/server/monitor/past_statements.h"
#include "core/server/monitor/past_waits.h"
#include "core/server/monitor/statement_digests.h"
#include "core/server/monitor/status_counters.h"

namespace sixfold::server {

class ConnectionRegistry;
class GlobalVariables;
class Instance;

class Monitoring {
 public:
  /// The arguments must outlive this object. No log is written before ConfigureLogs() is called.
  Monitoring(const Clock& clock, Instance& instance, const GlobalVariables& globals,
             const ConnectionRegistry& connections);

  /// Opens or closes the query and audit logs as the global variables require. Thread-safe.
  void ConfigureLogs(const GlobalVariables& globals);

  StatusCounters& counters() { return counters_; }
  StatementDigests& statement_digests() { return statement_digests_; }
  PastStatements& past_statements() { return past_statements_; }
  PastWaits& past_waits() { return past_waits_; }
  DeadlockLog& deadlock_log() { return deadlock_log_; }
  QueryLog& query_log() { return query_log_; }
  AuditLog& audit_log() { return audit_log_; }
  LoadSamples& load_samples() { return load_samples_; }

 private:
  StatusCounters counters_{};
  StatementDigests statement_digests_;
  PastStatements past_statements_;
  PastWaits past_waits_;
  DeadlockLog deadlock_log_;
  QueryLog query_log_;
  AuditLog audit_log_;
  LoadSamples load_samples_;
};

}  // namespace sixfold::server
