#include "core/server/variables/variable_effects.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.h"
#include "core/server/variables/variable_family.h"

namespace sixfold::server {
namespace {

constexpr std::string_view kEffectiveVariables[] = {
    "activate_all_roles_on_login",
    "aurora_fwd_writer_idle_timeout",
    "aurora_fwd_writer_max_connections_pct",
    "aurora_parallel_query",
    "aurora_pq_force",
    "aurora_replica_read_consistency",
    "authentication_policy",
    "auto_increment_increment",
    "auto_increment_offset",
    "autocommit",
    "automatic_sp_privileges",
    "binlog_expire_logs_auto_purge",
    "binlog_expire_logs_seconds",
    "binlog_format",
    "binlog_row_metadata",
    "block_encryption_mode",
    "character_set_client",
    "character_set_connection",
    "character_set_database",
    "character_set_results",
    "character_set_server",
    "collation_connection",
    "collation_database",
    "collation_server",
    "completion_type",
    "connect_timeout",
    "cte_max_recursion_depth",
    "default_authentication_plugin",
    "default_collation_for_utf8mb4",
    "default_password_lifetime",
    "default_storage_engine",
    "default_table_encryption",
    "default_tmp_storage_engine",
    "default_week_format",
    "disconnect_on_expired_password",
    "div_precision_increment",
    "event_scheduler",
    "explicit_defaults_for_timestamp",
    "foreign_key_checks",
    "general_log",
    "general_log_file",
    "generated_random_password_length",
    "group_concat_max_len",
    "gtid_purged",
    "init_connect",
    "innodb_ft_enable_stopword",
    "innodb_ft_max_token_size",
    "innodb_ft_min_token_size",
    "innodb_ft_server_stopword_table",
    "innodb_ft_user_stopword_table",
    "innodb_lock_wait_timeout",
    "innodb_online_alter_log_max_size",
    "innodb_print_all_deadlocks",
    "interactive_timeout",
    "lc_time_names",
    "local_infile",
    "lock_wait_timeout",
    "log_output",
    "log_queries_not_using_indexes",
    "log_slow_admin_statements",
    "log_timestamps",
    "long_query_time",
    "lower_case_table_names",
    "mandatory_roles",
    "max_allowed_packet",
    "max_binlog_size",
    "max_connections",
    "max_error_count",
    "max_execution_time",
    "max_join_size",
    "max_points_in_geometry",
    "max_prepared_stmt_count",
    "max_sp_recursion_depth",
    "max_user_connections",
    "min_examined_row_limit",
    "net_read_timeout",
    "net_write_timeout",
    "ngram_token_size",
    "optimizer_switch",
    "optimizer_trace",
    "optimizer_trace_limit",
    "optimizer_trace_max_mem_size",
    "optimizer_trace_offset",
    "partial_revokes",
    "password_history",
    "password_require_current",
    "password_reuse_interval",
    "print_identified_with_as_hex",
    "profiling",
    "profiling_history_size",
    "pseudo_replica_mode",
    "pseudo_thread_id",
    "rand_seed1",
    "rand_seed2",
    "read_only",
    "replica_net_timeout",
    "replica_transaction_retries",
    "replica_type_conversions",
    "require_secure_transport",
    "restrict_fk_on_non_standard_key",
    "secure_file_priv",
    "server_audit_events",
    "server_audit_excl_users",
    "server_audit_incl_users",
    "server_audit_logging",
    "server_audit_output_type",
    "session_track_schema",
    "session_track_system_variables",
    "show_gipk_in_create_table_and_information_schema",
    "sixfold_lambda_async_mode",
    "sixfold_max_temporary_bytes",
    "sixfold_optimizer",
    "sixfold_performance_insights",
    "sixfold_pinned_hints",
    "sixfold_pushdown",
    "sixfold_pushdown_min_rows",
    "sixfold_s3_file_bytes",
    "sixfold_validate_password",
    "skip_replica_start",
    "skip_show_database",
    "slow_query_log",
    "slow_query_log_file",
    "sql_auto_is_null",
    "sql_big_selects",
    "sql_generate_invisible_primary_key",
    "sql_log_bin",
    "sql_log_off",
    "sql_mode",
    "sql_notes",
    "sql_quote_show_create",
    "sql_replica_skip_counter",
    "sql_require_primary_key",
    "sql_safe_updates",
    "sql_select_limit",
    "sql_warnings",
    "super_read_only",
    "time_zone",
    "tmp_table_size",
    "transaction_isolation",
    "transaction_read_only",
    "updatable_views_with_limit",
    "validate_password.check_user_name",
    "validate_password.length",
    "validate_password.mixed_case_count",
    "validate_password.number_count",
    "validate_password.policy",
    "validate_password.special_char_count",
    "wait_timeout",
    "xa_detach_on_prepare",
};
static_assert(std::ranges::is_sorted(kEffectiveVariables));

bool IsInFamily(std::span<const VariableDef> family, const VariableDef& def) {
  return std::ranges::contains(family, def.name, &VariableDef::name);
}

std::string_view NoEffectReason(const VariableDef& def) {
  if (def.name == "init_file")
    return "the file is never read; run its statements from a client, or use `sixfoldctl "
           "password set` to set the master password";
  if (def.name == "unique_checks") return "unique keys are always checked";
  if (def.name == "innodb_buffer_pool_size")
    return "there is no buffer pool; an instance's memory is set by its class";
  if (IsInFamily(InnodbVariables(), def))
    return "rows are stored in the cluster volume, not in InnoDB";
  if (IsInFamily(ReplicationVariables(), def))
    return "the binary log and replication do not use this setting";
  return "it is accepted only for compatibility with MySQL";
}

/// Returns true if the value changes an optimizer switch that the planner ignores.
bool ChangesIgnoredSwitch(const VariableDef& def, VariableValue value) {
  CHECK(ChangeFlags(def, "derived_condition_pushdown=default", &value));
  return value.integer != VariableDefault(def).integer;
}

}  // namespace

bool NeedsRestart(const VariableDef& def) { return def.read_only || def.name == "binlog_format"; }

bool HasEffect(const VariableDef& def) {
  return std::ranges::binary_search(kEffectiveVariables, def.name);
}

std::optional<std::string> UnsupportedBinlogSetting(const VariableDef& def,
                                                    const VariableValue& value) {
  constexpr std::string_view kAlwaysDefault[] = {"binlog_checksum",
                                                 "binlog_encryption",
                                                 "binlog_row_image",
                                                 "binlog_row_value_options",
                                                 "binlog_rows_query_log_events",
                                                 "binlog_transaction_compression",
                                                 "log_bin_use_v1_row_events",
                                                 "log_replica_updates"};
  // MIXED leaves the choice of the format to the server.
  const bool unsupported = def.name == "binlog_format"
                               ? VariableText(def, value) == "STATEMENT"
                               : std::ranges::contains(kAlwaysDefault, def.name) &&
                                     value.integer != VariableDefault(def).integer;
  if (!unsupported) return std::nullopt;
  return fmt::format(
      "{0}={1} is not supported: Sixfold always writes its binary log with {0}='{2}'", def.name,
      VariableText(def, value), VariableText(def, VariableDefault(def)));
}

std::optional<std::string> NoEffectWarning(const VariableDef& def, const VariableValue& value) {
  if (def.name == "optimizer_switch" && ChangesIgnoredSwitch(def, value))
    return "optimizer_switch has no effect in Sixfold, except for derived_condition_pushdown";
  if (def.name == "binlog_format" && VariableText(def, value) != "ROW" &&
      VariableText(def, value) != "OFF")
    return fmt::format("binlog_format={} acts like ROW: Sixfold always logs changes as rows",
                       VariableText(def, value));
  if (HasEffect(def)) return std::nullopt;
  return fmt::format("{} has no effect in Sixfold: {}", def.name, NoEffectReason(def));
}

}  // namespace sixfold::server
