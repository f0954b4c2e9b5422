#include "core/server/programs/builtin_routines.h"

#include <vector>

#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/server/replication/replica/replica_statements.h"

namespace sixfold::server {
namespace {

// Built-in routines use version numbers above any that a volume assigns.
constexpr uint64_t kFirstRdsVersion = uint64_t{1} << 62;
constexpr uint64_t kFirstSysVersion = kFirstRdsVersion + 1'000;

constexpr RoutineSource kRdsProcedures[] = {
    {"rds_kill", "IN processID BIGINT UNSIGNED", "", "KILL processID"},
    {"rds_kill_query", "IN processID BIGINT UNSIGNED", "", "KILL QUERY processID"},
    {"rds_rotate_slow_log", "", "", "FLUSH SLOW LOGS"},
    {"rds_rotate_general_log", "", "", "FLUSH GENERAL LOGS"},
    {"rds_set_configuration", "IN name VARCHAR(30), IN value INT", "", R"(BEGIN
  IF NOT name <=> 'binlog retention hours' THEN
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'The only configuration is "binlog retention hours"';
  ELSEIF value IS NULL THEN
    SET PERSIST binlog_expire_logs_seconds = DEFAULT;
    RESET PERSIST binlog_expire_logs_seconds;
  ELSEIF value BETWEEN 1 AND 2160 THEN
    SET PERSIST binlog_expire_logs_seconds = value * 3600;
  ELSE
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'binlog retention hours must be from 1 to 2160, or NULL';
  END IF;
END)"},
    {"rds_show_configuration", "", "", R"(SELECT 'binlog retention hours' AS name,
  (SELECT CAST(variable_value DIV 3600 AS CHAR) FROM performance_schema.persisted_variables
   WHERE variable_name = 'binlog_expire_logs_seconds') AS value,
  'binlog retention hours specifies the duration in hours before binary logs are automatically deleted.'
  AS description)"},
};

std::vector<catalog::RoutinePtr> MakeRoutines(std::string_view schema, std::string_view definer,
                                              std::span<const RoutineSource> sources,
                                              uint64_t first_version) {
  std::vector<catalog::RoutinePtr> all;
  for (const RoutineSource& source : sources) {
    auto routine = std::make_shared<catalog::RoutineDef>();
    routine->schema = schema;
    routine->name = source.name;
    routine->version = first_version + all.size();
    if (!source.returns.empty()) routine->type = catalog::RoutineType::kFunction;
    routine->parameters = source.parameters;
    routine->returns = source.returns;
    routine->body = source.body;
    routine->security_invoker = true;
    routine->definer = definer;
    routine->sql_mode = types::kSqlModeDefault;
    routine->character_set_client = "utf8mb4";
    routine->collation_connection = "utf8mb4_0900_ai_ci";
    routine->database_collation = "utf8mb4_0900_ai_ci";
    all.push_back(std::move(routine));
  }
  return all;
}

std::vector<catalog::RoutinePtr> MakeRdsProcedures() {
  std::vector<RoutineSource> sources(std::begin(kRdsProcedures), std::end(kRdsProcedures));
  for (const RoutineSource& source : RdsReplicationProcedures()) sources.push_back(source);
  return MakeRoutines("mysql", "rdsadmin@localhost", sources, kFirstRdsVersion);
}

}  // namespace

std::span<const catalog::RoutinePtr> ListBuiltinRoutines(std::string_view schema) {
  static const std::vector<catalog::RoutinePtr> kSys =
      MakeRoutines("sys", "mysql.sys@localhost", SysRoutines(), kFirstSysVersion);
  if (schema != "sys") return {};
  return kSys;
}

catalog::RoutinePtr FindBuiltinRoutine(std::string_view schema, catalog::RoutineType type,
                                       std::string_view name) {
  static const std::vector<catalog::RoutinePtr> kRds = MakeRdsProcedures();
  for (const catalog::RoutinePtr& routine :
       schema == "mysql" ? std::span(kRds) : ListBuiltinRoutines(schema)) {
    if (routine->type == type && EqualNames(routine->name, name)) return routine;
  }
  return nullptr;
}

bool IsBuiltin(const catalog::RoutineDef& routine) { return routine.version >= kFirstRdsVersion; }

}  // namespace sixfold::server
