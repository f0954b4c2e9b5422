// StatementHistory: what performance_schema shows of one session's statements: the last ten, their
// sums by kind, and those of each prepared statement.
//
// Adding one allocates nothing once each place of the ring has held a text as long, and the session
// has run a statement of that kind. Not thread-safe: SessionActivity guards it.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/server/monitor/statement_event.h"
#include "core/server/monitor/statement_sums.h"

namespace sixfold::server {

struct FinishedStatement {
  uint64_t event_id = 0;  // the session's first is 1; 0: this is none
  StatementEvent event = StatementEvent::kQuery;
  uint64_t prepared = 0;  // Prepared::instance; 0: it was a text
  std::string text;       // its beginning, without passwords
  std::string schema;
  StatementRun run;
  uint16_t error = 0;
  std::string sqlstate, message;  // of the error
};

using SumsByEvent = std::map<StatementEvent, StatementSums>;

void AddSums(SumsByEvent* all, const SumsByEvent& more);

struct PreparedFigures {
  uint32_t id = 0;   // of the binary protocol; 0: it has a name
  std::string name;  // of PREPARE
  std::string text;  // its beginning, without passwords
  StatementSums sums;
};

class StatementHistory {
 public:
  static constexpr size_t kMaxRecent = 10;  // performance_schema_events_statements_history_size
  static constexpr size_t kMaxTextBytes = 1024;  // performance_schema_max_sql_text_length

  /// Takes it, and leaves one that is none in its place, for its buffers.
  void Add(FinishedStatement* statement);
  const FinishedStatement& last() const { return recent_[last_id_ % kMaxRecent]; }
  uint64_t last_id() const { return last_id_; }
  /// The oldest first.
  std::vector<FinishedStatement> Recent() const;
  void ForgetRecent() { forgotten_id_ = last_id_; }

  SumsByEvent& sums() { return sums_; }
  /// By Prepared::instance.
  std::map<uint64_t, PreparedFigures>& prepared() { return prepared_; }

 private:
  std::array<FinishedStatement, kMaxRecent> recent_;  // by event_id, round and round
  uint64_t last_id_ = 0, forgotten_id_ = 0;
  SumsByEvent sums_;
  std::map<uint64_t, PreparedFigures> prepared_;
};

}  // namespace sixfold::server
