// Monitoring owns the two histories that sixfoldd collects for a cluster: the database load of each
// instance, and the operating system metrics of this host. All methods run on the event loop's
// thread.
#pragma once

#include <cstdint>
#include <memory>

#include "core/cluster/config/cluster_config.h"
#include "core/control/monitoring/load/load_collector.h"
#include "core/control/monitoring/load/os_metrics.h"

namespace sixfold::control {

class Supervisor;

class Monitoring {
 public:
  /// Opens the load history in the data directory. The arguments must outlive the result.
  static StatusOr<std::unique_ptr<Monitoring>> Open(EventLoop& loop, const Clock& clock,
                                                    const ClusterConfig& config,
                                                    const Supervisor& supervisor);

  /// Takes the samples that are due.
  void Poll(uint64_t now_ms);

  const LoadHistory& load_history() const { return load_->history(); }
  const OsMetrics& os_metrics() const { return os_metrics_; }

 private:
  Monitoring(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
             const Supervisor& supervisor, std::unique_ptr<LoadCollector> load);

  const ClusterConfig& config_;
  std::unique_ptr<LoadCollector> load_;
  OsMetrics os_metrics_;
};

}  // namespace sixfold::control
