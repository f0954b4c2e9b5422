// RuntimeClusters runs, on this host, the run-time clusters of one file-defined cluster, the
// "owner". It has the catalog of their records and a reconciler for each record, which it polls.
// ClusterLifecycle changes the records. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "core/control/fleet/lifecycle/cluster_reconciler.h"

namespace sixfold::control {

class RuntimeClusters {
 public:
  /// The reference arguments must outlive the object. No
  /// cluster starts before the event loop's next round, so origins can be added until then.
  RuntimeClusters(const DeploymentContext& context, ManagedCluster& owner, StartCluster start);

  void AddOrigin(VolumeOrigin origin) { origins_[origin.name] = std::move(origin); }
  /// Sets the function that describes the membership of a volume in a global cluster, as JSON.
  void set_describe_membership(std::function<std::string(const std::string& volume)> describe) {
    describe_membership_ = std::move(describe);
  }
  std::string DescribeMembership(const std::string& volume) const {
    return describe_membership_(volume);
  }
  /// Stops all clusters on this host without changing their records, then runs `done`.
  void Stop(std::function<void()> done);
  /// Kills the processes that are still running, to speed up Stop().
  void KillAll();

  /// Returns the owner or a run-time cluster if it is running on this host, and otherwise null. The
  /// pointer is valid only until control returns to the event loop.
  ManagedCluster* FindRunning(const std::string& id) const;
  /// Returns the file with a cluster's current configuration: the applied one if it is running.
  std::string ConfigFileOf(const std::string& id) const;
  /// Works like SpecCatalog::Find(), but reads the file with the master password again.
  StatusOr<DefinedCluster> LoadCluster(const std::string& id) const;
  /// Claims exactly the addresses that the clusters have now, and returns the claims. A further
  /// claim lasts until the next call, so its address must be in a spec by then.
  AddressClaims& RefreshAddressClaims();
  /// Returns an address for a new endpoint of a cluster whose endpoints use `port`.
  StatusOr<std::string> NewEndpointAddress(const ClusterConfig& cluster, uint16_t port);
  /// Returns an address from the pool. Fails on several hosts, which have none.
  StatusOr<std::string> NewPoolAddress(uint16_t port = 0);
  /// Lets each cluster share the listening sockets that its new spec takes over from another one.
  void ShareMovingSockets() const;

  /// Has an instance of any cluster validate parameters, for a cluster that has none running.
  void CheckParameters(const std::vector<ParameterChange>& changes,
                       const InstanceParameters::Checked& done) const;
  /// Returns the progress of this host's volume step for a cluster.
  OperationProgress ProgressOf(const std::string& id) const;
  /// Returns the warning from the removal of a volume on this host, and forgets it.
  std::string TakeRemovalWarning(const std::string& volume);
  /// Returns the names of all hosts. A single host has an empty name.
  std::vector<std::string> Hosts() const;
  std::set<std::string> UnreachableHosts() const;

  EventLoop& loop() const { return dependencies_.loop; }
  const Clock& clock() const { return dependencies_.clock; }
  /// Returns the time at which this sixfoldd created the object.
  int64_t started_us() const { return started_us_; }
  const std::string& program_dir() const { return dependencies_.program_dir; }
  const ClusterConfig& owner() const { return owner_.config(); }
  ClusterCatalog& catalog() const { return *catalog_; }
  EventHistory& events() const { return context_.events; }
  ResourceStore& resources() const { return context_.resources; }
  SpecCatalog& specs() const { return context_.specs; }
  StoreReplica& store() const { return context_.specs.store(); }
  const DeploymentContext& context() const { return context_; }
  const VolumeOrigin& origin(const std::string& name) const { return origins_.at(name); }

 private:
  void SchedulePoll(uint64_t delay_us);
  void Poll();
  /// Shuts down and removes the reconcilers whose records are gone, or all of them after Stop().
  void RetireReconcilers();

  const DeploymentContext& context_;
  ManagedCluster& owner_;
  const std::unique_ptr<ClusterCatalog> catalog_;
  std::map<std::string, VolumeOrigin> origins_;  // By name.
  const ClusterReconciler::Dependencies dependencies_;
  const int64_t started_us_ = dependencies_.clock.WallMicros();
  std::map<std::string, std::unique_ptr<ClusterReconciler>> reconcilers_;  // By cluster ID.
  std::map<std::string, std::string> removal_warnings_;                    // By volume.
  AddressClaims claims_;
  std::function<std::string(const std::string&)> describe_membership_ = [](const auto&) {
    return "null";
  };
  bool stopping_ = false;
  std::function<void()> stopped_;
  EventLoop::Watch poll_;
};

}  // namespace sixfold::control
