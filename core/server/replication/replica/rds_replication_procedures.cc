// Defines the procedures with which Amazon RDS and Aurora control replication from an external
// source. They run with the privileges of the caller.
#include "core/server/replication/replica/replica_statements.h"

namespace sixfold::server {
namespace {

// clang-format off
constexpr std::string_view kPositionParameters =
    "IN host_name VARCHAR(255), IN host_port INT, IN user_name TEXT, IN user_password TEXT, "
    "IN log_file TEXT, IN log_position BIGINT, IN ssl_encryption INT";
constexpr std::string_view kSetSourceByPosition =
    "CHANGE REPLICATION SOURCE TO SOURCE_HOST = host_name, SOURCE_PORT = host_port, "
    "SOURCE_USER = user_name, SOURCE_PASSWORD = user_password, SOURCE_AUTO_POSITION = 0, "
    "SOURCE_LOG_FILE = log_file, SOURCE_LOG_POS = log_position, SOURCE_SSL = ssl_encryption";

constexpr std::string_view kAutoPositionParameters =
    "IN host_name VARCHAR(255), IN host_port INT, IN user_name TEXT, IN user_password TEXT, "
    "IN ssl_encryption INT";
constexpr std::string_view kSetSourceByGtids =
    "CHANGE REPLICATION SOURCE TO SOURCE_HOST = host_name, SOURCE_PORT = host_port, "
    "SOURCE_USER = user_name, SOURCE_PASSWORD = user_password, SOURCE_AUTO_POSITION = 1, "
    "SOURCE_SSL = ssl_encryption";

constexpr std::string_view kSetAutoPosition =
    "CHANGE REPLICATION SOURCE TO SOURCE_AUTO_POSITION = auto_position_mode";

constexpr std::string_view kResetSource =
    "BEGIN STOP REPLICA; RESET REPLICA ALL; SELECT 'Replica has been reset' AS message; END";

constexpr std::string_view kSkipError =
    "IF EXISTS (SELECT 1 FROM performance_schema.replication_applier_status_by_worker "
    "           WHERE service_state = 'OFF' AND last_error_number <> 0) THEN "
    "  SET GLOBAL sql_replica_skip_counter = 1; "
    "  START REPLICA; "
    "  SELECT 'Statement in error has been skipped' AS Message; "
    "ELSE "
    "  SELECT 'No errors detected to skip' AS Message; "
    "END IF";

constexpr RoutineSource kRdsReplicationProcedures[] = {
    {"rds_set_external_source", kPositionParameters, "", kSetSourceByPosition},
    {"rds_set_external_master", kPositionParameters, "", kSetSourceByPosition},
    {"rds_set_external_source_with_auto_position", kAutoPositionParameters, "", kSetSourceByGtids},
    {"rds_set_external_master_with_auto_position", kAutoPositionParameters, "", kSetSourceByGtids},
    {"rds_set_source_auto_position", "IN auto_position_mode INT", "", kSetAutoPosition},
    {"rds_set_master_auto_position", "IN auto_position_mode INT", "", kSetAutoPosition},
    {"rds_reset_external_source", "", "", kResetSource},
    {"rds_reset_external_master", "", "", kResetSource},
    {"rds_set_source_delay", "IN seconds INT", "",
     "CHANGE REPLICATION SOURCE TO SOURCE_DELAY = seconds"},
    {"rds_start_replication", "", "",
     "BEGIN START REPLICA; SELECT 'Replication started' AS Message; END"},
    {"rds_start_replication_until", "IN log_file TEXT, IN log_position BIGINT", "",
     "START REPLICA UNTIL SOURCE_LOG_FILE = log_file, SOURCE_LOG_POS = log_position"},
    {"rds_start_replication_until_gtid", "IN gtid TEXT", "",
     "START REPLICA UNTIL SQL_AFTER_GTIDS = gtid"},
    {"rds_stop_replication", "", "",
     "BEGIN STOP REPLICA; SELECT 'Replication stopped' AS Message; END"},
    {"rds_skip_repl_error", "", "", kSkipError},
    {"rds_skip_transaction_with_gtid", "IN gtid TEXT", "",
     "SET GLOBAL gtid_purged = CONCAT('+', gtid)"},
    {"rds_gtid_purged", "IN gtids TEXT", "", "SET GLOBAL gtid_purged = CONCAT('+', gtids)"},
};
// clang-format on

}  // namespace

std::span<const RoutineSource> RdsReplicationProcedures() { return kRdsReplicationProcedures; }

}  // namespace sixfold::server
