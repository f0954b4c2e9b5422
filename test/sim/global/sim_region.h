// One member of a simulated global database: a cluster, its replicator, a reader and possibly a
// writer. It restarts these processes as sixfoldd would.
#pragma once

#include <memory>
#include <string>

#include "storage/global/replicator.h"
#include "test/sim/global/global_instance.h"
#include "test/sim/harness.h"

namespace sixfold::sim {

inline constexpr size_t kRegions = 3;

std::string RegionName(size_t number);

class SimRegion {
 public:
  /// `links` connects the regions. The references must outlive the region.
  SimRegion(Harness& harness, SimWires& links, GlobalModel& model, size_t number);
  ~SimRegion();

  /// Restarts the processes that have ended. Call it every few milliseconds.
  void Supervise();
  /// Starts a writer, whatever the role of the volume is.
  void StartWriter();
  void KillWriter() { writer_.reset(); }
  void KillReplicator();
  /// Cuts the power of a host of the cluster.
  void PowerOff(size_t host);
  /// Blocks all messages between the two regions.
  void CutOffFrom(SimRegion& other);
  /// Delays the replies of the storage daemons to the replicator, which can then read only rows.
  void WithholdLog(uint64_t for_ns);
  /// Starts an instance that does nothing but hold a snapshot on each host.
  std::vector<std::unique_ptr<GlobalInstance>> HoldSnapshots();

  const std::string& name() const { return name_; }
  Harness& harness() { return harness_; }
  /// Returns null while no replicator runs.
  storage::global::Replicator* replicator();
  topology::ReplicatorStatus status();
  /// These functions return null while no such instance runs.
  const GlobalInstance* writer() const { return writer_.get(); }
  const GlobalInstance* reader() const { return reader_.get(); }

  bool elects_writer = false;
  GlobalClientOptions client;

 private:
  struct ReplicatorRun;

  void StartReplicator();
  SimHost& gateway() { return harness_.cluster().backup_machine(0); }

  Harness& harness_;
  SimWires& links_;
  GlobalModel& model_;
  const std::string name_;
  std::unique_ptr<ReplicatorRun> replicator_;
  std::unique_ptr<GlobalInstance> reader_;
  std::unique_ptr<GlobalInstance> writer_;
};

}  // namespace sixfold::sim
