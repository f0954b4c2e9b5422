#include "core/control/monitoring/metering/metric.h"

#include <iterator>

namespace sixfold::control {
namespace {

constexpr std::string_view kPerSecond = "Count/Second";
constexpr std::string_view kMilliseconds = "Milliseconds";

constexpr MetricDefinition kMetricDefinitions[] = {
    {"CPUUtilization", "Percent"},
    {"FreeableMemory", "Bytes"},
    {"DatabaseConnections", "Count"},
    {"ServerlessDatabaseCapacity", "Count"},
    {"ACUUtilization", "Percent"},
    {"AuroraReplicaLag", kMilliseconds},
    {"AuroraReplicaLagMinimum", kMilliseconds},
    {"AuroraReplicaLagMaximum", kMilliseconds},
    {"EngineUptime", "Seconds"},
    {"Queries", kPerSecond},
    {"SelectThroughput", kPerSecond},
    {"SelectLatency", kMilliseconds},
    {"InsertThroughput", kPerSecond},
    {"InsertLatency", kMilliseconds},
    {"UpdateThroughput", kPerSecond},
    {"UpdateLatency", kMilliseconds},
    {"DeleteThroughput", kPerSecond},
    {"DeleteLatency", kMilliseconds},
    {"DMLThroughput", kPerSecond},
    {"DMLLatency", kMilliseconds},
    {"DDLThroughput", kPerSecond},
    {"DDLLatency", kMilliseconds},
    {"CommitThroughput", kPerSecond},
    {"CommitLatency", kMilliseconds},
    {"ActiveTransactions", "Count"},
    {"BlockedTransactions", "Count"},
    {"Deadlocks", kPerSecond},
    {"RowLockTime", kMilliseconds, /*is_amount=*/true},
    {"ConnectionAttempts", "Count", /*is_amount=*/true},
    {"LoginFailures", kPerSecond},
    {"AbortedClients", "Count", /*is_amount=*/true},
    {"NetworkReceiveThroughput", "Bytes/Second"},
    {"NetworkTransmitThroughput", "Bytes/Second"},
    {"VolumeBytesUsed", "Bytes"},
    {"VolumeWriteIOPs", "Count", /*is_amount=*/true},
    {"VolumeReadIOPs", "Count", /*is_amount=*/true},
    {"TotalBackupStorageBilled", "Bytes"},
    {"ForwardingReplicaDMLThroughput", kPerSecond},
    {"ForwardingReplicaDMLLatency", kMilliseconds},
    {"ForwardingReplicaSelectThroughput", kPerSecond},
    {"ForwardingReplicaSelectLatency", kMilliseconds},
    {"ForwardingReplicaReadWaitThroughput", kPerSecond},
    {"ForwardingReplicaReadWaitLatency", kMilliseconds},
    {"ForwardingWriterDMLThroughput", kPerSecond},
    {"ForwardingWriterDMLLatency", kMilliseconds},
    {"ForwardingReplicaOpenSessions", "Count"},
    {"ForwardingWriterOpenSessions", "Count"},
    {"AuroraGlobalDBReplicationLag", kMilliseconds},
    {"AuroraGlobalDBRPOLag", kMilliseconds},
    {"AuroraGlobalDBProgressLag", kMilliseconds},
    {"AuroraGlobalDBDataTransferBytes", "Bytes", /*is_amount=*/true},
    {"AuroraGlobalDBReplicatedWriteIO", "Count", /*is_amount=*/true},
    {"AuroraBinlogReplicaLag", "Seconds"},
};
static_assert(std::size(kMetricDefinitions) == kMetricCount);

}  // namespace

const MetricDefinition& DefinitionOf(Metric metric) {
  return kMetricDefinitions[static_cast<size_t>(metric)];
}

std::optional<Metric> FindMetric(std::string_view name) {
  for (size_t i = 0; i < kMetricCount; ++i)
    if (kMetricDefinitions[i].name == name) return static_cast<Metric>(i);
  return std::nullopt;
}

}  // namespace sixfold::control
