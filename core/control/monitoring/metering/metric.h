// Defines the metrics whose history sixfoldd records. They have the names and units of Aurora's
// metrics in CloudWatch. docs/how-to/metrics-history.md describes each one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace sixfold::control {

/// A position in kMetricDefinitions.
enum class Metric : uint8_t {};

struct MetricDefinition {
  std::string_view name;
  std::string_view unit;
  /// If true, the value of a minute is the sum of its samples. Otherwise it is their average.
  bool is_amount = false;
};

inline constexpr std::string_view kPerSecond = "Count/Second";
inline constexpr std::string_view kMilliseconds = "Milliseconds";

/// The positions are stored, so a new metric goes at the end.
inline constexpr MetricDefinition kMetricDefinitions[] = {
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
    {"AuroraVolumeBytesLeftTotal", "Bytes"},
};
inline constexpr size_t kMetricCount = std::size(kMetricDefinitions);

constexpr const MetricDefinition& DefinitionOf(Metric metric) {
  return kMetricDefinitions[static_cast<size_t>(metric)];
}

constexpr std::optional<Metric> FindMetric(std::string_view name) {
  for (size_t i = 0; i < kMetricCount; ++i)
    if (kMetricDefinitions[i].name == name) return static_cast<Metric>(i);
  return std::nullopt;
}

/// Returns the metric with this name. An unknown name does not compile.
consteval Metric MetricNamed(std::string_view name) { return FindMetric(name).value(); }

/// Holds one measurement.
struct MetricSample {
  Metric metric;
  double value = 0;
  double weight = 1;  // The weight in the average, such as the statements behind a latency.
};

}  // namespace sixfold::control
