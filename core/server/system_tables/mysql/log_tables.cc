// mysql.general_log and mysql.slow_log.
#include "core/server/logs/query_log.h"
#include "core/server/monitoring.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kSchemaOfLogs = "mysql";

constexpr Column kGeneralLog[] = {
    {"event_time", Type::kDatetime6, 0, false}, {"user_host", Type::kLongText, 0, false},
    {"thread_id", Type::kUint, 0, false},       {"server_id", Type::kUint32, 0, false},
    {"command_type", Type::kText, 64, false},   {"argument", Type::kLongText, 0, false}};
constexpr Column kSlowLog[] = {{"start_time", Type::kDatetime6, 0, false},
                               {"user_host", Type::kLongText, 0, false},
                               {"query_time", Type::kText, 15, false},
                               {"lock_time", Type::kText, 15, false},
                               {"rows_sent", Type::kInt32, 0, false},
                               {"rows_examined", Type::kInt32, 0, false},
                               {"db", Type::kText, 512, false},
                               {"last_insert_id", Type::kInt32, 0, false},
                               {"insert_id", Type::kInt32, 0, false},
                               {"server_id", Type::kUint32, 0, false},
                               {"sql_text", Type::kLongText, 0, false},
                               {"thread_id", Type::kUint, 0, false}};

/// Formats a duration in microseconds like a TIME(6) value, as in "00:00:02.000123".
std::string Duration(uint64_t us) {
  const uint64_t seconds = us / 1'000'000;
  return fmt::format("{:02}:{:02}:{:02}.{:06}", seconds / 3600, seconds / 60 % 60, seconds % 60,
                     us % 1'000'000);
}

void FillGeneralLog(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const LoggedCommand& entry : session.server().monitoring().query_log().commands()) {
    row.Datetime(LocalDatetimeOfMicros(session, entry.time_us))
        .Text(entry.account)
        .Uint(entry.connection);
    row.Uint(1).Text(entry.command).Text(entry.argument).Send();
  }
}

void FillSlowLog(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const LoggedStatement& entry : session.server().monitoring().query_log().slow_statements()) {
    const StatementRun& run = entry.run;
    row.Datetime(LocalDatetimeOfMicros(session, run.began_us)).Text(entry.account);
    row.Text(Duration(run.elapsed_us)).Text(Duration(run.work.lock_wait_us));
    row.Uint(run.rows_sent).Uint(run.work.rows_examined).Text(entry.schema);
    row.Uint(entry.last_insert_id).Uint(entry.insert_id).Uint(1);
    row.Text(entry.text).Uint(entry.connection).Send();
  }
}

void TruncateGeneralLog(Session& session) {
  session.server().monitoring().query_log().TruncateGeneralLogTable();
}
void TruncateSlowLog(Session& session) {
  session.server().monitoring().query_log().TruncateSlowLogTable();
}

constexpr VirtualTableSpec kLogTables[] = {
    {kSchemaOfLogs, "general_log", kGeneralLog, FillGeneralLog, TruncateGeneralLog},
    {kSchemaOfLogs, "slow_log", kSlowLog, FillSlowLog, TruncateSlowLog},
};

}  // namespace

std::span<const VirtualTableSpec> LogTables() { return kLogTables; }

}  // namespace sixfold::server
