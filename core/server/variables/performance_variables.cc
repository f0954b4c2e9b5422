// Definitions of the variables that size MySQL's Performance Schema. They have no effect in
// Sixfold.
#include "core/server/variables/variable_family.h"

namespace sixfold::server {
namespace {

using namespace variable_columns;  // NOLINT

constexpr VariableDef kPerformanceVariables[] = {
    {"performance_schema", B, G, kStatic, "OFF"},
    {"performance_schema_accounts_size", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_digests_size", I, G, kStatic, "10000", -1, 1048576},
    {"performance_schema_error_size", U, G, kStatic, "5377", 0, 1048576},
    {"performance_schema_events_stages_history_long_size", I, G, kStatic, "10000", -1, 1048576},
    {"performance_schema_events_stages_history_size", I, G, kStatic, "10", -1, 1024},
    {"performance_schema_events_statements_history_long_size", I, G, kStatic, "10000", -1, 1048576},
    {"performance_schema_events_statements_history_size", I, G, kStatic, "10", -1, 1024},
    {"performance_schema_events_transactions_history_long_size", I, G, kStatic, "10000", -1,
     1048576},
    {"performance_schema_events_transactions_history_size", I, G, kStatic, "10", -1, 1024},
    {"performance_schema_events_waits_history_long_size", I, G, kStatic, "10000", -1, 1048576},
    {"performance_schema_events_waits_history_size", I, G, kStatic, "10", -1, 1024},
    {"performance_schema_hosts_size", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_cond_classes", U, G, kStatic, "150", 0, 1024},
    {"performance_schema_max_cond_instances", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_digest_length", U, G, kStatic, "1024", 0, 1048576},
    {"performance_schema_max_digest_sample_age", U, G, kDynamic, "60", 0, 1048576},
    {"performance_schema_max_file_classes", U, G, kStatic, "80", 0, 1024},
    {"performance_schema_max_file_handles", U, G, kStatic, "32768", 0, 1048576},
    {"performance_schema_max_file_instances", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_index_stat", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_memory_classes", U, G, kStatic, "450", 0, 1024},
    {"performance_schema_max_metadata_locks", I, G, kStatic, "-1", -1, 104857600},
    {"performance_schema_max_meter_classes", U, G, kStatic, "30", 0, 64},
    {"performance_schema_max_metric_classes", U, G, kStatic, "600", 0, 11000},
    {"performance_schema_max_mutex_classes", U, G, kStatic, "350", 0, 1024},
    {"performance_schema_max_mutex_instances", I, G, kStatic, "-1", -1, 104857600},
    {"performance_schema_max_prepared_statements_instances", I, G, kStatic, "-1", -1, 4194304},
    {"performance_schema_max_program_instances", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_rwlock_classes", U, G, kStatic, "60", 0, 1024},
    {"performance_schema_max_rwlock_instances", I, G, kStatic, "-1", -1, 104857600},
    {"performance_schema_max_socket_classes", U, G, kStatic, "10", 0, 1024},
    {"performance_schema_max_socket_instances", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_sql_text_length", U, G, kStatic, "1024", 0, 1048576},
    {"performance_schema_max_stage_classes", U, G, kStatic, "175", 0, 1024},
    {"performance_schema_max_statement_classes", U, G, kStatic, "219", 0, 1024},
    {"performance_schema_max_statement_stack", U, G, kStatic, "10", 1, 256},
    {"performance_schema_max_table_handles", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_table_instances", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_table_lock_stat", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_max_thread_classes", U, G, kStatic, "100", 0, 1024},
    {"performance_schema_max_thread_instances", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_session_connect_attrs_size", I, G, kStatic, "512", -1, 1048576},
    {"performance_schema_setup_actors_size", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_setup_objects_size", I, G, kStatic, "-1", -1, 1048576},
    {"performance_schema_show_processlist", B, G, kDynamic, "OFF"},
    {"performance_schema_users_size", I, G, kStatic, "-1", -1, 1048576},
};

}  // namespace

std::span<const VariableDef> PerformanceVariables() { return kPerformanceVariables; }

}  // namespace sixfold::server
