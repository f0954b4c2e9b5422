// Executes SHOW REPLICA STATUS, with the columns of MySQL 8.0.
#include <absl/strings/str_replace.h>
#include <absl/time/time.h>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/dispatch/result_rows.h"
#include "core/server/instance.h"
#include "core/server/replication/replica/gtid_state.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/replication/replica/replica_statements.h"
#include "core/server/server.h"
#include "core/server/session/session.h"

namespace sixfold::server {
namespace {

using replication::ReplicationFilter;

using ReplicaStatusFields = std::vector<std::pair<std::string, ResultCell>>;

std::string ReplicaErrorTime(const ReplicaThreadStatus& thread) {
  if (thread.error_number == 0) return "";
  return absl::FormatTime("%y%m%d %H:%M:%S", absl::FromUnixMicros(thread.error_time_us),
                          absl::UTCTimeZone());
}

const char* YesOrNo(bool yes) { return yes ? "Yes" : "No"; }

const char* UntilConditionName(const UntilCondition& until) {
  if (until.position) return "Source";
  if (until.before_gtids) return "SQL_BEFORE_GTIDS";
  return until.after_gtids ? "SQL_AFTER_GTIDS" : "None";
}

ResultCell RemainingReplicaDelay(const ReplicaReport& report) {
  const uint64_t delay_s = report.configuration.source.delay_s;
  const uint64_t behind_s = report.seconds_behind.value_or(delay_s);
  if (report.queue.oldest_timestamp == 0 || behind_s >= delay_s) return nullptr;
  return delay_s - behind_s;
}

ReplicaStatusFields FieldsOfReport(const ReplicaReport& report, uint64_t skip_counter,
                                   const std::string& executed_gtids) {
  const replication::SourceSettings& source = report.configuration.source;
  const ReplicationFilter& filter = report.configuration.filter;
  const ReplicaThreadStatus &receiver = report.status.receiver, &applier = report.status.applier;
  const UntilCondition until = UntilCondition::Parse(report.configuration.until);
  const bool connecting = receiver.running && !report.status.connected;
  return {
      {"Replica_IO_State", receiver.state},
      {"Source_Host", source.host},
      {"Source_User", source.user},
      {"Source_Port", source.port},
      {"Connect_Retry", source.connect_retry_s},
      {"Source_Log_File", report.queue.received.file},
      {"Read_Source_Log_Pos", report.queue.received.offset},
      {"Relay_Log_File", ""},
      {"Relay_Log_Pos", uint64_t{0}},
      {"Relay_Source_Log_File", report.applied.file},
      {"Replica_IO_Running", connecting ? "Connecting" : YesOrNo(receiver.running)},
      {"Replica_SQL_Running", YesOrNo(applier.running)},
      {"Replicate_Do_DB", filter.Text(ReplicationFilter::kDoDb)},
      {"Replicate_Ignore_DB", filter.Text(ReplicationFilter::kIgnoreDb)},
      {"Replicate_Do_Table", filter.Text(ReplicationFilter::kDoTable)},
      {"Replicate_Ignore_Table", filter.Text(ReplicationFilter::kIgnoreTable)},
      {"Replicate_Wild_Do_Table", filter.Text(ReplicationFilter::kWildDoTable)},
      {"Replicate_Wild_Ignore_Table", filter.Text(ReplicationFilter::kWildIgnoreTable)},
      {"Last_Errno", uint64_t{applier.error_number}},
      {"Last_Error", applier.error_message},
      {"Skip_Counter", skip_counter},
      {"Exec_Source_Log_Pos", report.applied.offset},
      {"Relay_Log_Space", uint64_t{report.queue.bytes}},
      {"Until_Condition", UntilConditionName(until)},
      {"Until_Log_File", until.position ? until.position->file : ""},
      {"Until_Log_Pos", until.position ? until.position->offset : 0},
      {"Source_SSL_Allowed", YesOrNo(source.ssl != 0)},
      {"Source_SSL_CA_File", source.ssl_ca},
      {"Source_SSL_CA_Path", source.ssl_ca_path},
      {"Source_SSL_Cert", source.ssl_certificate},
      {"Source_SSL_Cipher", source.ssl_cipher},
      {"Source_SSL_Key", source.ssl_key},
      {"Seconds_Behind_Source",
       report.seconds_behind ? ResultCell(*report.seconds_behind) : ResultCell(nullptr)},
      {"Source_SSL_Verify_Server_Cert", YesOrNo(source.verify_server_certificate != 0)},
      {"Last_IO_Errno", uint64_t{receiver.error_number}},
      {"Last_IO_Error", receiver.error_message},
      {"Last_SQL_Errno", uint64_t{applier.error_number}},
      {"Last_SQL_Error", applier.error_message},
      {"Replicate_Ignore_Server_Ids", source.ignored_server_ids},
      {"Source_Server_Id", uint64_t{report.status.source_server_id}},
      {"Source_UUID", report.status.source_uuid},
      {"Source_Info_File", ""},
      {"SQL_Delay", source.delay_s},
      {"SQL_Remaining_Delay", RemainingReplicaDelay(report)},
      {"Replica_SQL_Running_State", applier.state},
      {"Source_Retry_Count", source.retry_count},
      {"Source_Bind", source.bind_address},
      {"Last_IO_Error_Timestamp", ReplicaErrorTime(receiver)},
      {"Last_SQL_Error_Timestamp", ReplicaErrorTime(applier)},
      {"Source_SSL_Crl", source.ssl_crl},
      {"Source_SSL_Crlpath", source.ssl_crl_path},
      {"Retrieved_Gtid_Set", report.queue.received_gtids.ToString()},
      {"Executed_Gtid_Set", executed_gtids},
      {"Auto_Position", source.auto_position},
      {"Replicate_Rewrite_DB", filter.Text(ReplicationFilter::kRewriteDb)},
      {"Channel_Name", ""},
      {"Source_TLS_Version", source.tls_version},
      {"Source_public_key_path", source.public_key_path},
      {"Get_Source_public_key", source.get_public_key},
      {"Network_Namespace", ""},
  };
}

/// Returns the name that a column has in SHOW SLAVE STATUS.
std::string FormerColumnName(const std::string& name) {
  return absl::StrReplaceAll(
      name, {{"Get_Source", "Get_master"}, {"Source", "Master"}, {"Replica_", "Slave_"}});
}

}  // namespace

exec::StatementResult WriteReplicaStatus(StatementContext& context,
                                         const sql::ShowStatement& show) {
  if (!show.name.table.empty())
    throw MakeError(ErrorCode::kReplicaChannelDoesNotExist, show.name.table);
  const std::optional<ReplicaReport> report = context.server.replica().Report();
  ReplicaStatusFields fields = FieldsOfReport(
      report.value_or(ReplicaReport()),
      context.session.UnsignedVariable("sql_replica_skip_counter"),
      GtidState::Read(*context.server.instance().transactions()).executed.ToString());
  std::vector<ResultColumnSpec> columns;
  std::vector<ResultCell> cells;
  for (auto& [name, cell] : fields) {
    if (show.former_names) name = FormerColumnName(name);
    // Only numbers can be NULL.
    columns.push_back(cell.is_number || cell.is_null
                          ? ResultColumnSpec{name, 21, ResultType::kBigInt, Nulls::kNullable}
                          : DefinitionColumn(name, cell.text));
    cells.push_back(std::move(cell));
  }
  ResultRows rows(context.sink, columns);
  if (report) rows.Add(std::move(cells));
  return rows.Finish();
}

}  // namespace sixfold::server
