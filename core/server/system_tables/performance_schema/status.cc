// The status variable tables, which SHOW STATUS reads. They contain this instance's counters, and
// further MySQL variables that monitoring tools expect.
#include <algorithm>

#include "core/base/clock.h"
#include "core/base/versions/version_differences.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/protocol/compression.h"
#include "core/protocol/key_pair.h"
#include "core/protocol/tls_session.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/monitor/past_waits.h"
#include "core/server/monitor/statement_digests.h"
#include "core/server/monitor/statement_event.h"
#include "core/server/monitor/statement_variants.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/connection.h"
#include "core/server/remote/remote_storage.h"
#include "core/server/replication/forwarding/write_forwarding.h"
#include "core/server/replication/multi_writer/writer_group.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/server.h"
#include "core/server/services/durable_call_sender.h"
#include "core/server/services/service_clients.h"
#include "core/server/session/session.h"
#include "core/server/session/shared_plans.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/worker_pool.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kNanosPerMilli = 1'000'000;

constexpr VirtualColumn kStatusColumns[] = {
    {"VARIABLE_NAME", VirtualColumn::Type::kText, 64, false},
    {"VARIABLE_VALUE", VirtualColumn::Type::kText, 1024}};

using NamedCounter = std::pair<std::string_view, const StatusCounters::Counter StatusCounters::*>;
using NamedCount = std::pair<std::string_view, Counted>;

constexpr NamedCounter kInstanceCounters[] = {
    {"Aborted_clients", &StatusCounters::aborted_clients},
    {"Aborted_connects", &StatusCounters::aborted_connects},
    {"Aurora_pq_request_in_progress", &StatusCounters::parallel_scans_in_progress},
    {"Connection_errors_accept", &StatusCounters::accept_errors},
    {"Connection_errors_max_connections", &StatusCounters::max_connections_errors},
    {"Connection_errors_peer_address", &StatusCounters::peer_address_errors},
    {"Connections", &StatusCounters::connections},
    {"Flush_commands", &StatusCounters::flushes},
    {"Locked_connects", &StatusCounters::locked_connects},
    {"Max_used_connections", &StatusCounters::max_used_connections},
    {"Prepared_stmt_count", &StatusCounters::prepared_statements},
    {"Queries", &StatusCounters::queries},
    {"Sixfold_plans_adopted", &StatusCounters::adopted_plans},
};

constexpr NamedCount kGlobalOnlyCounters[] = {
    {"Created_tmp_files", Counted::kTemporaryFiles},
    {"Innodb_rows_deleted", Counted::kRowsDeleted},
    {"Innodb_rows_inserted", Counted::kRowsInserted},
    {"Innodb_rows_read", Counted::kRowsRead},
    {"Innodb_rows_updated", Counted::kRowsUpdated},
    {"Table_locks_immediate", Counted::kImmediateTableLocks},
};

constexpr NamedCount kSessionAndGlobalCounters[] = {
    {"Aurora_pq_request_attempted", Counted::kParallelAttempted},
    {"Aurora_pq_request_executed", Counted::kParallelExecuted},
    {"Aurora_pq_request_failed", Counted::kParallelFailed},
    {"Aurora_pq_request_not_chosen", Counted::kParallelNotChosen},
    {"Aurora_pq_request_throttled", Counted::kParallelThrottled},
    {"Sixfold_pushdown_fallbacks", Counted::kPushdownFallbacks},
    {"Sixfold_pushdown_scans", Counted::kPushedScans},
    {"Bytes_received", Counted::kBytesReceived},
    {"Bytes_sent", Counted::kBytesSent},
    {"Com_begin", Counted::kBegins},
    {"Com_commit", Counted::kCommits},
    {"Com_delete", Counted::kDeletes},
    {"Com_insert", Counted::kInserts},
    {"Com_load", Counted::kLoads},
    {"Com_replace", Counted::kReplaces},
    {"Com_rollback", Counted::kRollbacks},
    {"Com_select", Counted::kSelects},
    {"Com_set_option", Counted::kSets},
    {"Com_show", Counted::kShows},
    {"Com_stmt_close", Counted::kCloses},
    {"Com_stmt_execute", Counted::kExecutes},
    {"Com_stmt_fetch", Counted::kFetches},
    {"Com_stmt_prepare", Counted::kPrepares},
    {"Com_stmt_reprepare", Counted::kReprepares},
    {"Com_stmt_reset", Counted::kResets},
    {"Com_stmt_send_long_data", Counted::kLongData},
    {"Com_update", Counted::kUpdates},
    {"Created_tmp_disk_tables", Counted::kInternalTablesOnDisk},
    {"Created_tmp_tables", Counted::kInternalTables},
    {"Handler_commit", Counted::kHandlerCommits},
    {"Handler_delete", Counted::kRowsDeleted},
    {"Handler_prepare", Counted::kHandlerPrepares},
    {"Handler_read_first", Counted::kSeeksToFirst},
    {"Handler_read_key", Counted::kIndexSeeks},
    {"Handler_read_last", Counted::kSeeksToLast},
    {"Handler_read_next", Counted::kReadsForward},
    {"Handler_read_prev", Counted::kReadsBackward},
    {"Handler_read_rnd", Counted::kReadsByPosition},
    {"Handler_read_rnd_next", Counted::kReadsInScan},
    {"Handler_rollback", Counted::kHandlerRollbacks},
    {"Handler_savepoint", Counted::kHandlerSavepoints},
    {"Handler_savepoint_rollback", Counted::kHandlerSavepointRollbacks},
    {"Handler_update", Counted::kRowsUpdated},
    {"Handler_write", Counted::kRowsInserted},
    {"Max_execution_time_exceeded", Counted::kTimeLimitsExceeded},
    {"Max_execution_time_set", Counted::kTimeLimitsSet},
    {"Questions", Counted::kQuestions},
    {"Select_full_join", Counted::kFullJoins},
    {"Select_full_range_join", Counted::kRangeJoins},
    {"Select_range", Counted::kRangeScans},
    {"Select_scan", Counted::kFullScans},
    {"Slow_queries", Counted::kSlowQueries},
    {"Sort_merge_passes", Counted::kSortsOnDisk},
    {"Sort_rows", Counted::kSortedRows},
    {"Sort_scan", Counted::kSorts},
};

// Variables that are always zero because they describe parts of MySQL that Sixfold does not have.
// docs/reference/metrics.md lists them with the reasons, and a test compares the two lists.
constexpr std::string_view kZeroStatus[] = {
    "Acl_cache_items_count",
    "Binlog_cache_disk_use",
    "Binlog_cache_use",
    "Binlog_stmt_cache_disk_use",
    "Binlog_stmt_cache_use",
    "Com_alter_instance",
    "Com_alter_resource_group",
    "Com_alter_server",
    "Com_assign_to_keycache",
    "Com_binlog",
    "Com_clone",
    "Com_create_resource_group",
    "Com_create_server",
    "Com_drop_resource_group",
    "Com_drop_server",
    "Com_group_replication_start",
    "Com_group_replication_stop",
    "Com_import",
    "Com_install_plugin",
    "Com_preload_keys",
    "Com_set_resource_group",
    "Com_uninstall_plugin",
    "Connection_errors_internal",
    "Connection_errors_select",
    "Connection_errors_tcpwrap",
    "Delayed_errors",
    "Delayed_insert_threads",
    "Delayed_writes",
    "Error_log_expired_events",
    "Handler_discover",
    "Handler_external_lock",
    "Handler_mrr_init",
    "Innodb_available_undo_logs",
    "Innodb_buffer_pool_bytes_data",
    "Innodb_buffer_pool_bytes_dirty",
    "Innodb_buffer_pool_pages_data",
    "Innodb_buffer_pool_pages_dirty",
    "Innodb_buffer_pool_pages_flushed",
    "Innodb_buffer_pool_pages_free",
    "Innodb_buffer_pool_pages_misc",
    "Innodb_buffer_pool_pages_total",
    "Innodb_buffer_pool_read_ahead",
    "Innodb_buffer_pool_read_ahead_evicted",
    "Innodb_buffer_pool_read_ahead_rnd",
    "Innodb_buffer_pool_read_requests",
    "Innodb_buffer_pool_reads",
    "Innodb_buffer_pool_resize_status_code",
    "Innodb_buffer_pool_resize_status_progress",
    "Innodb_buffer_pool_wait_free",
    "Innodb_buffer_pool_write_requests",
    "Innodb_data_fsyncs",
    "Innodb_data_pending_fsyncs",
    "Innodb_data_pending_reads",
    "Innodb_data_pending_writes",
    "Innodb_data_read",
    "Innodb_data_reads",
    "Innodb_data_writes",
    "Innodb_data_written",
    "Innodb_dblwr_pages_written",
    "Innodb_dblwr_writes",
    "Innodb_log_waits",
    "Innodb_log_write_requests",
    "Innodb_log_writes",
    "Innodb_num_open_files",
    "Innodb_os_log_fsyncs",
    "Innodb_os_log_pending_fsyncs",
    "Innodb_os_log_pending_writes",
    "Innodb_os_log_written",
    "Innodb_pages_created",
    "Innodb_pages_read",
    "Innodb_pages_written",
    "Innodb_redo_log_capacity_resized",
    "Innodb_sampled_pages_read",
    "Innodb_sampled_pages_skipped",
    "Innodb_system_rows_deleted",
    "Innodb_system_rows_inserted",
    "Innodb_system_rows_read",
    "Innodb_system_rows_updated",
    "Innodb_truncated_status_writes",
    "Innodb_undo_tablespaces_active",
    "Innodb_undo_tablespaces_explicit",
    "Innodb_undo_tablespaces_total",
    "Key_blocks_not_flushed",
    "Key_blocks_unused",
    "Key_blocks_used",
    "Key_read_requests",
    "Key_reads",
    "Key_write_requests",
    "Key_writes",
    "Max_execution_time_set_failed",
    "Not_flushed_delayed_rows",
    "Ongoing_anonymous_transaction_count",
    "Open_files",
    "Open_streams",
    "Open_table_definitions",
    "Open_tables",
    "Opened_files",
    "Opened_table_definitions",
    "Opened_tables",
    "Performance_schema_accounts_lost",
    "Performance_schema_cond_classes_lost",
    "Performance_schema_cond_instances_lost",
    "Performance_schema_file_classes_lost",
    "Performance_schema_file_handles_lost",
    "Performance_schema_file_instances_lost",
    "Performance_schema_hosts_lost",
    "Performance_schema_index_stat_lost",
    "Performance_schema_locker_lost",
    "Performance_schema_memory_classes_lost",
    "Performance_schema_metadata_lock_lost",
    "Performance_schema_mutex_classes_lost",
    "Performance_schema_mutex_instances_lost",
    "Performance_schema_nested_statement_lost",
    "Performance_schema_prepared_statements_lost",
    "Performance_schema_program_lost",
    "Performance_schema_rwlock_classes_lost",
    "Performance_schema_rwlock_instances_lost",
    "Performance_schema_session_connect_attrs_lost",
    "Performance_schema_socket_classes_lost",
    "Performance_schema_socket_instances_lost",
    "Performance_schema_stage_classes_lost",
    "Performance_schema_statement_classes_lost",
    "Performance_schema_table_handles_lost",
    "Performance_schema_table_instances_lost",
    "Performance_schema_table_lock_stat_lost",
    "Performance_schema_thread_classes_lost",
    "Performance_schema_thread_instances_lost",
    "Performance_schema_users_lost",
    "Replica_open_temp_tables",
    "Secondary_engine_execution_count",
    "Select_range_check",
    "Slave_open_temp_tables",
    "Slow_launch_threads",
    "Sort_range",
    "Ssl_accept_renegotiates",
    "Ssl_callback_cache_hits",
    "Ssl_client_connects",
    "Ssl_connect_renegotiates",
    "Ssl_default_timeout",
    "Ssl_finished_connects",
    "Ssl_verify_depth",
    "Ssl_verify_mode",
    "Table_open_cache_hits",
    "Table_open_cache_misses",
    "Table_open_cache_overflows",
    "Tc_log_max_pages_used",
    "Tc_log_page_size",
    "Tc_log_page_waits",
    "Threads_cached",
};

// These counters have a second name, which is first here. Not every version shows both.
constexpr std::pair<std::string_view, std::string_view> kSecondStatusNames[] = {
    {"Com_change_master", "Com_change_replication_source"},
    {"Com_show_binary_log_status", "Com_show_master_status"},
    {"Com_show_slave_hosts", "Com_show_replicas"},
    {"Com_show_slave_status", "Com_show_replica_status"},
    {"Com_slave_start", "Com_replica_start"},
    {"Com_slave_stop", "Com_replica_stop"},
};

using StatusLines = std::vector<std::pair<std::string, std::string>>;

/// Adds the variables that exist in both scopes to `lines`. `counters` is the instance's
/// StatusCounters or a session's SessionCounters.
void AddCounts(const auto& counters, StatusLines* lines) {
  const auto add = [&](std::string name, Counted what) {
    lines->emplace_back(std::move(name), fmt::format("{}", counters.Get(what)));
  };
  for (const auto& [name, what] : kSessionAndGlobalCounters) add(std::string(name), what);
  for (const auto& [name, kind] : OtherStatementNames())
    add(fmt::format("Com_{}", name), CountedOtherStatement(kind));
  for (const auto& [name, kind] : ShowNames()) add(fmt::format("Com_{}", name), CountedShow(kind));
  const auto variants = StatementVariantNames();
  for (size_t i = 0; i < variants.size(); ++i)
    add(fmt::format("Com_{}", variants[i]), CountedVariant(i));
  for (const auto& [second_name, name] : kSecondStatusNames) {
    std::string count = std::ranges::find(*lines, name, &StatusLines::value_type::first)->second;
    lines->emplace_back(second_name, std::move(count));
  }
}

void AddTlsStatus(Session& session, StatusLines* lines) {
  const auto* tls = session.security().tls();
  lines->emplace_back("Ssl_cipher", tls == nullptr ? "" : std::string(tls->cipher()));
  lines->emplace_back("Ssl_version", tls == nullptr ? "" : std::string(tls->version()));
  lines->emplace_back("Ssl_sessions_reused", tls != nullptr && tls->resumed() ? "1" : "0");
  const auto* keys = session.server().keys();
  const auto all =
      keys == nullptr ? protocol::TlsStatistics() : protocol::StatisticsOf(keys->tls_context());
  lines->emplace_back("Ssl_accepts", std::to_string(all.accepts));
  lines->emplace_back("Ssl_finished_accepts", std::to_string(all.finished_accepts));
  lines->emplace_back("Ssl_session_cache_hits", std::to_string(all.cache_hits));
  lines->emplace_back("Ssl_session_cache_misses", std::to_string(all.cache_misses));
  lines->emplace_back("Ssl_session_cache_overflows", std::to_string(all.cache_overflows));
  lines->emplace_back("Ssl_session_cache_timeouts", std::to_string(all.cache_timeouts));
  lines->emplace_back("Ssl_used_session_cache_entries", std::to_string(all.cache_entries));
}

void AddStorageAccessStatus(const RemoteStorage* remote, StatusLines* lines) {
  lines->emplace_back("Sixfold_storage_access", remote == nullptr ? "local" : "remote");
  if (remote == nullptr) return;
  for (const auto& [name, value] : remote->StatusVariables()) lines->emplace_back(name, value);
}

void AddServiceStatus(const ServiceClients& services, StatusLines* lines) {
  for (const ServiceUsage& usage : services.Usage()) {
    const auto add = [&](std::string_view suffix, uint64_t value) {
      lines->emplace_back(fmt::format("Sixfold_{}_{}", usage.name, suffix), std::to_string(value));
    };
    add("calls", usage.calls);
    add("failures", usage.failures);
    add("waiting_sessions", usage.waiting_sessions);
  }
}

/// Returns the earliest time that AS OF TIMESTAMP accepts, in the session's time zone, or an empty
/// string if there is no backtrack window.
std::string EarliestAsOfTime(Session& session) {
  const std::optional<int64_t> time_us = session.transaction().EarliestTime();
  const types::TimeZone* zone = types::TimeZone::Find(session.time_zone());
  std::string text;
  if (time_us && zone != nullptr)
    types::AppendDatetime(zone->TimestampToLocal(types::DatetimeFromUnixMicros(*time_us)), 6,
                          &text);
  return text;
}

/// Adds the variables that are the same in both scopes to `lines`, and sends all lines sorted by
/// name.
void SendStatus(Session& session, StatusLines lines, VirtualRow& row) {
  Server& server = session.server();
  for (const auto& [name, counter] : kInstanceCounters)
    lines.emplace_back(name, fmt::format("{}", (server.monitoring().counters().*counter).load()));
  for (const auto& [name, what] : kGlobalOnlyCounters)
    lines.emplace_back(name, fmt::format("{}", server.monitoring().counters().Get(what)));
  uint64_t running = 0, waiting = 0;
  server.connections().ForEachConnection([&](Connection& connection) {
    if (connection.session().activity().Describe().has_info) ++running;
    if (connection.session().activity().waits_for() == txn::WaitFor::kRow) ++waiting;
  });
  const WaitsByKind all_waits = AllWaits(server.monitoring().past_waits(), server.connections());
  const WaitStats& table_waits = all_waits[static_cast<size_t>(txn::WaitFor::kTableMetadata)];
  lines.emplace_back("Table_locks_waited", std::to_string(table_waits.count));
  const WaitStats& waits = all_waits[static_cast<size_t>(txn::WaitFor::kRow)];
  const uint64_t average_ns = waits.count == 0 ? 0 : waits.total_ns / waits.count;
  lines.emplace_back("Innodb_row_lock_current_waits", fmt::format("{}", waiting));
  lines.emplace_back("Innodb_row_lock_waits", fmt::format("{}", waits.count));
  lines.emplace_back("Innodb_row_lock_time", fmt::format("{}", waits.total_ns / kNanosPerMilli));
  lines.emplace_back("Innodb_row_lock_time_avg", fmt::format("{}", average_ns / kNanosPerMilli));
  lines.emplace_back("Innodb_row_lock_time_max", fmt::format("{}", waits.max_ns / kNanosPerMilli));
  const storage::VolumeProgress progress = server.instance().Progress();
  const DurableCallSender::Backlog backlog = server.durable_calls().backlog();
  lines.emplace_back("Sixfold_lambda_pending_calls", std::to_string(backlog.calls));
  lines.emplace_back("Sixfold_lambda_pending_seconds", std::to_string(backlog.oldest_age_s));
  lines.emplace_back("Sixfold_plans_shared", fmt::format("{}", server.shared_plans().size()));
  lines.emplace_back("Threads_connected",
                     fmt::format("{}", server.connections().connection_count()));
  lines.emplace_back("Threads_running", fmt::format("{}", running));
  lines.emplace_back("Threads_created", fmt::format("{}", server.pool().threads()));
  const uint64_t flushed_ms =
      std::max(server.started_ms(), server.monitoring().counters().flushed_status_ms.load());
  const uint64_t now_ms = server.clock().MonotonicMillis();
  lines.emplace_back("Uptime", fmt::format("{}", (now_ms - server.started_ms()) / 1000));
  lines.emplace_back("Uptime_since_flush_status", fmt::format("{}", (now_ms - flushed_ms) / 1000));
  lines.emplace_back("Sixfold_earliest_as_of_time", EarliestAsOfTime(session));
  lines.emplace_back("Sixfold_epoch", fmt::format("{}", progress.epoch));
  lines.emplace_back("Sixfold_durable_lsn", fmt::format("{}", progress.durable));
  lines.emplace_back("Sixfold_applied_lsn", fmt::format("{}", progress.applied));
  lines.emplace_back(
      "Sixfold_replica_lag_us",
      fmt::format("{}", server.instance().is_writer() ? 0 : server.instance().LagMicros()));
  lines.emplace_back("Global_connection_memory",
                     std::to_string(server.memory_limits().pool->bytes()));
  lines.emplace_back("Performance_schema_digest_lost",
                     std::to_string(server.monitoring().statement_digests().lost()));
  for (const auto& [name, value] : server.replica().status().Counters())
    lines.emplace_back(fmt::format("Sixfold_{}", name), std::to_string(value));
  AddStorageAccessStatus(server.instance().remote_storage(), &lines);
  if (const WriterGroup* const writers = server.writers())
    for (const auto& [name, value] : writers->Counters())
      lines.emplace_back("Sixfold_" + name, std::to_string(value));
  AddTlsStatus(session, &lines);
  AddServiceStatus(server.services(), &lines);
  for (const auto& [name, value] : server.forwarding().StatusVariables())
    lines.emplace_back(name, std::to_string(value));
  const std::string_view compression =
      protocol::Compression::NameOf(session.settings().capabilities());
  lines.emplace_back("Compression", compression.empty() ? "OFF" : "ON");
  lines.emplace_back("Compression_algorithm", compression);
  lines.emplace_back("Innodb_page_size", "16384");
  for (const std::string_view name : kZeroStatus) lines.emplace_back(name, "0");
  std::sort(lines.begin(), lines.end());
  for (const auto& [name, value] : lines)
    if (ExistsIn(session.settings().engine_version(), DifferenceKind::kStatusVariable, name))
      row.Text(name).Text(value).Send();
}

void FillSessionStatus(Session& session, const VirtualHints&, VirtualRow& row) {
  StatusLines lines;
  AddCounts(session.counters(), &lines);
  SendStatus(session, std::move(lines), row);
}

void FillGlobalStatus(Session& session, const VirtualHints&, VirtualRow& row) {
  StatusLines lines;
  AddCounts(session.server().monitoring().counters(), &lines);
  SendStatus(session, std::move(lines), row);
}

constexpr VirtualTableSpec kStatusTables[] = {
    {"performance_schema", "session_status", kStatusColumns, FillSessionStatus},
    {"performance_schema", "global_status", kStatusColumns, FillGlobalStatus},
    {"information_schema", "SESSION_STATUS", kStatusColumns, FillSessionStatus},
    {"information_schema", "GLOBAL_STATUS", kStatusColumns, FillGlobalStatus},
};

}  // namespace

std::span<const VirtualTableSpec> StatusInformation() { return kStatusTables; }

}  // namespace sixfold::server
