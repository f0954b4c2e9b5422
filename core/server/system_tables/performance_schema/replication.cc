// Defines the tables of performance_schema that show the threads of replication from an external
// source. The columns that time individual transactions are empty.
#include "core/server/replication/replica/replica.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/table_text.h"

namespace sixfold::server {
namespace {

void AddReplicaError(Session& session, const ReplicaThreadStatus& thread, VirtualRow& row) {
  row.Int(thread.error_number).Text(thread.error_message);
  row.Datetime(thread.error_number == 0 ? 0 : LocalDatetimeOfMicros(session, thread.error_time_us));
}

/// Adds an empty GTID and `times` zero timestamps.
void AddUntimedTransaction(int times, VirtualRow& row) {
  row.Text("");
  for (; times > 0; --times) row.Datetime(0);
}

void FillConnectionStatus(Session& session, const VirtualHints&, VirtualRow& row) {
  const std::optional<ReplicaReport> report = session.server().replica().Report();
  if (!report) return;
  const ReplicaStatus& status = report->status;
  row.Text("").Text("").Text(status.source_uuid).Null();
  row.Text(status.connected ? "ON" : status.receiver.running ? "CONNECTING" : "OFF");
  row.Uint(0).Datetime(0).Text(report->queue.received_gtids.ToString());
  AddReplicaError(session, status.receiver, row);
  AddUntimedTransaction(4, row);
  AddUntimedTransaction(3, row);
  row.Send();
}

void FillApplierStatus(Session& session, const VirtualHints&, VirtualRow& row) {
  const std::optional<ReplicaReport> report = session.server().replica().Report();
  if (!report) return;
  row.Text("").Text(report->status.applier.running ? "ON" : "OFF").Null();
  row.Uint(report->status.counts.retries).Send();
}

void FillWorkerStatus(Session& session, const VirtualHints&, VirtualRow& row) {
  const std::optional<ReplicaReport> report = session.server().replica().Report();
  if (!report) return;
  row.Text("").Uint(0).Null().Text(report->status.applier.running ? "ON" : "OFF");
  AddReplicaError(session, report->status.applier, row);
  AddUntimedTransaction(4, row);
  AddUntimedTransaction(3, row);
  for (int transaction = 0; transaction < 2; ++transaction) row.Uint(0).Int(0).Text("").Datetime(0);
  row.Send();
}

constexpr TableText kReplicationTables[] = {
    {"replication_connection_status",
     "CHANNEL_NAME:T GROUP_NAME:T SOURCE_UUID:T THREAD_ID:u SERVICE_STATE:T "
     "COUNT_RECEIVED_HEARTBEATS:U LAST_HEARTBEAT_TIMESTAMP:D RECEIVED_TRANSACTION_SET:L "
     "LAST_ERROR_NUMBER:I LAST_ERROR_MESSAGE:L LAST_ERROR_TIMESTAMP:D LAST_QUEUED_TRANSACTION:t "
     "LAST_QUEUED_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP:D "
     "LAST_QUEUED_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP:D "
     "LAST_QUEUED_TRANSACTION_START_QUEUE_TIMESTAMP:D "
     "LAST_QUEUED_TRANSACTION_END_QUEUE_TIMESTAMP:D QUEUEING_TRANSACTION:t "
     "QUEUEING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP:D "
     "QUEUEING_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP:D "
     "QUEUEING_TRANSACTION_START_QUEUE_TIMESTAMP:D",
     FillConnectionStatus},
    {"replication_applier_status",
     "CHANNEL_NAME:T SERVICE_STATE:T REMAINING_DELAY:u COUNT_TRANSACTIONS_RETRIES:U",
     FillApplierStatus},
    {"replication_applier_status_by_worker",
     "CHANNEL_NAME:T WORKER_ID:U THREAD_ID:u SERVICE_STATE:T LAST_ERROR_NUMBER:I "
     "LAST_ERROR_MESSAGE:L LAST_ERROR_TIMESTAMP:D LAST_APPLIED_TRANSACTION:t "
     "LAST_APPLIED_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP:D "
     "LAST_APPLIED_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP:D "
     "LAST_APPLIED_TRANSACTION_START_APPLY_TIMESTAMP:D "
     "LAST_APPLIED_TRANSACTION_END_APPLY_TIMESTAMP:D APPLYING_TRANSACTION:t "
     "APPLYING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP:D "
     "APPLYING_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP:D "
     "APPLYING_TRANSACTION_START_APPLY_TIMESTAMP:D LAST_APPLIED_TRANSACTION_RETRIES_COUNT:U "
     "LAST_APPLIED_TRANSACTION_LAST_TRANSIENT_ERROR_NUMBER:I "
     "LAST_APPLIED_TRANSACTION_LAST_TRANSIENT_ERROR_MESSAGE:t "
     "LAST_APPLIED_TRANSACTION_LAST_TRANSIENT_ERROR_TIMESTAMP:D "
     "APPLYING_TRANSACTION_RETRIES_COUNT:U APPLYING_TRANSACTION_LAST_TRANSIENT_ERROR_NUMBER:I "
     "APPLYING_TRANSACTION_LAST_TRANSIENT_ERROR_MESSAGE:t "
     "APPLYING_TRANSACTION_LAST_TRANSIENT_ERROR_TIMESTAMP:D",
     FillWorkerStatus},
};

}  // namespace

std::span<const VirtualTableSpec> ReplicationInformation() {
  static const TextTables kTables("performance_schema", kReplicationTables);
  return kTables.specs();
}

}  // namespace sixfold::server
