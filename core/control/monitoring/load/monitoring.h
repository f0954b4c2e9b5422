// Monitoring owns the two histories that sixfoldd collects for a cluster: the database load of each
// instance, and the operating system metrics of this host. All methods run on the event loop's
// thread.
#pragma once

#include <cstdint>
#include <memory>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/instance_list.h"
#include "core/control/monitoring/load/load_history.h"
#include "core/control/monitoring/load/os_metrics.h"

namespace sixfold::control {

class Supervisor;

class Monitoring {
 public:
  /// Opens the load history in the data directory. The arguments must outlive the result.
  static StatusOr<std::unique_ptr<Monitoring>> Open(EventLoop& loop, const ClusterConfig& config,
                                                    const Supervisor& supervisor);

  /// Takes the samples that are due.
  void Poll(uint64_t now_ms);

  const LoadHistory& load_history() const { return *history_; }
  const OsMetrics& os_metrics() const { return os_metrics_; }

 private:
  Monitoring(EventLoop& loop, const ClusterConfig& config, const Supervisor& supervisor,
             std::unique_ptr<LoadHistory> load);
  /// Fetches the active session samples of every ready instance, if that is due.
  void CollectLoad(uint64_t now_ms);

  const ClusterConfig& config_;
  const InstanceList& instances_;
  std::unique_ptr<LoadHistory> history_;
  std::map<std::string, int64_t> after_s_;  // The last second collected, by instance.
  uint64_t last_request_ms_ = 0;
  OsMetrics os_metrics_;
};

}  // namespace sixfold::control
