// Empty tables for MySQL features that Sixfold does not have, such as the buffer pool, binary log
// replication and summaries of events that are not instrumented. They have MySQL's columns, so that
// the queries of monitoring tools succeed.
#include "core/server/system_tables/table_text.h"

namespace sixfold::server {
namespace {

constexpr TableText kAbsentPerformance[] = {
    {"binary_log_transaction_compression_stats",
     "LOG_TYPE:T COMPRESSION_TYPE:T TRANSACTION_COUNTER:U COMPRESSED_BYTES_COUNTER:U "
     "UNCOMPRESSED_BYTES_COUNTER:U COMPRESSION_PERCENTAGE:I FIRST_TRANSACTION_ID:l "
     "FIRST_TRANSACTION_COMPRESSED_BYTES:U FIRST_TRANSACTION_UNCOMPRESSED_BYTES:U "
     "FIRST_TRANSACTION_TIMESTAMP:d LAST_TRANSACTION_ID:l "
     "LAST_TRANSACTION_COMPRESSED_BYTES:U LAST_TRANSACTION_UNCOMPRESSED_BYTES:U "
     "LAST_TRANSACTION_TIMESTAMP:d"},
    {"cond_instances", "NAME:T OBJECT_INSTANCE_BEGIN:U"},
    {"events_errors_summary_by_account_by_error",
     "USER:t HOST:t ERROR_NUMBER:i ERROR_NAME:t SQL_STATE:t SUM_ERROR_RAISED:U "
     "SUM_ERROR_HANDLED:U FIRST_SEEN:d LAST_SEEN:d"},
    {"events_errors_summary_by_host_by_error",
     "HOST:t ERROR_NUMBER:i ERROR_NAME:t SQL_STATE:t SUM_ERROR_RAISED:U "
     "SUM_ERROR_HANDLED:U FIRST_SEEN:d LAST_SEEN:d"},
    {"events_errors_summary_by_thread_by_error",
     "THREAD_ID:U ERROR_NUMBER:i ERROR_NAME:t SQL_STATE:t SUM_ERROR_RAISED:U "
     "SUM_ERROR_HANDLED:U FIRST_SEEN:d LAST_SEEN:d"},
    {"events_errors_summary_by_user_by_error",
     "USER:t ERROR_NUMBER:i ERROR_NAME:t SQL_STATE:t SUM_ERROR_RAISED:U "
     "SUM_ERROR_HANDLED:U FIRST_SEEN:d LAST_SEEN:d"},
    {"events_stages_summary_by_account_by_event_name",
     "USER:t HOST:t EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U "
     "AVG_TIMER_WAIT:U MAX_TIMER_WAIT:U"},
    {"events_stages_summary_by_host_by_event_name",
     "HOST:t EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U AVG_TIMER_WAIT:U "
     "MAX_TIMER_WAIT:U"},
    {"events_stages_summary_by_thread_by_event_name",
     "THREAD_ID:U EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U "
     "AVG_TIMER_WAIT:U MAX_TIMER_WAIT:U"},
    {"events_stages_summary_by_user_by_event_name",
     "USER:t EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U AVG_TIMER_WAIT:U "
     "MAX_TIMER_WAIT:U"},
    {"events_statements_histogram_by_digest",
     "SCHEMA_NAME:t DIGEST:t BUCKET_NUMBER:I BUCKET_TIMER_LOW:U BUCKET_TIMER_HIGH:U "
     "COUNT_BUCKET:U COUNT_BUCKET_AND_LOWER:U BUCKET_QUANTILE:F"},
    {"events_statements_histogram_global",
     "BUCKET_NUMBER:I BUCKET_TIMER_LOW:U BUCKET_TIMER_HIGH:U COUNT_BUCKET:U "
     "COUNT_BUCKET_AND_LOWER:U BUCKET_QUANTILE:F"},
    {"events_statements_summary_by_program",
     "OBJECT_TYPE:T OBJECT_SCHEMA:T OBJECT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U "
     "MIN_TIMER_WAIT:U AVG_TIMER_WAIT:U MAX_TIMER_WAIT:U COUNT_STATEMENTS:U "
     "SUM_STATEMENTS_WAIT:U MIN_STATEMENTS_WAIT:U AVG_STATEMENTS_WAIT:U "
     "MAX_STATEMENTS_WAIT:U SUM_LOCK_TIME:U SUM_ERRORS:U SUM_WARNINGS:U "
     "SUM_ROWS_AFFECTED:U SUM_ROWS_SENT:U SUM_ROWS_EXAMINED:U "
     "SUM_CREATED_TMP_DISK_TABLES:U SUM_CREATED_TMP_TABLES:U SUM_SELECT_FULL_JOIN:U "
     "SUM_SELECT_FULL_RANGE_JOIN:U SUM_SELECT_RANGE:U SUM_SELECT_RANGE_CHECK:U "
     "SUM_SELECT_SCAN:U SUM_SORT_MERGE_PASSES:U SUM_SORT_RANGE:U SUM_SORT_ROWS:U "
     "SUM_SORT_SCAN:U SUM_NO_INDEX_USED:U SUM_NO_GOOD_INDEX_USED:U SUM_CPU_TIME:U "
     "MAX_CONTROLLED_MEMORY:U MAX_TOTAL_MEMORY:U COUNT_SECONDARY:U"},
    {"events_transactions_summary_by_account_by_event_name",
     "USER:t HOST:t EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U "
     "AVG_TIMER_WAIT:U MAX_TIMER_WAIT:U COUNT_READ_WRITE:U SUM_TIMER_READ_WRITE:U "
     "MIN_TIMER_READ_WRITE:U AVG_TIMER_READ_WRITE:U MAX_TIMER_READ_WRITE:U "
     "COUNT_READ_ONLY:U SUM_TIMER_READ_ONLY:U MIN_TIMER_READ_ONLY:U AVG_TIMER_READ_ONLY:U "
     "MAX_TIMER_READ_ONLY:U"},
    {"events_transactions_summary_by_host_by_event_name",
     "HOST:t EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U AVG_TIMER_WAIT:U "
     "MAX_TIMER_WAIT:U COUNT_READ_WRITE:U SUM_TIMER_READ_WRITE:U MIN_TIMER_READ_WRITE:U "
     "AVG_TIMER_READ_WRITE:U MAX_TIMER_READ_WRITE:U COUNT_READ_ONLY:U "
     "SUM_TIMER_READ_ONLY:U MIN_TIMER_READ_ONLY:U AVG_TIMER_READ_ONLY:U "
     "MAX_TIMER_READ_ONLY:U"},
    {"events_transactions_summary_by_thread_by_event_name",
     "THREAD_ID:U EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U "
     "AVG_TIMER_WAIT:U MAX_TIMER_WAIT:U COUNT_READ_WRITE:U SUM_TIMER_READ_WRITE:U "
     "MIN_TIMER_READ_WRITE:U AVG_TIMER_READ_WRITE:U MAX_TIMER_READ_WRITE:U "
     "COUNT_READ_ONLY:U SUM_TIMER_READ_ONLY:U MIN_TIMER_READ_ONLY:U AVG_TIMER_READ_ONLY:U "
     "MAX_TIMER_READ_ONLY:U"},
    {"events_transactions_summary_by_user_by_event_name",
     "USER:t EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U AVG_TIMER_WAIT:U "
     "MAX_TIMER_WAIT:U COUNT_READ_WRITE:U SUM_TIMER_READ_WRITE:U MIN_TIMER_READ_WRITE:U "
     "AVG_TIMER_READ_WRITE:U MAX_TIMER_READ_WRITE:U COUNT_READ_ONLY:U "
     "SUM_TIMER_READ_ONLY:U MIN_TIMER_READ_ONLY:U AVG_TIMER_READ_ONLY:U "
     "MAX_TIMER_READ_ONLY:U"},
    {"events_waits_summary_by_instance",
     "EVENT_NAME:T OBJECT_INSTANCE_BEGIN:U COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U "
     "AVG_TIMER_WAIT:U MAX_TIMER_WAIT:U"},
    {"host_cache",
     "IP:T HOST:t HOST_VALIDATED:T SUM_CONNECT_ERRORS:U COUNT_HOST_BLOCKED_ERRORS:U "
     "COUNT_NAMEINFO_TRANSIENT_ERRORS:U COUNT_NAMEINFO_PERMANENT_ERRORS:U "
     "COUNT_FORMAT_ERRORS:U COUNT_ADDRINFO_TRANSIENT_ERRORS:U "
     "COUNT_ADDRINFO_PERMANENT_ERRORS:U COUNT_FCRDNS_ERRORS:U COUNT_HOST_ACL_ERRORS:U "
     "COUNT_NO_AUTH_PLUGIN_ERRORS:U COUNT_AUTH_PLUGIN_ERRORS:U COUNT_HANDSHAKE_ERRORS:U "
     "COUNT_PROXY_USER_ERRORS:U COUNT_PROXY_USER_ACL_ERRORS:U "
     "COUNT_AUTHENTICATION_ERRORS:U COUNT_SSL_ERRORS:U COUNT_MAX_USER_CONNECTIONS_ERRORS:U "
     "COUNT_MAX_USER_CONNECTIONS_PER_HOUR_ERRORS:U COUNT_DEFAULT_DATABASE_ERRORS:U "
     "COUNT_INIT_CONNECT_ERRORS:U COUNT_LOCAL_ERRORS:U COUNT_UNKNOWN_ERRORS:U FIRST_SEEN:D "
     "LAST_SEEN:D FIRST_ERROR_SEEN:d LAST_ERROR_SEEN:d"},
    {"innodb_redo_log_files",
     "FILE_ID:U FILE_NAME:T START_LSN:U END_LSN:U SIZE_IN_BYTES:U IS_FULL:I "
     "CONSUMER_LEVEL:I"},
    {"keyring_component_status", "STATUS_KEY:T STATUS_VALUE:T"},
    {"memory_summary_by_account_by_event_name",
     "USER:t HOST:t EVENT_NAME:T COUNT_ALLOC:U COUNT_FREE:U SUM_NUMBER_OF_BYTES_ALLOC:U "
     "SUM_NUMBER_OF_BYTES_FREE:U LOW_COUNT_USED:U CURRENT_COUNT_USED:U HIGH_COUNT_USED:U "
     "LOW_NUMBER_OF_BYTES_USED:U CURRENT_NUMBER_OF_BYTES_USED:U "
     "HIGH_NUMBER_OF_BYTES_USED:U"},
    {"memory_summary_by_host_by_event_name",
     "HOST:t EVENT_NAME:T COUNT_ALLOC:U COUNT_FREE:U SUM_NUMBER_OF_BYTES_ALLOC:U "
     "SUM_NUMBER_OF_BYTES_FREE:U LOW_COUNT_USED:U CURRENT_COUNT_USED:U HIGH_COUNT_USED:U "
     "LOW_NUMBER_OF_BYTES_USED:U CURRENT_NUMBER_OF_BYTES_USED:U "
     "HIGH_NUMBER_OF_BYTES_USED:U"},
    {"memory_summary_by_user_by_event_name",
     "USER:t EVENT_NAME:T COUNT_ALLOC:U COUNT_FREE:U SUM_NUMBER_OF_BYTES_ALLOC:U "
     "SUM_NUMBER_OF_BYTES_FREE:U LOW_COUNT_USED:U CURRENT_COUNT_USED:U HIGH_COUNT_USED:U "
     "LOW_NUMBER_OF_BYTES_USED:U CURRENT_NUMBER_OF_BYTES_USED:U "
     "HIGH_NUMBER_OF_BYTES_USED:U"},
    {"mutex_instances", "NAME:T OBJECT_INSTANCE_BEGIN:U LOCKED_BY_THREAD_ID:u"},
    {"objects_summary_global_by_type",
     "OBJECT_TYPE:t OBJECT_SCHEMA:t OBJECT_NAME:t COUNT_STAR:U SUM_TIMER_WAIT:U "
     "MIN_TIMER_WAIT:U AVG_TIMER_WAIT:U MAX_TIMER_WAIT:U"},
    {"replication_applier_filters",
     "CHANNEL_NAME:T FILTER_NAME:T FILTER_RULE:L CONFIGURED_BY:T ACTIVE_SINCE:D COUNTER:U"},
    {"replication_applier_global_filters",
     "FILTER_NAME:T FILTER_RULE:L CONFIGURED_BY:T ACTIVE_SINCE:D"},
    {"replication_asynchronous_connection_failover",
     "CHANNEL_NAME:T HOST:T PORT:I NETWORK_NAMESPACE:t WEIGHT:I MANAGED_NAME:T"},
    {"replication_asynchronous_connection_failover_managed",
     "CHANNEL_NAME:T MANAGED_NAME:T MANAGED_TYPE:T CONFIGURATION:l"},
    {"rwlock_instances",
     "NAME:T OBJECT_INSTANCE_BEGIN:U WRITE_LOCKED_BY_THREAD_ID:u READ_LOCKED_BY_COUNT:I"},
    {"socket_summary_by_event_name",
     "EVENT_NAME:T COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U AVG_TIMER_WAIT:U "
     "MAX_TIMER_WAIT:U COUNT_READ:U SUM_TIMER_READ:U MIN_TIMER_READ:U AVG_TIMER_READ:U "
     "MAX_TIMER_READ:U SUM_NUMBER_OF_BYTES_READ:U COUNT_WRITE:U SUM_TIMER_WRITE:U "
     "MIN_TIMER_WRITE:U AVG_TIMER_WRITE:U MAX_TIMER_WRITE:U SUM_NUMBER_OF_BYTES_WRITE:U "
     "COUNT_MISC:U SUM_TIMER_MISC:U MIN_TIMER_MISC:U AVG_TIMER_MISC:U MAX_TIMER_MISC:U"},
    {"socket_summary_by_instance",
     "EVENT_NAME:T OBJECT_INSTANCE_BEGIN:U COUNT_STAR:U SUM_TIMER_WAIT:U MIN_TIMER_WAIT:U "
     "AVG_TIMER_WAIT:U MAX_TIMER_WAIT:U COUNT_READ:U SUM_TIMER_READ:U MIN_TIMER_READ:U "
     "AVG_TIMER_READ:U MAX_TIMER_READ:U SUM_NUMBER_OF_BYTES_READ:U COUNT_WRITE:U "
     "SUM_TIMER_WRITE:U MIN_TIMER_WRITE:U AVG_TIMER_WRITE:U MAX_TIMER_WRITE:U "
     "SUM_NUMBER_OF_BYTES_WRITE:U COUNT_MISC:U SUM_TIMER_MISC:U MIN_TIMER_MISC:U "
     "AVG_TIMER_MISC:U MAX_TIMER_MISC:U"},
    {"tls_channel_status", "CHANNEL:T PROPERTY:T VALUE:T"},
    {"user_defined_functions",
     "UDF_NAME:T UDF_RETURN_TYPE:T UDF_TYPE:T UDF_LIBRARY:t UDF_USAGE_COUNT:u"},
};

constexpr TableText kAbsentSystem[] = {
    {"engine_cost",
     "engine_name:T device_type:I cost_name:T cost_value:f last_update:D comment:t "
     "default_value:f"},
    {"replication_asynchronous_connection_failover",
     "Channel_name:T Host:T Port:I Network_namespace:T Weight:I Managed_name:T"},
    {"replication_asynchronous_connection_failover_managed",
     "Channel_name:T Managed_name:T Managed_type:T Configuration:l"},
    {"replication_group_configuration_version", "name:T version:U"},
    {"replication_group_member_actions",
     "name:T event:T enabled:I type:T priority:I error_handling:T"},
    {"server_cost", "cost_name:T cost_value:f last_update:D comment:t default_value:f"},
    {"slave_master_info",
     "Number_of_lines:I Master_log_name:L Master_log_pos:U Host:t User_name:l "
     "User_password:l Port:I Connect_retry:I Enabled_ssl:I Ssl_ca:l Ssl_capath:l "
     "Ssl_cert:l Ssl_cipher:l Ssl_key:l Ssl_verify_server_cert:I Heartbeat:F Bind:l "
     "Ignored_server_ids:l Uuid:l Retry_count:U Ssl_crl:l Ssl_crlpath:l "
     "Enabled_auto_position:I Channel_name:T Tls_version:l Public_key_path:l "
     "Get_public_key:I Network_namespace:l Master_compression_algorithm:T "
     "Master_zstd_compression_level:I Tls_ciphersuites:l Source_connection_auto_failover:I "
     "Gtid_only:I"},
    {"slave_relay_log_info",
     "Number_of_lines:I Relay_log_name:l Relay_log_pos:u Master_log_name:l "
     "Master_log_pos:u Sql_delay:i Number_of_workers:i Id:i Channel_name:T "
     "Privilege_checks_username:t Privilege_checks_hostname:t Require_row_format:I "
     "Require_table_primary_key_check:T Assign_gtids_to_anonymous_transactions_type:T "
     "Assign_gtids_to_anonymous_transactions_value:l"},
    {"slave_worker_info",
     "Id:I Relay_log_name:L Relay_log_pos:U Master_log_name:L Master_log_pos:U "
     "Checkpoint_relay_log_name:L Checkpoint_relay_log_pos:U Checkpoint_master_log_name:L "
     "Checkpoint_master_log_pos:U Checkpoint_seqno:I Checkpoint_group_size:I "
     "Checkpoint_group_bitmap:L Channel_name:T"},
};

constexpr TableText kAbsentInnodb[] = {
    {"INNODB_BUFFER_PAGE",
     "POOL_ID:U BLOCK_ID:U SPACE:U PAGE_NUMBER:U PAGE_TYPE:t FLUSH_TYPE:U FIX_COUNT:U "
     "IS_HASHED:t NEWEST_MODIFICATION:U OLDEST_MODIFICATION:U ACCESS_TIME:U TABLE_NAME:t "
     "INDEX_NAME:t NUMBER_RECORDS:U DATA_SIZE:U COMPRESSED_SIZE:U PAGE_STATE:t IO_FIX:t "
     "IS_OLD:t FREE_PAGE_CLOCK:U IS_STALE:t"},
    {"INNODB_BUFFER_PAGE_LRU",
     "POOL_ID:U LRU_POSITION:U SPACE:U PAGE_NUMBER:U PAGE_TYPE:t FLUSH_TYPE:U FIX_COUNT:U "
     "IS_HASHED:t NEWEST_MODIFICATION:U OLDEST_MODIFICATION:U ACCESS_TIME:U TABLE_NAME:t "
     "INDEX_NAME:t NUMBER_RECORDS:U DATA_SIZE:U COMPRESSED_SIZE:U COMPRESSED:t IO_FIX:t "
     "IS_OLD:t FREE_PAGE_CLOCK:U"},
    {"INNODB_BUFFER_POOL_STATS",
     "POOL_ID:U POOL_SIZE:U FREE_BUFFERS:U DATABASE_PAGES:U OLD_DATABASE_PAGES:U "
     "MODIFIED_DATABASE_PAGES:U PENDING_DECOMPRESS:U PENDING_READS:U PENDING_FLUSH_LRU:U "
     "PENDING_FLUSH_LIST:U PAGES_MADE_YOUNG:U PAGES_NOT_MADE_YOUNG:U "
     "PAGES_MADE_YOUNG_RATE:F PAGES_MADE_NOT_YOUNG_RATE:F NUMBER_PAGES_READ:U "
     "NUMBER_PAGES_CREATED:U NUMBER_PAGES_WRITTEN:U PAGES_READ_RATE:F PAGES_CREATE_RATE:F "
     "PAGES_WRITTEN_RATE:F NUMBER_PAGES_GET:U HIT_RATE:U YOUNG_MAKE_PER_THOUSAND_GETS:U "
     "NOT_YOUNG_MAKE_PER_THOUSAND_GETS:U NUMBER_PAGES_READ_AHEAD:U "
     "NUMBER_READ_AHEAD_EVICTED:U READ_AHEAD_RATE:F READ_AHEAD_EVICTED_RATE:F "
     "LRU_IO_TOTAL:U LRU_IO_CURRENT:U UNCOMPRESS_TOTAL:U UNCOMPRESS_CURRENT:U"},
    {"INNODB_CMP_PER_INDEX",
     "database_name:T table_name:T index_name:T compress_ops:I compress_ops_ok:I "
     "compress_time:I uncompress_ops:I uncompress_time:I"},
    {"INNODB_CMP_PER_INDEX_RESET",
     "database_name:T table_name:T index_name:T compress_ops:I compress_ops_ok:I "
     "compress_time:I uncompress_ops:I uncompress_time:I"},
};

}  // namespace

std::span<const VirtualTableSpec> AbsentInstruments() {
  static const TextTables kTables = [] {
    TextTables tables;
    tables.Add("performance_schema", kAbsentPerformance);
    tables.Add("mysql", kAbsentSystem);
    tables.Add("information_schema", kAbsentInnodb);
    return tables;
  }();
  return kTables.specs();
}

}  // namespace sixfold::server
