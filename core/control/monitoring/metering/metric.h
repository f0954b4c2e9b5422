// Defines the metrics whose history sixfoldd records. They have the names and units of Aurora's
// metrics in CloudWatch. docs/how-to/metrics-history.md describes each one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace sixfold::control {

/// The values are stored, so a new metric goes at the end.
enum class Metric : uint8_t {
  kCpuUtilization,
  kFreeableMemory,
  kDatabaseConnections,
  kServerlessDatabaseCapacity,
  kAcuUtilization,
  kReplicaLag,
  kReplicaLagMinimum,
  kReplicaLagMaximum,
  kEngineUptime,
  kQueries,
  kSelectThroughput,
  kSelectLatency,
  kInsertThroughput,
  kInsertLatency,
  kUpdateThroughput,
  kUpdateLatency,
  kDeleteThroughput,
  kDeleteLatency,
  kDmlThroughput,
  kDmlLatency,
  kDdlThroughput,
  kDdlLatency,
  kCommitThroughput,
  kCommitLatency,
  kActiveTransactions,
  kBlockedTransactions,
  kDeadlocks,
  kRowLockTime,
  kConnectionAttempts,
  kLoginFailures,
  kAbortedClients,
  kNetworkReceiveThroughput,
  kNetworkTransmitThroughput,
  kVolumeBytesUsed,
  kVolumeWriteIops,
  kVolumeReadIops,
  kTotalBackupStorageBilled,
  kForwardingReplicaDmlThroughput,
  kForwardingReplicaDmlLatency,
  kForwardingReplicaSelectThroughput,
  kForwardingReplicaSelectLatency,
  kForwardingReplicaReadWaitThroughput,
  kForwardingReplicaReadWaitLatency,
  kForwardingWriterDmlThroughput,
  kForwardingWriterDmlLatency,
  kForwardingReplicaOpenSessions,
  kForwardingWriterOpenSessions,
  kGlobalReplicationLag,
  kGlobalRpoLag,
  kGlobalProgressLag,
  kGlobalDataTransferBytes,
  kGlobalReplicatedWriteIo,
  kBinlogReplicaLag,
};
inline constexpr size_t kMetricCount = static_cast<size_t>(Metric::kBinlogReplicaLag) + 1;

struct MetricDefinition {
  std::string_view name;
  std::string_view unit;
  /// If true, the value of a minute is the sum of its samples. Otherwise it is their average.
  bool is_amount = false;
};

const MetricDefinition& DefinitionOf(Metric metric);
std::optional<Metric> FindMetric(std::string_view name);

/// Holds one measurement.
struct MetricSample {
  Metric metric;
  double value = 0;
  double weight = 1;  // The weight in the average, such as the statements behind a latency.
};

}  // namespace sixfold::control
