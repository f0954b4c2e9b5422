// The views of MySQL's `sys` schema for which Sixfold has data. They are queries over
// information_schema and performance_schema, with MySQL's columns. A view whose name begins with x$
// returns the same values unformatted. If a view formats nothing, both variants use the same query.
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

constexpr std::string_view kVersion =
    "SELECT '2.1.3' AS `sys_version`, VERSION() AS `mysql_version`";

#define QUOTED(name) "CONCAT('`', REPLACE(" name ", '`', '``'), '`')"
#define SHORT(text)                                                                                \
  "IF(CHAR_LENGTH(" text ") > 64, CONCAT(LEFT(" text ", 30), ' ... ', RIGHT(" text ", 30)), " text \
  ")"
#define WHOLE(text) text
#define KILLS(id)                                                                   \
  "CONCAT('KILL QUERY ', " id ") AS `sql_kill_blocking_query`, CONCAT('KILL ', " id \
  ") AS `sql_kill_blocking_connection`"

#define ATTRIBUTE(name)                                                                      \
  "(SELECT `a`.`ATTR_VALUE` FROM `performance_schema`.`session_connect_attrs` AS `a` WHERE " \
  "`a`.`PROCESSLIST_ID` = `p`.`ID` AND `a`.`ATTR_NAME` = '" name "')"
// `from` and `to` enclose each time in picoseconds, so that it can be wrapped in a formatting
// function.
#define PROCESSLIST(QUERY, from, to) \
  "SELECT `p`.`ID` AS `thd_id`, `p`.`ID` AS `conn_id`, CONCAT(`p`.`USER`, '@', `p`.`HOST`) AS "    \
  "`user`, `p`.`DB` AS `db`, `p`.`COMMAND` AS `command`, `p`.`STATE` AS `state`, `p`.`TIME` AS "   \
  "`time`, `p`.`INFO` AS `current_statement`, " from "`l`.`statement_latency`" to                  \
  " AS `statement_latency`, NULL AS `progress`, " from "`l`.`lock_latency`" to                     \
  " AS `lock_latency`, NULL AS `cpu_latency`, `l`.`rows_examined`, `l`.`rows_sent`, "              \
  "`l`.`rows_affected`, `l`.`tmp_tables`, `l`.`tmp_disk_tables`, `l`.`full_scan`, "                \
  QUERY("`l`.`last_statement`") " AS `last_statement`, " from "`l`.`last_statement_latency`" to    \
  " AS `last_statement_latency`, NULL AS `current_memory`, "                                       \
  "`w`.`EVENT_NAME` AS `last_wait`, IF(`w`.`EVENT_NAME` IS NOT NULL AND `w`.`END_EVENT_ID` IS "    \
  "NULL, 'Still Waiting', " from "`w`.`TIMER_WAIT`" to                                             \
  ") AS `last_wait_latency`, NULL AS `source`, " from "`l`.`trx_latency`" to                       \
  " AS `trx_latency`, IF(`l`.`trx_latency` IS NULL, NULL, 'ACTIVE') AS `trx_state`, NULL AS "      \
  "`trx_autocommit`, " ATTRIBUTE("_pid") " AS `pid`, " ATTRIBUTE("program_name") " AS "            \
  "`program_name` FROM `performance_schema`.`processlist` AS `p` LEFT JOIN "                       \
  "`performance_schema`.`events_waits_current` AS `w` ON `w`.`THREAD_ID` = `p`.`ID` LEFT JOIN "    \
  "`sys`.`x$session_latencies` AS `l` ON `l`.`thd_id` = `p`.`ID`"
constexpr std::string_view kRawProcesslist = PROCESSLIST(WHOLE, "(", ")");
constexpr std::string_view kSysProcesslist = PROCESSLIST(SHORT, "FORMAT_PICO_TIME(", ")");
#undef PROCESSLIST
#undef ATTRIBUTE

#define WAITS_BY_LATENCY(who, table, order, from, to)                                              \
  "SELECT " who "`COUNT_STAR` AS `total`, " from "`SUM_TIMER_WAIT`" to                             \
  " AS `total_latency`, " from "`AVG_TIMER_WAIT`" to " AS `avg_latency`, " from                    \
  "`MAX_TIMER_WAIT`" to " AS `max_latency` FROM `performance_schema`.`events_waits_summary_" table \
  "_by_event_name` WHERE `COUNT_STAR` > 0 ORDER BY " order "`SUM_TIMER_WAIT` DESC"
#define ALL_WAITS(from, to) WAITS_BY_LATENCY("`EVENT_NAME` AS `events`, ", "global", "", from, to)
#define USERS_WAITS(from, to)                                                                      \
  WAITS_BY_LATENCY("IFNULL(`USER`, 'background') AS `user`, `EVENT_NAME` AS `event`, ", "by_user", \
                   "`USER`, ", from, to)
#define HOSTS_WAITS(from, to)                                                                      \
  WAITS_BY_LATENCY("IFNULL(`HOST`, 'background') AS `host`, `EVENT_NAME` AS `event`, ", "by_host", \
                   "`HOST`, ", from, to)

constexpr std::string_view kMetrics =
    "SELECT LOWER(`VARIABLE_NAME`) AS `Variable_name`, `VARIABLE_VALUE` AS `Variable_value`, "
    "'Global Status' AS `Type`, 'YES' AS `Enabled` FROM `performance_schema`.`global_status` UNION "
    "ALL SELECT 'NOW()', NOW(3), 'System Time', 'YES' UNION ALL SELECT 'UNIX_TIMESTAMP()', "
    "ROUND(UNIX_TIMESTAMP(NOW(3)), 3), 'System Time', 'YES'";

constexpr std::string_view kObjectOverview =
    "SELECT `TABLE_SCHEMA` AS `db`, `TABLE_TYPE` AS `object_type`, COUNT(*) AS `count` FROM "
    "`information_schema`.`TABLES` GROUP BY `TABLE_SCHEMA`, `TABLE_TYPE` UNION ALL SELECT "
    "`ROUTINE_SCHEMA`, `ROUTINE_TYPE`, COUNT(*) FROM `information_schema`.`ROUTINES` GROUP BY "
    "`ROUTINE_SCHEMA`, `ROUTINE_TYPE` UNION ALL SELECT `TABLE_SCHEMA`, CONCAT('INDEX (', "
    "`INDEX_TYPE`, ')'), COUNT(*) FROM `information_schema`.`STATISTICS` GROUP BY `TABLE_SCHEMA`, "
    "`INDEX_TYPE` UNION ALL SELECT `TRIGGER_SCHEMA`, 'TRIGGER', COUNT(*) FROM "
    "`information_schema`.`TRIGGERS` GROUP BY `TRIGGER_SCHEMA` UNION ALL SELECT `EVENT_SCHEMA`, "
    "'EVENT', COUNT(*) FROM `information_schema`.`EVENTS` GROUP BY `EVENT_SCHEMA`";

constexpr std::string_view kAutoIncrementColumns =
    "SELECT `c`.`TABLE_SCHEMA` AS `table_schema`, `c`.`TABLE_NAME` AS `table_name`, "
    "`c`.`COLUMN_NAME` AS `column_name`, `c`.`DATA_TYPE` AS `data_type`, `c`.`COLUMN_TYPE` AS "
    "`column_type`, LOCATE('unsigned', `c`.`COLUMN_TYPE`) = 0 AS `is_signed`, LOCATE('unsigned', "
    "`c`.`COLUMN_TYPE`) > 0 AS `is_unsigned`, CASE `c`.`DATA_TYPE` WHEN 'tinyint' THEN 255 WHEN "
    "'smallint' THEN 65535 WHEN 'mediumint' THEN 16777215 WHEN 'int' THEN 4294967295 ELSE "
    "18446744073709551615 END >> IF(LOCATE('unsigned', `c`.`COLUMN_TYPE`) > 0, 0, 1) AS "
    "`max_value`, `t`.`AUTO_INCREMENT` AS `auto_increment`, `t`.`AUTO_INCREMENT` / (CASE "
    "`c`.`DATA_TYPE` WHEN 'tinyint' THEN 255 WHEN 'smallint' THEN 65535 WHEN 'mediumint' THEN "
    "16777215 WHEN 'int' THEN 4294967295 ELSE 18446744073709551615 END >> IF(LOCATE('unsigned', "
    "`c`.`COLUMN_TYPE`) > 0, 0, 1)) AS `auto_increment_ratio` FROM `information_schema`.`COLUMNS` "
    "AS `c` JOIN `information_schema`.`TABLES` AS `t` ON `t`.`TABLE_SCHEMA` = `c`.`TABLE_SCHEMA` "
    "AND `t`.`TABLE_NAME` = `c`.`TABLE_NAME` WHERE `c`.`EXTRA` = 'auto_increment' AND "
    "`t`.`TABLE_TYPE` = 'BASE TABLE'";

constexpr std::string_view kFlattenedKeys =
    "SELECT `TABLE_SCHEMA` AS `table_schema`, `TABLE_NAME` AS `table_name`, `INDEX_NAME` AS "
    "`index_name`, MAX(`NON_UNIQUE`) AS `non_unique`, MAX(IF(`SUB_PART` IS NULL, 0, 1)) AS "
    "`subpart_exists`, GROUP_CONCAT(`COLUMN_NAME` ORDER BY `SEQ_IN_INDEX` SEPARATOR ',') AS "
    "`index_columns` FROM `information_schema`.`STATISTICS` WHERE `INDEX_TYPE` = 'BTREE' AND "
    "`TABLE_SCHEMA` NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') GROUP BY "
    "`TABLE_SCHEMA`, `TABLE_NAME`, `INDEX_NAME`";

// An index is redundant if another index begins with its columns. Among indexes with the same
// columns, a unique one is dominant, and otherwise the one whose name sorts first.
constexpr std::string_view kRedundantIndexes =
    "SELECT `r`.`table_schema`, `r`.`table_name`, `r`.`index_name` AS `redundant_index_name`, "
    "`r`.`index_columns` AS `redundant_index_columns`, `r`.`non_unique` AS "
    "`redundant_index_non_unique`, `d`.`index_name` AS `dominant_index_name`, `d`.`index_columns` "
    "AS `dominant_index_columns`, `d`.`non_unique` AS `dominant_index_non_unique`, "
    "IF(`r`.`subpart_exists` OR `d`.`subpart_exists`, 1, 0) AS `subpart_exists`, CONCAT('ALTER "
    "TABLE `', `r`.`table_schema`, '`.`', `r`.`table_name`, '` DROP INDEX `', `r`.`index_name`, "
    "'`') AS `sql_drop_index` FROM `sys`.`x$schema_flattened_keys` AS `r` JOIN "
    "`sys`.`x$schema_flattened_keys` AS `d` ON `r`.`table_schema` = `d`.`table_schema` AND "
    "`r`.`table_name` = `d`.`table_name` WHERE `r`.`index_name` <> `d`.`index_name` AND "
    "(`r`.`index_columns` = `d`.`index_columns` AND (`r`.`non_unique` > `d`.`non_unique` OR "
    "`r`.`non_unique` = `d`.`non_unique` AND (`d`.`index_name` = 'PRIMARY' OR `r`.`index_name` <> "
    "'PRIMARY' AND `r`.`index_name` > `d`.`index_name`)) OR `r`.`non_unique` = 1 AND LOCATE(CONCAT("
    "`r`.`index_columns`, ','), `d`.`index_columns`) = 1 OR `r`.`non_unique` = 0 AND "
    "`d`.`non_unique` = 0 AND LOCATE(CONCAT(`d`.`index_columns`, ','), `r`.`index_columns`) = 1)";

// Row operations are counted but not timed, so the latency columns are NULL.
constexpr std::string_view kIndexTotals =
    "SELECT `OBJECT_SCHEMA` AS `table_schema`, `OBJECT_NAME` AS `table_name`, `INDEX_NAME` AS "
    "`index_name`, `COUNT_FETCH` AS `rows_selected`, NULL AS `select_latency`, `COUNT_INSERT` AS "
    "`rows_inserted`, NULL AS `insert_latency`, `COUNT_UPDATE` AS `rows_updated`, NULL AS "
    "`update_latency`, `COUNT_DELETE` AS `rows_deleted`, NULL AS `delete_latency` FROM "
    "`performance_schema`.`table_io_waits_summary_by_index_usage` WHERE `INDEX_NAME` IS NOT NULL "
    "ORDER BY `COUNT_STAR` DESC";
constexpr std::string_view kTableTotals =
    "SELECT `OBJECT_SCHEMA` AS `table_schema`, `OBJECT_NAME` AS `table_name`, NULL AS "
    "`total_latency`, `COUNT_FETCH` AS `rows_fetched`, NULL AS `fetch_latency`, `COUNT_INSERT` AS "
    "`rows_inserted`, NULL AS `insert_latency`, `COUNT_UPDATE` AS `rows_updated`, NULL AS "
    "`update_latency`, `COUNT_DELETE` AS `rows_deleted`, NULL AS `delete_latency`, NULL AS "
    "`io_read_requests`, NULL AS `io_read`, NULL AS `io_read_latency`, NULL AS "
    "`io_write_requests`, NULL AS `io_write`, NULL AS `io_write_latency`, NULL AS "
    "`io_misc_requests`, NULL AS `io_misc_latency` FROM "
    "`performance_schema`.`table_io_waits_summary_by_table` ORDER BY `COUNT_STAR` DESC";
constexpr std::string_view kFullTableScans =
    "SELECT `OBJECT_SCHEMA` AS `object_schema`, `OBJECT_NAME` AS `object_name`, `COUNT_READ` AS "
    "`rows_full_scanned`, NULL AS `latency` FROM "
    "`performance_schema`.`table_io_waits_summary_by_index_usage` WHERE `INDEX_NAME` IS NULL AND "
    "`COUNT_READ` > 0 ORDER BY `COUNT_READ` DESC";

constexpr std::string_view kUnusedIndexes =
    "SELECT `OBJECT_SCHEMA` AS `object_schema`, `OBJECT_NAME` AS `object_name`, `INDEX_NAME` AS "
    "`index_name` FROM `performance_schema`.`table_io_waits_summary_by_index_usage` WHERE "
    "`INDEX_NAME` IS NOT NULL AND `COUNT_STAR` = 0 AND `OBJECT_SCHEMA` <> 'mysql' AND `INDEX_NAME` "
    "<> 'PRIMARY'";

constexpr std::string_view kRawStatementAnalysis =
    "SELECT `DIGEST_TEXT` AS `query`, `SCHEMA_NAME` AS `db`, IF(`SUM_NO_INDEX_USED` > 0, '*', '') "
    "AS `full_scan`, `COUNT_STAR` AS `exec_count`, `SUM_ERRORS` AS `err_count`, `SUM_WARNINGS` AS "
    "`warn_count`, `SUM_TIMER_WAIT` AS `total_latency`, `MAX_TIMER_WAIT` AS `max_latency`, "
    "`AVG_TIMER_WAIT` AS `avg_latency`, `SUM_LOCK_TIME` AS `lock_latency`, `SUM_CPU_TIME` AS "
    "`cpu_latency`, `SUM_ROWS_SENT` AS `rows_sent`, ROUND(`SUM_ROWS_SENT` / `COUNT_STAR`, 0) AS "
    "`rows_sent_avg`, `SUM_ROWS_EXAMINED` AS `rows_examined`, ROUND(`SUM_ROWS_EXAMINED` / "
    "`COUNT_STAR`, 0) AS `rows_examined_avg`, `SUM_ROWS_AFFECTED` AS `rows_affected`, "
    "ROUND(`SUM_ROWS_AFFECTED` / `COUNT_STAR`, 0) AS `rows_affected_avg`, "
    "`SUM_CREATED_TMP_TABLES` AS `tmp_tables`, `SUM_CREATED_TMP_DISK_TABLES` AS `tmp_disk_tables`, "
    "`SUM_SORT_ROWS` AS `rows_sorted`, `SUM_SORT_MERGE_PASSES` AS `sort_merge_passes`, "
    "`MAX_CONTROLLED_MEMORY` AS `max_controlled_memory`, `MAX_TOTAL_MEMORY` AS "
    "`max_total_memory`, `DIGEST` AS `digest`, `FIRST_SEEN` AS `first_seen`, `LAST_SEEN` AS "
    "`last_seen` FROM `performance_schema`.`events_statements_summary_by_digest` ORDER BY "
    "`SUM_TIMER_WAIT` DESC";

constexpr std::string_view kStatementAnalysis =
    "SELECT " SHORT("`query`") " AS `query`, `db`, `full_scan`, `exec_count`, `err_count`, `warn_count`, "
    "FORMAT_PICO_TIME(`total_latency`) AS `total_latency`, FORMAT_PICO_TIME(`max_latency`) AS "
    "`max_latency`, FORMAT_PICO_TIME(`avg_latency`) AS `avg_latency`, "
    "FORMAT_PICO_TIME(`lock_latency`) AS `lock_latency`, FORMAT_PICO_TIME(`cpu_latency`) AS "
    "`cpu_latency`, `rows_sent`, `rows_sent_avg`, `rows_examined`, `rows_examined_avg`, "
    "`rows_affected`, `rows_affected_avg`, `tmp_tables`, `tmp_disk_tables`, `rows_sorted`, "
    "`sort_merge_passes`, FORMAT_BYTES(`max_controlled_memory`) AS `max_controlled_memory`, "
    "FORMAT_BYTES(`max_total_memory`) AS `max_total_memory`, `digest`, `first_seen`, `last_seen` "
    "FROM `sys`.`x$statement_analysis`";

// The common part of the views over statement digests. `from` and `to` enclose each time in
// picoseconds, so that it can be wrapped in a formatting function.
#define STATEMENTS(QUERY, from, to, columns, rest) \
  "SELECT " QUERY("`DIGEST_TEXT`") " AS `query`, `SCHEMA_NAME` AS `db`, `COUNT_STAR` AS "          \
  "`exec_count`, " from "`SUM_TIMER_WAIT`" to " AS `total_latency`, " columns "`FIRST_SEEN` AS "   \
  "`first_seen`, `LAST_SEEN` AS `last_seen`, `DIGEST` AS `digest` FROM "                           \
  "`performance_schema`.`events_statements_summary_by_digest` WHERE " rest
#define WITH_FULL_SCANS(QUERY, from, to)                                                       \
  STATEMENTS(QUERY, from, to,                                                                  \
             "`SUM_NO_INDEX_USED` AS `no_index_used_count`, `SUM_NO_GOOD_INDEX_USED` AS "      \
             "`no_good_index_used_count`, ROUND(`SUM_NO_INDEX_USED` / `COUNT_STAR` * 100) AS " \
             "`no_index_used_pct`, `SUM_ROWS_SENT` AS `rows_sent`, `SUM_ROWS_EXAMINED` AS "    \
             "`rows_examined`, ROUND(`SUM_ROWS_SENT` / `COUNT_STAR`) AS `rows_sent_avg`, "     \
             "ROUND(`SUM_ROWS_EXAMINED` / `COUNT_STAR`) AS `rows_examined_avg`, ",             \
             "`SUM_NO_INDEX_USED` > 0 AND `DIGEST_TEXT` NOT LIKE 'SHOW%' ORDER BY "            \
             "`no_index_used_pct` DESC, `SUM_TIMER_WAIT` DESC")
#define WITH_SORTING(QUERY, from, to)                                                           \
  STATEMENTS(QUERY, from, to,                                                                   \
             "`SUM_SORT_MERGE_PASSES` AS `sort_merge_passes`, ROUND(`SUM_SORT_MERGE_PASSES` / " \
             "`COUNT_STAR`) AS `avg_sort_merges`, `SUM_SORT_SCAN` AS `sorts_using_scans`, "     \
             "`SUM_SORT_RANGE` AS `sort_using_range`, `SUM_SORT_ROWS` AS `rows_sorted`, "       \
             "ROUND(`SUM_SORT_ROWS` / `COUNT_STAR`) AS `avg_rows_sorted`, ",                    \
             "`SUM_SORT_ROWS` > 0 ORDER BY `SUM_TIMER_WAIT` DESC")
#define WITH_TEMP_TABLES(QUERY, from, to)                                                         \
  STATEMENTS(QUERY, from, to,                                                                     \
             "`SUM_CREATED_TMP_TABLES` AS `memory_tmp_tables`, `SUM_CREATED_TMP_DISK_TABLES` AS " \
             "`disk_tmp_tables`, ROUND(`SUM_CREATED_TMP_TABLES` / `COUNT_STAR`) AS "              \
             "`avg_tmp_tables_per_query`, ROUND(`SUM_CREATED_TMP_DISK_TABLES` / "                 \
             "`SUM_CREATED_TMP_TABLES` * 100) AS `tmp_tables_to_disk_pct`, ",                     \
             "`SUM_CREATED_TMP_TABLES` > 0 ORDER BY `SUM_CREATED_TMP_DISK_TABLES` DESC, "         \
             "`SUM_CREATED_TMP_TABLES` DESC")
#define WITH_ERRORS(QUERY) \
  "SELECT " QUERY("`DIGEST_TEXT`") " AS `query`, `SCHEMA_NAME` AS `db`, `COUNT_STAR` AS "          \
  "`exec_count`, `SUM_ERRORS` AS `errors`, `SUM_ERRORS` / `COUNT_STAR` * 100 AS `error_pct`, "     \
  "`SUM_WARNINGS` AS `warnings`, `SUM_WARNINGS` / `COUNT_STAR` * 100 AS `warning_pct`, "           \
  "`FIRST_SEEN` AS `first_seen`, `LAST_SEEN` AS `last_seen`, `DIGEST` AS `digest` FROM "           \
  "`performance_schema`.`events_statements_summary_by_digest` WHERE `SUM_ERRORS` > 0 OR "          \
  "`SUM_WARNINGS` > 0 ORDER BY `SUM_ERRORS` DESC, `SUM_WARNINGS` DESC"

// Lists the transactions that wait for a row lock and those that block them, longest wait first.
#define ROW_LOCK_WAITS(QUERY) \
  "SELECT `r`.`trx_wait_started` AS `wait_started`, TIMEDIFF(NOW(), `r`.`trx_wait_started`) AS "   \
  "`wait_age`, TIMESTAMPDIFF(SECOND, `r`.`trx_wait_started`, NOW()) AS `wait_age_secs`, "          \
  "CONCAT(" QUOTED("`rl`.`OBJECT_SCHEMA`") ", '.', " QUOTED("`rl`.`OBJECT_NAME`") ") AS "          \
  "`locked_table`, `rl`.`OBJECT_SCHEMA` AS `locked_table_schema`, `rl`.`OBJECT_NAME` AS "          \
  "`locked_table_name`, `rl`.`PARTITION_NAME` AS `locked_table_partition`, "                       \
  "`rl`.`SUBPARTITION_NAME` AS `locked_table_subpartition`, `rl`.`INDEX_NAME` AS `locked_index`, " \
  "`rl`.`LOCK_TYPE` AS `locked_type`, `r`.`trx_id` AS `waiting_trx_id`, `r`.`trx_started` AS "     \
  "`waiting_trx_started`, TIMEDIFF(NOW(), `r`.`trx_started`) AS `waiting_trx_age`, "               \
  "`r`.`trx_rows_locked` AS `waiting_trx_rows_locked`, `r`.`trx_rows_modified` AS "                \
  "`waiting_trx_rows_modified`, `r`.`trx_mysql_thread_id` AS `waiting_pid`, "                      \
  QUERY("`r`.`trx_query`") " AS `waiting_query`, `rl`.`ENGINE_LOCK_ID` AS `waiting_lock_id`, "     \
  "`rl`.`LOCK_MODE` AS `waiting_lock_mode`, `b`.`trx_id` AS `blocking_trx_id`, "                   \
  "`b`.`trx_mysql_thread_id` AS `blocking_pid`, " QUERY("`b`.`trx_query`") " AS "                  \
  "`blocking_query`, `bl`.`ENGINE_LOCK_ID` AS `blocking_lock_id`, `bl`.`LOCK_MODE` AS "            \
  "`blocking_lock_mode`, `b`.`trx_started` AS `blocking_trx_started`, TIMEDIFF(NOW(), "            \
  "`b`.`trx_started`) AS `blocking_trx_age`, `b`.`trx_rows_locked` AS `blocking_trx_rows_locked`, "\
  "`b`.`trx_rows_modified` AS `blocking_trx_rows_modified`, " KILLS("`b`.`trx_mysql_thread_id`")   \
  " FROM `performance_schema`.`data_lock_waits` AS `w` JOIN `information_schema`.`INNODB_TRX` AS " \
  "`b` ON `b`.`trx_id` = `w`.`BLOCKING_ENGINE_TRANSACTION_ID` JOIN "                               \
  "`information_schema`.`INNODB_TRX` AS `r` ON `r`.`trx_id` = "                                    \
  "`w`.`REQUESTING_ENGINE_TRANSACTION_ID` JOIN `performance_schema`.`data_locks` AS `bl` ON "      \
  "`bl`.`ENGINE_LOCK_ID` = `w`.`BLOCKING_ENGINE_LOCK_ID` JOIN `performance_schema`.`data_locks` "  \
  "AS `rl` ON `rl`.`ENGINE_LOCK_ID` = `w`.`REQUESTING_ENGINE_LOCK_ID` ORDER BY "                   \
  "`r`.`trx_wait_started`"

// Lists the sessions that wait for a table's metadata lock, as ALTER TABLE may, and those that
// block them.
#define TABLE_LOCK_WAITS(QUERY) \
  "SELECT `g`.`OBJECT_SCHEMA` AS `object_schema`, `g`.`OBJECT_NAME` AS `object_name`, "            \
  "`pt`.`THREAD_ID` AS `waiting_thread_id`, `pt`.`PROCESSLIST_ID` AS `waiting_pid`, "              \
  "CONCAT(`pt`.`PROCESSLIST_USER`, '@', `pt`.`PROCESSLIST_HOST`) AS `waiting_account`, "           \
  "`p`.`LOCK_TYPE` AS `waiting_lock_type`, `p`.`LOCK_DURATION` AS `waiting_lock_duration`, "       \
  QUERY("`pt`.`PROCESSLIST_INFO`") " AS `waiting_query`, `pt`.`PROCESSLIST_TIME` AS "              \
  "`waiting_query_secs`, NULL AS `waiting_query_rows_affected`, NULL AS "                          \
  "`waiting_query_rows_examined`, `gt`.`THREAD_ID` AS `blocking_thread_id`, "                      \
  "`gt`.`PROCESSLIST_ID` AS `blocking_pid`, CONCAT(`gt`.`PROCESSLIST_USER`, '@', "                 \
  "`gt`.`PROCESSLIST_HOST`) AS `blocking_account`, `g`.`LOCK_TYPE` AS `blocking_lock_type`, "      \
  "`g`.`LOCK_DURATION` AS `blocking_lock_duration`, " KILLS("`gt`.`PROCESSLIST_ID`")               \
  " FROM `performance_schema`.`metadata_locks` AS `g` JOIN `performance_schema`.`metadata_locks` " \
  "AS `p` ON `g`.`OBJECT_SCHEMA` = `p`.`OBJECT_SCHEMA` AND `g`.`OBJECT_NAME` = `p`.`OBJECT_NAME` " \
  "AND `g`.`OWNER_THREAD_ID` <> `p`.`OWNER_THREAD_ID` JOIN `performance_schema`.`threads` AS `gt` "\
  "ON `gt`.`THREAD_ID` = `g`.`OWNER_THREAD_ID` JOIN `performance_schema`.`threads` AS `pt` ON "    \
  "`pt`.`THREAD_ID` = `p`.`OWNER_THREAD_ID` WHERE `g`.`OBJECT_TYPE` = 'TABLE' AND "                \
  "`g`.`LOCK_STATUS` = 'GRANTED' AND `p`.`LOCK_STATUS` = 'PENDING'"

constexpr VirtualViewSpec kSysViews[] = {
    {"innodb_lock_waits", ROW_LOCK_WAITS(SHORT)},
    {"metrics", kMetrics},
    {"processlist", kSysProcesslist},
    {"schema_auto_increment_columns", kAutoIncrementColumns},
    {"schema_index_statistics", kIndexTotals},
    {"schema_object_overview", kObjectOverview},
    {"schema_redundant_indexes", kRedundantIndexes},
    {"schema_table_lock_waits", TABLE_LOCK_WAITS(SHORT)},
    {"schema_table_statistics", kTableTotals},
    {"schema_tables_with_full_table_scans", kFullTableScans},
    {"schema_unused_indexes", kUnusedIndexes},
    {"session", kSysProcesslist},
    {"statement_analysis", kStatementAnalysis},
    {"statements_with_errors_or_warnings", WITH_ERRORS(SHORT)},
    {"statements_with_full_table_scans", WITH_FULL_SCANS(SHORT, "FORMAT_PICO_TIME(", ")")},
    {"statements_with_sorting", WITH_SORTING(SHORT, "FORMAT_PICO_TIME(", ")")},
    {"statements_with_temp_tables", WITH_TEMP_TABLES(SHORT, "FORMAT_PICO_TIME(", ")")},
    {"version", kVersion},
    {"waits_by_host_by_latency", HOSTS_WAITS("FORMAT_PICO_TIME(", ")")},
    {"waits_by_user_by_latency", USERS_WAITS("FORMAT_PICO_TIME(", ")")},
    {"waits_global_by_latency", ALL_WAITS("FORMAT_PICO_TIME(", ")")},
    {"x$innodb_lock_waits", ROW_LOCK_WAITS(WHOLE)},
    {"x$processlist", kRawProcesslist},
    {"x$schema_flattened_keys", kFlattenedKeys},
    {"x$schema_index_statistics", kIndexTotals},
    {"x$schema_table_lock_waits", TABLE_LOCK_WAITS(WHOLE)},
    {"x$schema_table_statistics", kTableTotals},
    {"x$schema_tables_with_full_table_scans", kFullTableScans},
    {"x$session", kRawProcesslist},
    {"x$statement_analysis", kRawStatementAnalysis},
    {"x$statements_with_errors_or_warnings", WITH_ERRORS(WHOLE)},
    {"x$statements_with_full_table_scans", WITH_FULL_SCANS(WHOLE, "(", ")")},
    {"x$statements_with_sorting", WITH_SORTING(WHOLE, "(", ")")},
    {"x$statements_with_temp_tables", WITH_TEMP_TABLES(WHOLE, "(", ")")},
    {"x$waits_by_host_by_latency", HOSTS_WAITS("(", ")")},
    {"x$waits_by_user_by_latency", USERS_WAITS("(", ")")},
    {"x$waits_global_by_latency", ALL_WAITS("(", ")")},
};
#undef QUOTED
#undef SHORT
#undef WHOLE
#undef KILLS
#undef STATEMENTS
#undef WITH_FULL_SCANS
#undef WITH_SORTING
#undef WITH_TEMP_TABLES
#undef WITH_ERRORS
#undef ROW_LOCK_WAITS
#undef TABLE_LOCK_WAITS
#undef WAITS_BY_LATENCY
#undef ALL_WAITS
#undef USERS_WAITS
#undef HOSTS_WAITS

}  // namespace

std::span<const VirtualViewSpec> SysViews() { return kSysViews; }

}  // namespace sixfold::server
