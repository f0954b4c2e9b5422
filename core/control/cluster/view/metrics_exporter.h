// MetricsExporter produces a cluster's metrics in the Prometheus text format
// (docs/reference/metrics.md). It queries all instances, the proxy and the storage daemons
// concurrently, and leaves out the metrics of any process that does not answer in time. All methods
// run on the event loop's thread.
#pragma once

#include <functional>
#include <string>

#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

class ClusterView;
class InstanceList;
class MetricsText;
class OsMetrics;
class StorageDaemons;
class Supervisor;

class MetricsExporter {
 public:
  /// The arguments must outlive the object.
  MetricsExporter(EventLoop& loop, const ClusterConfig& config, const Supervisor& supervisor,
                  StorageDaemons& storage, const OsMetrics& os_metrics, const ClusterView& view);

  /// Collects the metrics and passes their text to `done`, within about two seconds.
  void Collect(const std::function<void(const std::string& text)>& done);

 private:
  struct Replies;

  std::string Format(const Replies& replies) const;
  void AddHealthMetrics(MetricsText* text) const;
  void AddInstanceMetrics(const Replies& replies, MetricsText* text) const;
  void AddReplicaLagRange(MetricsText* text) const;
  void AddCapacityMetrics(MetricsText* text) const;
  void AddRemoteReadMetrics(MetricsText* text) const;
  void AddVolumeMetrics(MetricsText* text) const;
  void AddDiskMetrics(MetricsText* text) const;
  /// Adds the CPU time and memory of this host's processes. Each host exports only its own.
  void AddProcessMetrics(MetricsText* text) const;
  void AddOsMetrics(MetricsText* text) const;

  EventLoop& loop_;
  const ClusterConfig& config_;
  const Supervisor& supervisor_;
  const InstanceList& instances_;
  StorageDaemons& storage_;
  const OsMetrics& os_metrics_;
  const ClusterView& view_;
  OpenCalls calls_;
};

}  // namespace sixfold::control
