// The performance_schema tables of individual statements and transactions: the current ones, the
// last ten statements of each session, and the most recent statements of all sessions. Timers are
// in picoseconds since the instance started.
#include <algorithm>

#include "core/base/text.h"
#include "core/engine/sql/digest_text.h"
#include "core/server/auth/accounts.h"
#include "core/server/monitor/past_statements.h"
#include "core/server/monitoring.h"
#include "core/server/server.h"
#include "core/server/system_tables/performance_schema/statement_stats_columns.h"
#include "core/server/system_tables/table_text.h"
#include "core/server/system_tables/visible_sessions.h"

namespace sixfold::server {
namespace {

/// Converts wall-clock times to performance_schema timer values.
class EventTimer {
 public:
  explicit EventTimer(Server& server)
      : now_us_(server.clock().WallMicros()),
        up_us_(static_cast<int64_t>(server.clock().MonotonicNanos() / 1000 -
                                    server.started_ms() * 1000)) {}

  int64_t now_us() const { return now_us_; }
  /// Appends the columns TIMER_START, TIMER_END and TIMER_WAIT.
  void Put(int64_t began_us, uint64_t elapsed_us, VirtualRow& row) const {
    const auto start_us = static_cast<uint64_t>(std::max<int64_t>(up_us_ - now_us_ + began_us, 0));
    row.Uint(start_us * kPicosPerMicro).Uint((start_us + elapsed_us) * kPicosPerMicro);
    row.Uint(elapsed_us * kPicosPerMicro);
  }

 private:
  const int64_t now_us_, up_us_;
};

/// Sends the rows of the events_statements_current and history tables.
class StatementRows {
 public:
  StatementRows(Session& session, VirtualRow& row)
      : sql_mode_(session.sql_mode()), timer_(session.server()), row_(row) {}

  const EventTimer& timer() const { return timer_; }

  void Send(uint64_t thread, const FinishedStatement& statement, bool runs = false) {
    const StatementRun& run = statement.run;
    row_.Uint(thread).Uint(statement.event_id);
    runs ? row_.Null() : row_.Uint(statement.event_id);
    row_.Text(EventName(statement.event)).Null();
    timer_.Put(run.began_us, run.elapsed_us, row_);
    row_.Uint(run.work.lock_wait_us * kPicosPerMicro).Text(statement.text);
    const std::string digest = sql::DigestText(statement.text, sql_mode_);
    row_.Text(sql::DigestOf(digest)).Text(digest).TextOrNull(statement.schema).Nulls(4);
    row_.Int(statement.error);
    run.failed ? row_.Text(statement.sqlstate).Text(statement.message) : row_.Nulls(2);
    StatementStats one;
    one.Add(run);
    PutCounts(one, row_);
    row_.Nulls(2).Int(0).Null().Uint(0).Uint(0).Uint(0).Text("PRIMARY").Send();
  }

 private:
  const uint64_t sql_mode_;
  const EventTimer timer_;
  VirtualRow& row_;
};

struct CurrentStatement {
  FinishedStatement statement;
  bool runs = false;
};

/// Returns the statement that the session is running, or its last statement if it is idle.
CurrentStatement CurrentStatementOf(Session& session, int64_t now_us) {
  const ProcessInfo process = session.activity().DescribeActive();
  const FinishedStatement last = session.activity().DescribeLast();
  if (!process.has_info) return {last, false};
  const uint64_t now_ms = session.server().clock().MonotonicMillis();
  const uint64_t elapsed_us = (now_ms - std::min(now_ms, process.since_ms)) * 1000;
  return {
      {.event_id = last.event_id + 1,
       .event = session.activity().running_event(),
       .text = std::string(TruncateUtf8(process.info, StatementHistory::kMaxTextBytes)),
       .schema = process.schema,
       .run = {.began_us = now_us - static_cast<int64_t>(elapsed_us), .elapsed_us = elapsed_us}},
      true};
}

void FillCurrentStatements(Session& session, const VirtualHints&, VirtualRow& row) {
  StatementRows rows(session, row);
  const auto extract = [&](Session& other) {
    return CurrentStatementOf(other, rows.timer().now_us());
  };
  for (const auto& [thread, current] : MapVisibleSessions(session, extract)) {
    if (current.statement.event_id != 0) rows.Send(thread, current.statement, current.runs);
  }
}

void FillStatementHistory(Session& session, const VirtualHints&, VirtualRow& row) {
  const auto extract = [](Session& other) {
    std::vector<FinishedStatement> recent;
    other.activity().WithHistory([&](StatementHistory& history) { recent = history.Recent(); });
    return recent;
  };
  StatementRows rows(session, row);
  for (const auto& [thread, recent] : MapVisibleSessions(session, extract)) {
    for (const FinishedStatement& statement : recent) rows.Send(thread, statement);
  }
}

void TruncateStatementHistory(Session& session) {
  ForEachVisibleSession(session, [](Session& other) {
    other.activity().WithHistory([](StatementHistory& history) { history.ClearRecent(); });
  });
}

/// Sends the rows of events_statements_history_long. Without the PROCESS privilege, a session sees
/// only its own statements.
void FillLongHistory(Session& session, const VirtualHints&, VirtualRow& row) {
  const bool all = session.server().accounts().HasGlobal(session, catalog::Privilege::kProcess);
  StatementRows rows(session, row);
  for (const auto& [thread, statement] :
       session.server().monitoring().past_statements().long_history()) {
    if (all || thread == session.connection_id().value()) rows.Send(thread, statement);
  }
}

void TruncateLongHistory(Session& session) {
  session.server().monitoring().past_statements().ClearLongHistory();
}

/// Sends a row for each open transaction. The start time serves as the EVENT_ID, because it is
/// unique within a session.
void FillCurrentTransactions(Session& session, const VirtualHints&, VirtualRow& row) {
  const auto extract = [](Session& other) {
    return std::pair(other.activity().transaction_since_us(),
                     other.activity().transaction_traits());
  };
  const EventTimer timer(session.server());
  for (const auto& [thread, transaction] : MapVisibleSessions(session, extract)) {
    const auto& [since_us, traits] = transaction;
    if (since_us == 0) continue;
    row.Uint(thread).Uint(static_cast<uint64_t>(since_us)).Null().Text("transaction");
    row.Text("ACTIVE").Null().Text("AUTOMATIC").Nulls(5);
    timer.Put(since_us, static_cast<uint64_t>(std::max<int64_t>(timer.now_us() - since_us, 0)),
              row);
    row.Text(traits.read_only ? "READ ONLY" : "READ WRITE").Text(IsolationName(traits.isolation));
    row.Text(traits.autocommit ? "YES" : "NO").Nulls(6).Send();
  }
}

constexpr std::string_view kStatementColumns =
    "THREAD_ID:U EVENT_ID:U END_EVENT_ID:u EVENT_NAME:T SOURCE:t TIMER_START:u TIMER_END:u "
    "TIMER_WAIT:u LOCK_TIME:U SQL_TEXT:l DIGEST:t DIGEST_TEXT:l CURRENT_SCHEMA:t OBJECT_TYPE:t "
    "OBJECT_SCHEMA:t OBJECT_NAME:t OBJECT_INSTANCE_BEGIN:u MYSQL_ERRNO:i RETURNED_SQLSTATE:t "
    "MESSAGE_TEXT:l ERRORS:U WARNINGS:U ROWS_AFFECTED:U ROWS_SENT:U ROWS_EXAMINED:U "
    "CREATED_TMP_DISK_TABLES:U CREATED_TMP_TABLES:U SELECT_FULL_JOIN:U SELECT_FULL_RANGE_JOIN:U "
    "SELECT_RANGE:U SELECT_RANGE_CHECK:U SELECT_SCAN:U SORT_MERGE_PASSES:U SORT_RANGE:U "
    "SORT_ROWS:U SORT_SCAN:U NO_INDEX_USED:U NO_GOOD_INDEX_USED:U NESTING_EVENT_ID:u "
    "NESTING_EVENT_TYPE:t NESTING_EVENT_LEVEL:i STATEMENT_ID:u CPU_TIME:U "
    "MAX_CONTROLLED_MEMORY:U MAX_TOTAL_MEMORY:U EXECUTION_ENGINE:t";
constexpr std::string_view kTransactionColumns =
    "THREAD_ID:U EVENT_ID:U END_EVENT_ID:u EVENT_NAME:T STATE:t TRX_ID:u GTID:t XID_FORMAT_ID:i "
    "XID_GTRID:t XID_BQUAL:t XA_STATE:t SOURCE:t TIMER_START:u TIMER_END:u TIMER_WAIT:u "
    "ACCESS_MODE:t ISOLATION_LEVEL:t AUTOCOMMIT:T NUMBER_OF_SAVEPOINTS:u "
    "NUMBER_OF_ROLLBACK_TO_SAVEPOINT:u NUMBER_OF_RELEASE_SAVEPOINT:u OBJECT_INSTANCE_BEGIN:u "
    "NESTING_EVENT_ID:u NESTING_EVENT_TYPE:t";

constexpr TableText kEventTables[] = {
    {"events_statements_current", kStatementColumns, FillCurrentStatements},
    {"events_statements_history", kStatementColumns, FillStatementHistory,
     TruncateStatementHistory},
    {"events_statements_history_long", kStatementColumns, FillLongHistory, TruncateLongHistory},
    {"events_transactions_current", kTransactionColumns, FillCurrentTransactions},
    {"events_transactions_history", kTransactionColumns},
    {"events_transactions_history_long", kTransactionColumns},
};

}  // namespace

std::span<const VirtualTableSpec> StatementEvents() {
  static const TextTables kTables("performance_schema", kEventTables);
  return kTables.specs();
}

}  // namespace sixfold::server
