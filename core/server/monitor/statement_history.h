// StatementHistory holds what performance_schema shows about one session's statements: the last ten
// statements, statistics by event type, and statistics for each prepared statement.
//
// In the steady state, adding a statement does not allocate, because the ring buffer reuses its
// strings and the event type already has an entry. StatementHistory is not thread-safe.
// SessionActivity guards it with a mutex.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/server/monitor/statement_event.h"
#include "core/server/monitor/statement_stats.h"

namespace sixfold::server {

/// A completed statement, as shown in events_statements_history.
struct FinishedStatement {
  uint64_t event_id = 0;  // Counts from 1 in each session. 0 marks an unused entry.
  StatementEvent event = StatementEvent::kQuery;
  /// The serial number of the prepared statement (Prepared::instance), or 0 if it was not prepared.
  uint64_t prepared = 0;
  std::string text;  // The truncated statement text, without passwords.
  std::string schema;
  StatementRun run;
  uint16_t error = 0;
  std::string sqlstate, message;  // Set if the statement failed.
};

using StatsByEvent = std::map<StatementEvent, StatementStats>;

/// Adds the statistics in `more` to those in `all`.
void AddStats(StatsByEvent* all, const StatsByEvent& more);

/// A prepared statement and its statistics, as shown in prepared_statements_instances.
struct PreparedStatementInfo {
  uint32_t id = 0;   // The statement id in the binary protocol, or 0 for a named statement.
  std::string name;  // The name given in PREPARE.
  std::string text;  // The truncated statement text, without passwords.
  StatementStats stats;
};

class StatementHistory {
 public:
  static constexpr size_t kMaxRecent = 10;  // performance_schema_events_statements_history_size
  static constexpr size_t kMaxTextBytes = 1024;  // performance_schema_max_sql_text_length

  /// Records `*statement`, whose event_id must be last_id() + 1. The statement is swapped with the
  /// oldest entry, so that the caller can reuse that entry's buffers. Afterward
  /// `statement->event_id` is 0.
  void Add(FinishedStatement* statement);
  const FinishedStatement& last() const { return recent_[last_id_ % kMaxRecent]; }
  uint64_t last_id() const { return last_id_; }
  /// Returns the last kMaxRecent statements since ClearRecent(), oldest first.
  std::vector<FinishedStatement> Recent() const;
  void ClearRecent() { cleared_id_ = last_id_; }

  StatsByEvent& stats() { return stats_; }
  /// Returns the session's prepared statements, keyed by Prepared::instance.
  std::map<uint64_t, PreparedStatementInfo>& prepared() { return prepared_; }

 private:
  std::array<FinishedStatement, kMaxRecent> recent_;  // A ring buffer indexed by event_id.
  uint64_t last_id_ = 0, cleared_id_ = 0;
  StatsByEvent stats_;
  std::map<uint64_t, PreparedStatementInfo> prepared_;
};

}  // namespace sixfold::server
