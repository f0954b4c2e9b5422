// The statement summaries of performance_schema:
//
// - Statistics by event type, either global or by thread, account, user or host. Event types that
//   have not occurred have no row.
// - Statistics for each prepared statement.
// - The status_by_* tables, which are derived from the statistics by event type.
#include "core/server/connection_registry.h"
#include "core/server/monitor/past_statements.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/connection.h"
#include "core/server/server.h"
#include "core/server/system_tables/performance_schema/statement_stats_columns.h"
#include "core/server/system_tables/table_text.h"
#include "core/server/system_tables/visible_sessions.h"

namespace sixfold::server {
namespace {

template <Grouping kBy>
void FillStatementSummary(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const auto& [group, totals] : TotalsBy(kBy, session)) {
    std::map<std::string, StatementStats> by_name;  // Several event types can share a name.
    for (const auto& [event, stats] : totals.stats) by_name[EventName(event)].Add(stats);
    for (const auto& [name, stats] : by_name) {
      PutGroup(kBy, group, row);
      PutStats(stats, row.Text(name));
      row.Send();
    }
  }
}

/// Truncates the global summary. As in MySQL, this also resets the summaries by thread, account,
/// user and host.
void TruncateStatementSummaries(Session& session) {
  session.server().monitoring().past_statements().ResetStats();
  session.server().connections().ForEachConnection([](Connection& connection) {
    connection.session().activity().WithHistory(
        [](StatementHistory& history) { history.stats().clear(); });
  });
}

void FillPreparedStatements(Session& session, const VirtualHints&, VirtualRow& row) {
  const auto extract = [](Session& other) {
    std::map<uint64_t, PreparedStatementInfo> prepared;
    other.activity().WithHistory([&](StatementHistory& history) { prepared = history.prepared(); });
    return prepared;
  };
  for (const auto& [thread, prepared] : MapVisibleSessions(session, extract)) {
    for (const auto& [instance, info] : prepared) {
      row.Uint(thread << 32 | instance).Uint(info.id != 0 ? info.id : instance);
      row.TextOrNull(info.name).Text(info.text).Uint(thread).Uint(0).Nulls(3);
      PutStats(info.stats, row.Text("PRIMARY").Uint(0).Uint(0));
      row.Send();
    }
  }
}

template <Grouping kBy>
void FillStatusBy(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const auto& [group, totals] : TotalsBy(kBy, session)) {
    StatementStats all;
    for (const auto& [event, stats] : totals.stats) all.Add(stats);
    const std::pair<std::string_view, uint64_t> counts[] = {
        {"Created_tmp_disk_tables", all.work.internal_tables_on_disk},
        {"Created_tmp_tables", all.work.internal_tables},
        {"Questions", all.runs},
        {"Select_scan", all.full_scans},
        {"Sort_merge_passes", all.work.sorts_on_disk},
        {"Sort_rows", all.work.sorted_rows},
        {"Sort_scan", all.work.sorts}};
    for (const auto& [name, count] : counts) {
      PutGroup(kBy, group, row);
      row.Text(name).Text(std::to_string(count)).Send();
    }
  }
}

void FillThreadStatus(Session& session, const VirtualHints& hints, VirtualRow& row) {
  FillStatusBy<Grouping::kThread>(session, hints, row);
  const auto extract = [](Session& other) { return other.activity().Describe(); };
  for (const auto& [thread, process] : MapVisibleSessions(session, extract)) {
    row.Uint(thread).Text("Ssl_cipher").Text(process.tls_cipher).Send();
    row.Uint(thread).Text("Ssl_version").Text(process.tls_version).Send();
  }
}

#define COUNT_COLUMNS                                                                            \
  "SUM_LOCK_TIME:U SUM_ERRORS:U SUM_WARNINGS:U SUM_ROWS_AFFECTED:U SUM_ROWS_SENT:U "             \
  "SUM_ROWS_EXAMINED:U SUM_CREATED_TMP_DISK_TABLES:U SUM_CREATED_TMP_TABLES:U "                  \
  "SUM_SELECT_FULL_JOIN:U SUM_SELECT_FULL_RANGE_JOIN:U SUM_SELECT_RANGE:U "                      \
  "SUM_SELECT_RANGE_CHECK:U SUM_SELECT_SCAN:U SUM_SORT_MERGE_PASSES:U SUM_SORT_RANGE:U "         \
  "SUM_SORT_ROWS:U SUM_SORT_SCAN:U SUM_NO_INDEX_USED:U SUM_NO_GOOD_INDEX_USED:U SUM_CPU_TIME:U " \
  "MAX_CONTROLLED_MEMORY:U MAX_TOTAL_MEMORY:U COUNT_SECONDARY:U"
#define EVENT_COLUMNS                                                             \
  "EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U AVG_TIMER_WAIT:U " \
  "MAX_TIMER_WAIT:U " COUNT_COLUMNS

constexpr TableText kSummaryTables[] = {
    {"events_statements_summary_global_by_event_name", EVENT_COLUMNS,
     FillStatementSummary<Grouping::kAll>, TruncateStatementSummaries},
    {"events_statements_summary_by_thread_by_event_name", "THREAD_ID:U " EVENT_COLUMNS,
     FillStatementSummary<Grouping::kThread>},
    {"events_statements_summary_by_account_by_event_name", "USER:t HOST:t " EVENT_COLUMNS,
     FillStatementSummary<Grouping::kAccount>},
    {"events_statements_summary_by_user_by_event_name", "USER:t " EVENT_COLUMNS,
     FillStatementSummary<Grouping::kUser>},
    {"events_statements_summary_by_host_by_event_name", "HOST:t " EVENT_COLUMNS,
     FillStatementSummary<Grouping::kHost>},
    {"prepared_statements_instances",
     "OBJECT_INSTANCE_BEGIN:U STATEMENT_ID:U STATEMENT_NAME:t SQL_TEXT:L OWNER_THREAD_ID:U "
     "OWNER_EVENT_ID:U OWNER_OBJECT_TYPE:t OWNER_OBJECT_SCHEMA:t OWNER_OBJECT_NAME:t "
     "EXECUTION_ENGINE:t TIMER_PREPARE:U COUNT_REPREPARE:U COUNT_EXECUTE:U SUM_TIMER_EXECUTE:U "
     "MIN_TIMER_EXECUTE:U AVG_TIMER_EXECUTE:U MAX_TIMER_EXECUTE:U " COUNT_COLUMNS,
     FillPreparedStatements},
    {"status_by_thread", "THREAD_ID:U VARIABLE_NAME:T VARIABLE_VALUE:t", FillThreadStatus},
    {"status_by_account", "USER:t HOST:t VARIABLE_NAME:T VARIABLE_VALUE:t",
     FillStatusBy<Grouping::kAccount>},
    {"status_by_user", "USER:t VARIABLE_NAME:T VARIABLE_VALUE:t", FillStatusBy<Grouping::kUser>},
    {"status_by_host", "HOST:t VARIABLE_NAME:T VARIABLE_VALUE:t", FillStatusBy<Grouping::kHost>},
};
#undef COUNT_COLUMNS
#undef EVENT_COLUMNS

}  // namespace

std::span<const VirtualTableSpec> StatementSummaries() {
  static const TextTables kTables("performance_schema", kSummaryTables);
  return kTables.specs();
}

}  // namespace sixfold::server
