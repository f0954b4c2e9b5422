// ClusterMeter measures one cluster for the usage ledger and the history of metrics.
//
// While the cluster has a running instance, the meter reads the status pages every second and
// requests the instances' counters every five seconds. Otherwise it measures once a minute.
//
// A measurement covers the time since the previous one, even if sixfoldd was not running in
// between. Such a gap counts the storage that was last seen and the instances that ran throughout.
// Their capacity in the gap is unknown, so it counts as the minimum of their range.
//
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/control/monitoring/metering/instance_counters.h"
#include "core/control/monitoring/metering/metric_history.h"
#include "core/control/monitoring/metering/usage_ledger.h"

namespace sixfold::control {

class Instance;
class ManagedCluster;

// The items of the usage ledger. The first two are followed by "/<instance>" and
// "/<class>/<instance>".
inline constexpr char kAcuItem[] = "acu";
inline constexpr char kInstanceItem[] = "instance";
inline constexpr char kStorageItem[] = "storage";
inline constexpr char kBackupItem[] = "backup";
inline constexpr char kWrittenItem[] = "written";
inline constexpr char kReadItem[] = "read";
/// The class under which an instance without one is metered.
inline constexpr char kNoClass[] = "none";

/// A meter must be owned by a shared_ptr, because replies can arrive after it is gone.
class ClusterMeter : public std::enable_shared_from_this<ClusterMeter> {
 public:
  /// Nothing before `created_s` is attributed to the cluster, which may have the ID of a deleted
  /// one. The references must outlive the object.
  ClusterMeter(const Clock& clock, UsageLedger& ledger, MetricHistory& history, std::string id,
               int64_t created_s);

  /// Returns true if a measurement is due. `cluster` is null if it is not running on this host.
  bool IsDue(ManagedCluster* cluster, int64_t now_s) const;
  /// Records the usage up to `now_s` and the current values of the metrics.
  void Measure(ManagedCluster* cluster, int64_t now_s);

  int64_t created_s() const { return created_s_; }

 private:
  /// Holds what the meter knows about the process of an instance.
  struct MeteredProcess {
    uint64_t pid = 0;
    int64_t since_s = 0;  // It has been running at least since this time.
    InstanceCounters counters = {};
  };

  MeteredProcess& ProcessOf(const Instance& instance, bool local, int64_t now_s);
  void AddInstanceUsage(ManagedCluster& cluster, int64_t now_s, std::vector<UsageRate>* rates);
  /// Updates the sizes in the cursor, and returns the bytes of log written since its LSN.
  uint64_t ReadVolume(ManagedCluster& cluster, bool with_backup);
  void SampleVolume(int64_t now_s, double written_bytes, double read_bytes);
  void SampleInstances(ManagedCluster& cluster, int64_t now_s);
  /// Samples the replication of a secondary of a global cluster.
  void SampleReplication(ManagedCluster& cluster, int64_t now_s, double written_bytes);
  void RequestCounters(ManagedCluster& cluster);
  void AddCounters(const MetricSource& source, uint64_t pid, const std::string& reply);
  MetricSource SourceOf(const ManagedCluster& cluster, const Instance& instance) const;

  const Clock& clock_;
  UsageLedger& ledger_;
  MetricHistory& history_;
  const std::string id_;
  const int64_t created_s_;
  UsageCursor cursor_;
  std::map<std::string, MeteredProcess> processes_;  // By instance ID.
  int64_t requested_s_ = 0;                          // When the counters were last requested.
  double read_bytes_ = 0;                            // The reads since the last measurement.
  std::optional<uint64_t> received_bytes_;  // The replicator's count at the last measurement.
};

}  // namespace sixfold::control
