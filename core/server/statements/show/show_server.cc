// Executes the SHOW statements that describe the server: variables, status, character sets,
// engines, plugins, sessions and the volume.
#include "core/engine/catalog/storage_engines.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/instance.h"
#include "core/server/monitor/monitor_text.h"
#include "core/server/server.h"
#include "core/server/statements/show/show_query.h"
#include "core/server/statements/show/show_statements.h"
#include "storage/client/volume_corruption.h"
#include "storage/client/volume_fault.h"

namespace sixfold::server {

exec::StatementResult ShowVariablesOrStatus(StatementContext& context,
                                            const sql::ShowStatement& show) {
  const std::string_view what = show.show == sql::ShowKind::kStatus ? "status" : "variables";
  const bool global = show.scope == sql::VariableScope::kGlobal;
  return ShowQuery(context, show)
      .Run(fmt::format("SELECT VARIABLE_NAME AS `Variable_name`, VARIABLE_VALUE AS `Value` FROM "
                       "performance_schema.{}_{}",
                       global ? "global" : "session", what),
           "Variable_name", "`Variable_name`");
}

exec::StatementResult ShowCharsets(StatementContext& context, const sql::ShowStatement& show) {
  return ShowQuery(context, show)
      .Run(
          "SELECT CHARACTER_SET_NAME AS `Charset`, DESCRIPTION AS `Description`, "
          "DEFAULT_COLLATE_NAME AS `Default collation`, MAXLEN AS `Maxlen` FROM "
          "information_schema.CHARACTER_SETS",
          "Charset", "`Charset`");
}

exec::StatementResult ShowCollations(StatementContext& context, const sql::ShowStatement& show) {
  return ShowQuery(context, show)
      .Run(
          "SELECT COLLATION_NAME AS `Collation`, CHARACTER_SET_NAME AS `Charset`, ID AS `Id`, "
          "IS_DEFAULT AS `Default`, IS_COMPILED AS `Compiled`, SORTLEN AS `Sortlen`, "
          "PAD_ATTRIBUTE AS `Pad_attribute` FROM information_schema.COLLATIONS",
          "Collation", "`Collation`");
}

exec::StatementResult ShowEngines(StatementContext& context, const sql::ShowStatement& show) {
  return ShowQuery(context, show)
      .Run(
          "SELECT ENGINE AS `Engine`, SUPPORT AS `Support`, COMMENT AS `Comment`, TRANSACTIONS AS "
          "`Transactions`, XA AS `XA`, SAVEPOINTS AS `Savepoints` FROM "
          "information_schema.ENGINES",
          "Engine");
}

exec::StatementResult ShowEngineStatus(StatementContext& context, const sql::ShowStatement& show) {
  context.server.accounts().RequireGlobal(context.session, catalog::Privilege::kProcess);
  const std::string_view name = show.name.table;
  const catalog::StorageEngine* engine = catalog::FindStorageEngine(name);
  if (engine == nullptr && name != "ALL") throw MakeError(ErrorCode::kUnknownStorageEngine, name);
  ResultRows rows(context.sink, {{"Type", 10}, {"Name", 512}, {"Status", 10}});
  // Only InnoDB has a status.
  if (engine != nullptr && engine->in_table != "InnoDB") return rows.Finish();
  rows.Add({"InnoDB", "", MonitorOutput(context.server)});
  return rows.Finish();
}

exec::StatementResult ShowPlugins(StatementContext& context, const sql::ShowStatement& show) {
  return ShowQuery(context, show)
      .Run(
          "SELECT PLUGIN_NAME AS `Name`, PLUGIN_STATUS AS `Status`, PLUGIN_TYPE AS `Type`, "
          "PLUGIN_LIBRARY AS `Library`, PLUGIN_LICENSE AS `License` FROM "
          "information_schema.PLUGINS",
          "Name");
}

exec::StatementResult ShowProcesslist(StatementContext& context, const sql::ShowStatement& show) {
  const std::string_view info = show.full ? "INFO" : "LEFT(INFO, 100)";
  return ShowQuery(context, show)
      .Run(fmt::format("SELECT ID AS `Id`, USER AS `User`, HOST AS `Host`, DB AS `db`, COMMAND AS "
                       "`Command`, TIME AS `Time`, STATE AS `State`, {} AS `Info` FROM "
                       "information_schema.PROCESSLIST",
                       info),
           "Id", "`Id`");
}

/// Returns Aurora's two rows, Disks (protection groups) and Nodes (copies of the volume), followed
/// by the size of one copy in bytes and the corruption counters.
exec::StatementResult ShowVolumeStatus(StatementContext& context) {
  const auto size = context.server.instance().transactions()->reader().Size();
  if (!size.ok()) throw MakeError(ErrorCode::kUnknownError, ToString(size.status()));
  ResultRows rows(context.sink, {{"Variable_name", 64}, {"Value", 1024}});
  rows.Add({"Disks", std::to_string(size->groups)});
  rows.Add({"Nodes", std::to_string(storage::kVolumeNodes)});
  rows.Add({"Bytes", std::to_string(size->bytes)});
  // The counters cover the copies that this instance reads. If those are on another host, the rows
  // are omitted, and the counters are available in the status of their storage daemon.
  const Instance& instance = context.server.instance();
  const auto corruptions = storage::ReadVolumeCorruption(
      instance.cluster().storage_id(), instance.cluster().data_dir, instance.az());
  if (corruptions.ok()) {
    rows.Add({"Corruptions_found", std::to_string(corruptions->found)});
    rows.Add({"Corruptions_repaired", std::to_string(corruptions->repaired)});
  }
  return rows.Finish();
}

}  // namespace sixfold::server
