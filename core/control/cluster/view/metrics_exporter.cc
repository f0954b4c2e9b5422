#include "core/control/cluster/view/metrics_exporter.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/disk/shared_memory_directories.h"
#include "core/base/os/process_usage.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/cluster/messages/session_lock_wait.h"
#include "core/control/cluster/failover/election.h"
#include "core/control/cluster/view/feature_metrics.h"
#include "core/control/host/certificates/certificate_keeper.h"
#include "core/control/host/etcd/etcd_monitor.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {
namespace {

using nlohmann::json;
using Sources = ClusterView::Sources;

/// The replies of the instances to `counters`, and that of the proxy to `status`. A process that
/// has not answered has no object here, and its metrics are left out.
struct MetricReplies {
  std::map<std::string, nlohmann::json> instances;
  nlohmann::json proxy;
};

/// A metric that exports a counter of a process, under its CloudWatch name if it has one.
struct CounterMetric {
  const char* counter;  // The key in the reply of the process.
  const char* name;
  const char* help;
};
constexpr CounterMetric kInstanceMetrics[] = {
    {"queries", "sixfold_Queries_total",
     "Number of statements executed, excluding those in stored programs."},
    {"slow_queries", "sixfold_SlowQueries_total",
     "Number of statements that took longer than long_query_time."},
    {"connections", "sixfold_ConnectionAttempts_total",
     "Number of connection attempts, successful or not."},
    {"aborted_connects", "sixfold_LoginFailures_total", "Number of failed connection attempts."},
    {"aborted_clients", "sixfold_AbortedClients_total",
     "Number of client connections that were not closed properly."},
    {"errors", "sixfold_Errors_total", "Number of statements that failed."},
    {"deadlocks", "sixfold_Deadlocks_total",
     "Number of transactions rolled back to resolve a deadlock."},
    {"lock_waits", "sixfold_RowLockWaits_total",
     "Number of waits for a lock held by another transaction."},
    {"row_lock_ms", "sixfold_RowLockTime_total",
     "Time spent waiting for row locks, in milliseconds."},
    {"active_transactions", "sixfold_ActiveTransactions", "Number of open transactions."},
    {"blocked_transactions", "sixfold_BlockedTransactions",
     "Number of transactions waiting for a row lock."},
    {"blocked_sessions", "sixfold_blocked_sessions",
     "Number of sessions waiting for a row, metadata or user-level lock."},
    {"bytes_received", "sixfold_NetworkReceived_bytes_total", "Bytes received from clients."},
    {"bytes_sent", "sixfold_NetworkSent_bytes_total", "Bytes sent to clients."},
    {"worker_wait_ms", "sixfold_worker_wait_milliseconds_total",
     "Time that statements have waited for a worker, in milliseconds."},
    {"binlog_files", "sixfold_NumBinaryLogFiles", "Number of binary log files."},
    {"binlog_stored_bytes", "sixfold_SumBinaryLogSize", "Size of all binary log files, in bytes."},
    {"binlog_transactions", "sixfold_binlog_transactions_total",
     "Transactions that the instance has written to the binary log."},
    {"binlog_written_bytes", "sixfold_binlog_written_bytes_total",
     "Bytes that the instance has written to the binary log."},
    {"binlog_clients", "sixfold_binlog_clients",
     "Number of clients that are reading the binary log from the instance."},
    {"binlog_sent_bytes", "sixfold_binlog_sent_bytes_total",
     "Bytes of the binary log that the instance has sent to clients."},
    {"applier_lag_s", "sixfold_AuroraBinlogReplicaLag",
     "Seconds by which replication from an external source is behind, or -1 if that is unknown."},
    {"receiver_connected", "sixfold_receiver_connected",
     "1 if the instance is receiving the binary log of an external source."},
    {"receiver_errno", "sixfold_receiver_errno", "Last_IO_Errno of SHOW REPLICA STATUS."},
    {"receiver_bytes", "sixfold_receiver_bytes_total",
     "Bytes of events received from an external source."},
    {"applier_running", "sixfold_applier_running", "1 if the replication applier is running."},
    {"applier_errno", "sixfold_applier_errno", "Last_SQL_Errno of SHOW REPLICA STATUS."},
    {"applier_transactions", "sixfold_applier_transactions_total",
     "Number of transactions of an external source that were applied."},
    {"applier_commits", "sixfold_applier_commits_total",
     "Number of commits of the replication applier."},
    {"applier_rows", "sixfold_applier_rows_total",
     "Number of row changes of an external source that were applied."},
    {"applier_filtered_events", "sixfold_applier_filtered_events_total",
     "Number of events that replication filters excluded."},
    {"applier_system_schema_events", "sixfold_applier_system_schema_events_total",
     "Number of events that were ignored because they change the mysql or sys schema."},
    {"applier_skipped_transactions", "sixfold_applier_skipped_transactions_total",
     "Number of transactions that were skipped on request."},
    {"applier_retries", "sixfold_applier_retries_total",
     "Number of retries after a lock conflict or a refused commit."},
    {"lambda_pending_calls", "sixfold_lambda_pending_calls",
     "Number of durable calls that are committed but not delivered."},
    {"lambda_pending_s", "sixfold_lambda_pending_seconds",
     "Age of the oldest durable call that is not delivered, in seconds."},
    {"forwarding_replica_sessions", "sixfold_ForwardingReplicaOpenSessions",
     "Number of sessions that are connected to the writer for write forwarding."},
    {"forwarding_writer_sessions", "sixfold_ForwardingWriterOpenSessions",
     "Number of sessions that run forwarded statements."},
    {"forwarding_errors", "sixfold_forwarding_errors_total",
     "Number of statements that could not reach the writer, or lost it."},
    {"coordinator_requests", "sixfold_coordinator_requests_total",
     "Number of requests that a writer has sent to the coordinator, except commits."},
    {"coordinator_request_us", "sixfold_coordinator_request_microseconds_total",
     "Time that those requests took, including lock waits, in microseconds."},
    {"coordinator_commits", "sixfold_coordinator_commits_total",
     "Number of commits that a writer has sent to the coordinator."},
    {"coordinator_lost_transactions", "sixfold_coordinator_lost_transactions_total",
     "Number of transactions that lost their locks with the connection to the coordinator."},
    {"peers", "sixfold_peers", "Number of other writers that are connected to the coordinator."},
    {"peer_timeouts", "sixfold_peer_timeouts_total",
     "Number of times that the coordinator disconnected a silent writer."},
    {"commits", "sixfold_Commits_total", "Number of transactions that PostgreSQL has committed."},
    {"used_transaction_ids", "sixfold_MaximumUsedTransactionIDs",
     "Age of PostgreSQL's oldest transaction ID that has not been frozen."},
    {"standby_serving", "sixfold_standby_serving", "1 if PostgreSQL accepts clients on a reader."},
    {"standby_restarts", "sixfold_standby_restarts_total",
     "Number of restarts of PostgreSQL on a reader."},
    {"standby_rebases", "sixfold_standby_rebases_total",
     "Number of times that a reader of PostgreSQL has moved to a newer snapshot."},
    {"standby_overlay_bytes", "sixfold_standby_overlay_bytes",
     "Size of the blocks of which a reader of PostgreSQL has a private copy."},
    {"uptime_s", "sixfold_EngineUptime", "Time since the instance started, in seconds."},
};

/// A metric that exports one counter of each member of a group in an instance's reply.
struct GroupedMetric {
  const char* group;
  const char* label;  // The label that names the member.
  const char* counter;
  const char* name;
  const char* help;
};
constexpr GroupedMetric kGroupedInstanceMetrics[] = {
    {"statements", "kind", "count", "sixfold_statements_total",
     "Statements executed, by kind: select, insert, update, delete, ddl, commit or other."},
    {"statements", "kind", "seconds", "sixfold_statement_seconds_total",
     "Time spent executing statements, by kind."},
    {"forwarding", "operation", "count", "sixfold_forwarding_operations_total",
     "Number of forwarded statements, and of reads that waited for the writer's changes."},
    {"forwarding", "operation", "seconds", "sixfold_forwarding_seconds_total",
     "Time spent on forwarded statements, and on waiting for the writer's changes."},
    {"services", "service", "calls", "sixfold_service_calls_total",
     "Number of calls to an external service."},
    {"services", "service", "failures", "sixfold_service_failures_total",
     "Number of calls to an external service that failed."},
    {"services", "service", "waiting", "sixfold_service_waiting_sessions",
     "Number of sessions that are waiting for an external service."},
};

constexpr CounterMetric kEndpointMetrics[] = {
    {"accepted", "sixfold_endpoint_accepted_total", "Number of connections accepted."},
    {"handed_over", "sixfold_endpoint_handed_over_total",
     "Number of connections whose socket was handed off to an instance."},
    {"relayed", "sixfold_endpoint_relayed_total", "Number of connections relayed by the proxy."},
    {"failed", "sixfold_endpoint_failed_total",
     "Number of connections that timed out waiting for a target."},
    {"denied", "sixfold_endpoint_denied_total",
     "Number of connections from addresses outside the allow-list."},
    {"waiting", "sixfold_endpoint_waiting",
     "Number of connections currently waiting for a target."},
};

void AddHealthMetrics(const Sources& cluster, const Health& health, MetricsText* text) {
  text->Set("sixfold_healthy", "1 if the cluster is healthy, 0 if it is degraded.",
            !health.degraded());
  text->Set("sixfold_writable", "1 if a commit would currently succeed, otherwise 0.",
            health.writable);
  text->Set("sixfold_secondary",
            "1 if the cluster is a secondary of a global cluster, otherwise 0.", health.secondary);
  text->Begin("sixfold_degraded",
              "1 if the cluster is degraded for this kind of reason, otherwise 0.");
  for (size_t i = 0; i < std::size(kReasonKindNames); ++i) {
    const auto count =
        std::ranges::count(health.reasons, static_cast<ReasonKind>(i), &HealthReason::kind);
    text->Add({{"reason", std::string(kReasonKindNames[i])}}, count > 0);
  }
  text->Begin("sixfold_apply_lag_seconds",
              "Age of the oldest durable log batch that the AZ has not applied, in seconds.");
  for (size_t i = 0; i < cluster.config.azs.size(); ++i)
    if (cluster.storage.monitor().answers(i))
      text->Add({{"az", cluster.config.azs[i].name}},
                static_cast<double>(cluster.storage.monitor().last(i)->apply_lag_ms) / 1000);
}

void AddRecentLayerFill(const Sources& cluster, MetricsText* text) {
  text->Begin("sixfold_recent_layer_fill_ratio",
              "Size of the AZ's recent layer relative to its limit. Commits slow down above 1.");
  for (size_t i = 0; i < cluster.config.azs.size(); ++i) {
    if (!cluster.storage.monitor().answers(i)) continue;
    const auto& status = *cluster.storage.monitor().last(i);
    if (status.recent_limit_bytes == 0) continue;
    text->Add(
        {{"az", cluster.config.azs[i].name}},
        static_cast<double>(status.recent_bytes) / static_cast<double>(status.recent_limit_bytes));
  }
}

void AddReplicaLagRange(const Sources& cluster, MetricsText* text) {
  std::vector<uint64_t> lags_us;
  for (const auto& instance : cluster.supervisor.instances())
    if (instance->page() && !instance->writer())
      lags_us.push_back(instance->page()->replica_lag_us);
  if (lags_us.empty()) return;
  const auto [lowest, highest] = std::minmax_element(lags_us.begin(), lags_us.end());
  text->Set("sixfold_AuroraReplicaLagMinimum", "Lowest replica lag of any reader, in milliseconds.",
            static_cast<double>(*lowest) / 1000);
  text->Set("sixfold_AuroraReplicaLagMaximum",
            "Highest replica lag of any reader, in milliseconds.",
            static_cast<double>(*highest) / 1000);
}

void AddCapacityMetrics(const Sources& cluster, MetricsText* text) {
  const auto add_each = [&](const auto& value_of) {
    for (const auto& instance : cluster.supervisor.instances())
      if (const auto range =
              cluster.config.CapacityRangeOf(*cluster.config.FindInstance(instance->id())))
        text->Add({{"instance", instance->id()}},
                  value_of(instance->page() ? instance->page()->capacity_acu : 0, *range));
  };
  text->Begin("sixfold_ServerlessDatabaseCapacity", "Capacity of a serverless instance, in ACUs.");
  add_each([](double acu, const ServerlessConfig&) { return acu; });
  text->Begin("sixfold_ACUUtilization",
              "Capacity of a serverless instance, in percent of max_acu.");
  add_each([](double acu, const ServerlessConfig& range) { return 100 * acu / range.max_acu; });
}

void AddRemoteReadMetrics(const Sources& cluster, MetricsText* text) {
  using topology::RemoteReads;
  std::map<std::string, RemoteReads> remote;
  for (const auto& instance : cluster.supervisor.instances())
    if (instance->page() && instance->page()->remote_reads.remote)
      remote[instance->id()] = instance->page()->remote_reads;
  const auto add_counter = [&](const char* name, const char* help, uint64_t RemoteReads::*value) {
    text->Begin(name, help);
    for (const auto& [id, reads] : remote) text->Add({{"instance", id}}, reads.*value);
  };
  add_counter("sixfold_remote_cache_hits_total",
              "Reads that the cache of a remote instance has answered.", &RemoteReads::cache_hits);
  add_counter("sixfold_remote_cache_misses_total",
              "Reads that a remote instance has sent to a read server.",
              &RemoteReads::cache_misses);
  add_counter("sixfold_remote_cache_bytes", "Memory that the cache of a remote instance uses.",
              &RemoteReads::cache_bytes);
  text->Begin("sixfold_remote_read_server",
              "1 if the remote instance uses the read server of this AZ, otherwise 0.");
  for (const auto& [id, reads] : remote)
    for (size_t i = 0; i < cluster.config.azs.size(); ++i)
      text->Add({{"instance", id}, {"az", cluster.config.azs[i].name}}, reads.read_server == i + 1);
}

void AddInstanceMetrics(const Sources& cluster, const MetricReplies& replies, MetricsText* text) {
  const bool paused = cluster.describe_pause().explains_missing_processes;
  text->Begin("sixfold_instance_ready",
              "1 if the instance is ready to serve clients, otherwise 0.");
  for (const auto& instance : cluster.supervisor.instances())
    text->Add({{"instance", instance->id()}, {"az", instance->config().az}},
              (paused && !instance->unknown()) || (instance->ready() && !instance->engine_down()));
  text->Begin("sixfold_instance_writer", "1 if the instance is the writer, otherwise 0.");
  for (const auto& instance : cluster.supervisor.instances())
    text->Add({{"instance", instance->id()}},
              (paused ? instance->id() == cluster.election.topology().writer : instance->writer()));
  if (cluster.config.engine_mode == EngineMode::kMultimaster) {
    text->Begin("sixfold_instance_attached",
                "1 if the instance is a writer that is connected to the coordinator, otherwise 0.");
    for (const auto& instance : cluster.supervisor.instances())
      text->Add({{"instance", instance->id()}}, instance->ready() && instance->page()->attached);
  }
  text->Begin("sixfold_DatabaseConnections", "Number of open client connections.");
  for (const auto& instance : cluster.supervisor.instances())
    if (instance->page()) text->Add({{"instance", instance->id()}}, instance->page()->sessions);
  text->Begin("sixfold_AuroraReplicaLag",
              "Time by which the reader lags behind the writer, in milliseconds.");
  for (const auto& instance : cluster.supervisor.instances())
    if (instance->page() && !instance->writer())
      text->Add({{"instance", instance->id()}},
                static_cast<double>(instance->page()->replica_lag_us) / 1000);
  AddReplicaLagRange(cluster, text);
  for (const CounterMetric& metric : kInstanceMetrics) {
    text->Begin(metric.name, metric.help);
    for (const auto& [id, answer] : replies.instances)
      if (answer.is_object() && answer.contains(metric.counter))
        text->Add({{"instance", id}}, answer.value(metric.counter, 0.0));
  }
  for (const GroupedMetric& metric : kGroupedInstanceMetrics) {
    text->Begin(metric.name, metric.help);
    for (const auto& [id, answer] : replies.instances) {
      if (!answer.is_object() || !answer.contains(metric.group)) continue;
      for (const auto& [member, counters] : answer[metric.group].items())
        text->Add({{"instance", id}, {metric.label, member}}, counters.value(metric.counter, 0.0));
    }
  }
}

void AddLockWaitMetrics(const MetricReplies& replies, MetricsText* text) {
  using Waits = std::vector<messages::SessionLockWait>;
  text->Begin("sixfold_lock_wait_seconds", "Duration so far of a session's long wait for a lock.");
  for (const auto& [id, answer] : replies.instances) {
    for (const auto& wait : FindJsonMember<Waits>(answer, "long_lock_waits").value_or(Waits())) {
      const std::string blockers = fmt::format("{}", fmt::join(wait.blocked_by, ","));
      text->Add({{"instance", id},
                 {"session", std::to_string(wait.session)},
                 {"blocked_by", blockers.empty() ? "unknown" : blockers},
                 {"lock", wait.lock}},
                wait.time_s);
    }
  }
}

void AddLoadMetrics(const Sources& cluster, const RecentLoad& load, MetricsText* text) {
  constexpr int64_t kPeriodSeconds = 60;
  text->Begin("sixfold_DBLoad", "Average active sessions in the last minute, by wait event.");
  for (const auto& instance : cluster.supervisor.instances()) {
    const RecentLoad::Coverage known = load.CoverageOf(instance->id());
    const int64_t from_s = std::max(known.from_s, known.to_s - kPeriodSeconds);
    if (!instance->ready() || from_s >= known.to_s) continue;
    for (const LoadSeries& wait : load.Query({instance->id(), from_s, known.to_s, /*step_s=*/1}))
      text->Add({{"instance", instance->id()}, {"wait", wait.name}}, wait.average);
  }
}

void AddVolumeMetrics(const Sources& cluster, MetricsText* text) {
  if (const StorageStatus* sized = cluster.storage.monitor().Newest()) {
    text->Set("sixfold_VolumeBytesUsed", "Size of the data in one copy of the volume, in bytes.",
              sized->bytes);
    text->Set("sixfold_volume_groups", "Number of protection groups in the volume.", sized->groups);
  }
  // A cluster pauses only while all its copies are healthy.
  const bool paused = cluster.describe_pause().explains_missing_processes;
  text->Begin("sixfold_copy_healthy", "1 if the copy can acknowledge commits, otherwise 0.");
  for (size_t i = 0; i < cluster.config.azs.size(); ++i) {
    const auto& last = cluster.storage.monitor().last(i);
    const AzConfig& az = cluster.config.azs[i];
    const bool is_reachable =
        cluster.config.IsLocal(az) || cluster.peers.report(az.host) != nullptr;
    for (size_t slot = 0; last && slot < last->copies.size(); ++slot)
      text->Add(
          {{"az", cluster.config.azs[i].name}, {"copy", fmt::format("{}", last->copies[slot].id)}},
          paused ? is_reachable : cluster.storage.health().CanAcknowledge(i, slot));
  }
  std::vector<CopyStatus> copies;
  for (size_t i = 0; i < cluster.config.azs.size(); ++i)
    if (const auto& last = cluster.storage.monitor().last(i))
      copies.insert(copies.end(), last->copies.begin(), last->copies.end());
  const auto add = text->ForEach(copies, [](const CopyStatus& copy) {
    return MetricsText::Labels{{"az", copy.az}, {"copy", std::to_string(copy.id)}};
  });
  add("sixfold_copy_durable_lsn", "LSN up to which the copy's log is durable.",
      &CopyStatus::durable_lsn);
  add("sixfold_copy_shared_bytes", "Size of the files that the copy shares with other clusters.",
      &CopyStatus::shared_bytes);
  add("sixfold_copy_private_bytes", "Size of the part of the copy's base store that is not shared.",
      &CopyStatus::private_bytes);
  add("sixfold_copy_sorted_runs",
      "Highest number of sorted runs in any protection group of the copy.", &CopyStatus::runs);
  add("sixfold_copy_sorted_run_bytes",
      "Size of the checkpointed changes that the copy has not merged yet.", &CopyStatus::run_bytes);
  add("sixfold_copy_corruptions_found_total",
      "Number of corrupt log batches and rows found in the copy.", &CopyStatus::corruptions_found);
  add("sixfold_copy_corruptions_repaired_total",
      "Number of corrupt log batches and rows repaired from other copies.",
      &CopyStatus::corruptions_repaired);
}

void AddDiskMetrics(const Sources& cluster, MetricsText* text) {
  std::vector<StorageStatus> azs;
  for (size_t i = 0; i < cluster.config.azs.size(); ++i)
    if (const auto& last = cluster.storage.monitor().last(i)) azs.push_back(*last);
  const auto each_az = text->ForEach(azs, [](const auto& az) {
    return MetricsText::Labels{{"az", az.az}};
  });
  const auto each_mount = [&](std::string_view name, std::string_view help, const auto& value) {
    text->Begin(name, help);
    for (const StorageStatus& az : azs)
      for (const DiskStatus& disk : az.disks)
        text->Add({{"az", az.az}, {"path", disk.path}}, std::invoke(value, disk));
  };
  each_mount(
      "sixfold_mount_up", "1 if the mount is present, and 0 if it is missing or empty.",
      [](const DiskStatus& disk) { return disk.state != "missing" && disk.state != "empty"; });
  each_mount("sixfold_mount_groups", "Number of protection groups on the mount.",
             &DiskStatus::groups);
  each_mount("sixfold_mount_data_bytes", "Size of the protection groups on the mount.",
             &DiskStatus::bytes);
  each_mount("sixfold_mount_available_bytes", "Free space on the file system of the mount.",
             [](const DiskStatus& disk) {
               return disk.total_bytes == 0 ? std::nullopt
                                            : std::optional<double>(disk.available_bytes);
             });
  each_az("sixfold_moved_groups_total", "Number of protection groups moved between mounts.",
          &StorageStatus::moved_groups);
  each_az("sixfold_moved_bytes_total", "Bytes that moves of protection groups copied or verified.",
          &StorageStatus::moved_bytes);
}

/// Adds the CPU time and memory of this host's processes. Each host exports only its own.
void AddProcessMetrics(const Sources& cluster, MetricsText* text) {
  std::vector<std::pair<std::string, ProcessUsage>> processes;
  for (const auto& [name, pid] : cluster.supervisor.LocalProcesses())
    if (const auto usage = UsageOf(pid)) processes.emplace_back(name, *usage);
  text->Begin("sixfold_process_cpu_seconds_total",
              "User and system CPU time of the process, in seconds.");
  for (const auto& [name, usage] : processes)
    text->Add({{"process", name}}, static_cast<double>(usage.cpu_ms) / 1000);
  text->Begin("sixfold_process_resident_bytes",
              "Resident memory of the process, including shared memory, in bytes.");
  for (const auto& [name, usage] : processes) text->Add({{"process", name}}, usage.resident_bytes);
}

void AddOsMetrics(const Sources& cluster, const OsMetrics& os_metrics, MetricsText* text) {
  const OsSample* const sample = os_metrics.sample();
  if (sample == nullptr) return;
  const auto memory_bytes = [sample](const char* name) {
    const auto found = sample->memory.find(name);
    return found == sample->memory.end() ? 0.0 : 1024 * static_cast<double>(found->second);
  };
  if (const auto percent = os_metrics.used_cpu_percent()) {
    text->Set("sixfold_CPUUtilization", "Utilization of all CPUs of the host, in percent.",
              *percent);
  }
  text->Set("sixfold_FreeableMemory", "Available memory of the host, in bytes.",
            memory_bytes("MemAvailable"));
  text->Set("sixfold_SwapUsage", "Swap space in use, in bytes.",
            memory_bytes("SwapTotal") - memory_bytes("SwapFree"));
  std::optional<uint64_t> lowest;
  for (const FileSystemUsage& file_system : sample->file_systems) {
    if (file_system.path == SharedMemoryDirectories::kMemoryParent) continue;
    if (file_system.path != cluster.config.data_dir) {
      lowest = std::min(lowest.value_or(file_system.free_bytes), file_system.free_bytes);
      continue;
    }
    text->Set("sixfold_FreeLocalStorage", "Free space for logs and temporary files, in bytes.",
              file_system.free_bytes);
  }
  if (!lowest) return;
  text->Set("sixfold_AuroraVolumeBytesLeftTotal",
            "Free space on the fullest disk that holds a copy, in bytes.", *lowest);
}

void AddEndpointMetrics(const json& proxy, MetricsText* text) {
  if (!proxy.is_object() || !proxy.contains("endpoints")) return;
  const auto add = text->ForEach(proxy["endpoints"], [](const json& endpoint) {
    return MetricsText::Labels{{"endpoint", endpoint.value("name", "")}};
  });
  for (const CounterMetric& metric : kEndpointMetrics)
    add(metric.name, metric.help,
        [&](const json& endpoint) { return endpoint.value(metric.counter, 0.0); });
  add("sixfold_endpoint_ready",
      "1 if this host's proxy has a target for the endpoint, otherwise 0.",
      [](const json& endpoint) { return !endpoint.value("targets", json()).empty(); });
}

std::string FormatMetrics(const ClusterView& view, const Monitoring& monitoring,
                          const MetricReplies& replies) {
  const Sources& cluster = view.sources();
  MetricsText text(cluster.config.id);
  AddHealthMetrics(cluster, view.CheckHealth(), &text);
  AddRecentLayerFill(cluster, &text);
  AddMetrics(cluster.describe_pause(), &text);
  AddMetrics(cluster.describe_encryption(), &text);
  AddMetrics(cluster.certificates.findings().certificates, &text);
  AddInstanceMetrics(cluster, replies, &text);
  AddLockWaitMetrics(replies, &text);
  AddLoadMetrics(cluster, monitoring.load_history().recent(), &text);
  AddCapacityMetrics(cluster, &text);
  AddRemoteReadMetrics(cluster, &text);
  if (cluster.backtracks.latest()) AddMetrics(*cluster.backtracks.latest(), &text);
  AddVolumeMetrics(cluster, &text);
  AddMetrics(view.DescribeBackup(), &text);
  AddDiskMetrics(cluster, &text);
  AddMetrics(cluster.etcd != nullptr ? cluster.etcd->Describe() : EtcdStatus(), &text);
  if (cluster.config.HasAdditionalNodes()) AddMetrics(view.DescribeNodes(), &text);
  AddEndpointMetrics(replies.proxy, &text);
  AddProcessMetrics(cluster, &text);
  AddOsMetrics(cluster, monitoring.os_metrics(), &text);
  return text.text();
}

}  // namespace

void CollectMetrics(EventLoop& loop, OpenCalls& calls, StorageMonitor& storage,
                    const ClusterView& view, const Monitoring& monitoring,
                    const std::function<void(const std::string& text)>& done) {
  constexpr uint64_t kTimeoutMs = 2'000;
  const InstanceList& instances = view.sources().supervisor.instances();
  const auto replies = std::make_shared<MetricReplies>();
  const auto settle = Countdown(instances.size() + 2, [&view, &monitoring, replies, done] {
    done(FormatMetrics(view, monitoring, *replies));
  });
  const auto store_in = [settle](json* target) {
    return [settle, target](const StatusOr<std::string>& answer) {
      *target = TryParseJsonText(answer.value_or(""));
      settle();
    };
  };
  storage.Refresh(settle);
  for (const auto& instance : instances)
    calls.Keep(instance->SendRequest(EncodeCommand(messages::CountersCommand{}), kTimeoutMs,
                                     store_in(&replies->instances[instance->id()])));
  calls.Keep(Call::OnSocket(loop, view.sources().config.ProxyControlSocket(),
                            EncodeCommand(messages::StatusCommand{}), kTimeoutMs,
                            store_in(&replies->proxy)));
}

}  // namespace sixfold::control
