// Metering records the usage and the history of metrics of a deployment's clusters, and answers the
// requests for them. Both are stored in <data_dir>/history of the deployment, so they outlive a
// run-time cluster. On several hosts, each host keeps its own records of the whole cluster.
//
// The store is written once a minute, when sixfoldd stops, and before usage is reported. Reported
// usage therefore never changes after a crash. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/monitoring/metering/cluster_meter.h"

namespace sixfold::control {

class RuntimeClusters;

/// Times are Unix times in seconds, and periods exclude their end.
struct UsageRequest {
  std::optional<std::string> cluster;  // Default: all clusters with usage in the period.
  std::optional<int64_t> from_s;       // Default: the start of the month of `to_s`, in UTC.
  std::optional<int64_t> to_s;         // Default: now.
};

struct ClusterUsage {
  std::string id;
  std::string state;  // The name of a ClusterState, or "deleted".
  double acu_seconds = 0;
  std::map<std::string, double> instance_seconds = {};  // By class.
  double storage_byte_seconds = 0;
  double backup_byte_seconds = 0;
  double written_bytes = 0;
  double read_bytes = 0;
};

struct UsageReport {
  int64_t from_s = 0;
  int64_t to_s = 0;  // It is not later than the time of the request.
  std::vector<ClusterUsage> clusters = {};
};

struct HistoryRequest {
  std::optional<std::string> cluster;  // Default: the first cluster.
  std::optional<std::string> instance;
  std::optional<std::string> role;
  bool by_instance = false;
  std::vector<std::string> metrics = {};
  std::optional<int64_t> from_s = {};  // Default: an hour before `to_s`.
  std::optional<int64_t> to_s = {};    // Default: the end of the current minute.
  std::optional<int64_t> step_s = {};  // Default: a minute.
};

struct HistoryReport {
  HistoryQuery query;
  HistorySeries series;
};

class Metering {
 public:
  /// Opens the store. The arguments must outlive the result.
  static StatusOr<std::unique_ptr<Metering>> Open(EventLoop& loop, const Clock& clock,
                                                  const ClusterConfig& owner);

  /// Starts measuring. `clusters` must outlive the object.
  void Start(const RuntimeClusters& clusters);
  /// Takes a last measurement and writes everything to the store.
  void Stop();

  /// Both return InvalidArgument for a malformed request, and NotFound for a cluster that neither
  /// exists nor has records.
  StatusOr<UsageReport> GetUsage(const UsageRequest& request);
  StatusOr<HistoryReport> GetHistory(const HistoryRequest& request) const;
  StatusOr<std::map<MetricSource, SourceSummary>> ListSources() const { return history_.Sources(); }

 private:
  Metering(EventLoop& loop, const Clock& clock, std::unique_ptr<KeyStore> store);

  int64_t NowSeconds() const { return clock_.WallMicros() / 1'000'000; }
  void Tick();
  /// Measures the clusters that are due, or all of them.
  void MeasureClusters(int64_t now_s, bool all);
  void MeasureCluster(const std::string& id, int64_t created_s, int64_t now_s, bool even_if_idle);
  /// Logs the first of a series of failures.
  void ReportWrite(const Status& status);
  std::string StateOf(const std::string& id) const;
  Status CheckKnown(const std::string& id) const;

  EventLoop& loop_;
  const Clock& clock_;
  const std::unique_ptr<KeyStore> store_;
  UsageLedger ledger_{*store_};
  MetricHistory history_{*store_};
  const RuntimeClusters* clusters_ = nullptr;
  std::map<std::string, std::shared_ptr<ClusterMeter>> meters_;  // By cluster ID.
  int64_t ticked_s_ = 0;
  bool failing_ = false;
  EventLoop::Watch tick_;
};

}  // namespace sixfold::control
