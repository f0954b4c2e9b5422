// ClusterFleet has the catalog of the clusters' records and a reconciler for each record, which it
// polls. The reconcilers and the tasks (cluster_task.h) reach the host only through its virtual
// methods, which RuntimeClusters and the simulator implement. All methods run on the loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/task_loop.h"
#include "core/control/fleet/lifecycle/cluster_catalog.h"
#include "core/control/fleet/lifecycle/cluster_definition.h"
#include "core/control/fleet/lifecycle/cluster_reconciler.h"
#include "core/control/fleet/lifecycle/local_cluster.h"
#include "core/control/store/operations/operations.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/store_replica.h"

namespace sixfold::control {

/// Describes how far a cluster has started, as this host sees it.
struct ClusterReadiness {
  bool can_commit = false;
  bool complete = false;  // All its instances and endpoints are ready.
  /// The volume has its master account (see kBootstrapInstance) and the requested engine version.
  bool initialized = false;
};

class ClusterFleet {
 public:
  /// The references must outlive the object. No cluster starts before the loop's next round, so
  /// origins can be added until then.
  ClusterFleet(TaskLoop& loop, const Clock& clock, StoreReplica& store, std::string host);
  virtual ~ClusterFleet() = default;

  void AddOrigin(VolumeOrigin origin) { origins_[origin.name] = std::move(origin); }
  /// Stops all clusters on this host without changing their records, then runs `done`.
  void Stop(std::function<void()> done);
  /// Kills the processes that are still running, to speed up Stop().
  void KillAll();
  /// Returns the progress of this host's volume step for a cluster.
  OperationProgress ProgressOf(const std::string& id) const;

  /// Returns the names of all hosts. A single host has an empty name.
  virtual std::vector<std::string> Hosts() const = 0;
  virtual std::set<std::string> UnreachableHosts() const = 0;
  /// Works like SpecCatalog::Find().
  virtual StatusOr<SpecCatalog::Cluster> FindSpec(const std::string& id) const = 0;
  /// Returns a new cluster with its addresses, which are claimed for the moment, and with the
  /// master password that its request has left on this host.
  virtual StatusOr<DefinedCluster> Place(const ClusterRecord& record,
                                         const ClusterOverrides& overrides) = 0;
  virtual void ForgetPassword(const std::string& volume) = 0;
  /// Returns the readiness of a cluster, or an error if one of its processes cannot work.
  virtual StatusOr<ClusterReadiness> Readiness(const std::string& id) const = 0;
  /// Takes the final snapshot of the operation's cluster, which must be able to commit. `done`
  /// receives its description in JSON.
  virtual std::unique_ptr<VolumeStep> StartFinalSnapshot(OperationContext& operation,
                                                         const std::string& name,
                                                         ResultCallback<JsonObject> done) = 0;
  /// Returns the JSON object `Cluster` of docs/openapi.yaml.
  virtual JsonObject Summarize(const ClusterRecord& record) const = 0;

  virtual TaskLoop& loop() const { return loop_; }
  const Clock& clock() const { return clock_; }
  StoreReplica& store() const { return store_; }
  const std::string& host() const { return host_; }
  const ClusterCatalog& catalog() const { return catalog_; }
  bool has_origin(const std::string& name) const { return origins_.contains(name); }
  const VolumeOrigin& origin(const std::string& name) const { return origins_.at(name); }

 protected:
  virtual std::unique_ptr<LocalCluster> OpenLocal(const ClusterRecord& record) = 0;
  /// Adds the deployment's first cluster. Returns its object, or null if it has been deleted.
  LocalCluster* AddFirstCluster(const ClusterConfig& first);
  /// Returns the object that OpenLocal() has created for a cluster, or null.
  LocalCluster* FindLocal(const std::string& id) const;

 private:
  void SchedulePoll(uint64_t delay_us);
  void Poll();
  /// Returns the reconciler of a record, or null while one with its ID or volume is still stopping.
  ClusterReconciler* ReconcilerOf(const ClusterRecord& record);
  /// Shuts down and removes the reconcilers whose records are gone, or all of them after Stop().
  void RetireReconcilers();

  TaskLoop& loop_;
  const Clock& clock_;
  StoreReplica& store_;
  const std::string host_;
  ClusterCatalog catalog_{store_, [this] { SchedulePoll(0); }};
  std::map<std::string, VolumeOrigin> origins_;                            // By name.
  std::map<std::string, std::unique_ptr<ClusterReconciler>> reconcilers_;  // By cluster ID.
  bool stopping_ = false;
  std::function<void()> stopped_;
  TaskLoop::Timer poll_;
};

}  // namespace sixfold::control
