// RuntimeClusters is the ClusterFleet of sixfoldd. It runs the clusters of one deployment.
// ClusterLifecycle changes their records. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "core/control/fleet/lifecycle/cluster_fleet.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"

namespace sixfold::control {

class RuntimeClusters final : public ClusterFleet {
 public:
  struct Hooks {
    StartCluster start;
    /// Applies the deployment's settings after a cluster that is not running has been changed.
    std::function<void(ChangeSummary* summary)> follow_settings;
  };

  /// The references must outlive the object. `first` is the first cluster if it is open already.
  RuntimeClusters(const DeploymentContext& context, const PeerHosts& peers,
                  std::unique_ptr<ManagedCluster> first, Hooks hooks);

  const Hooks& hooks() const { return hooks_; }
  /// Returns the UUID of a cluster's volume, or an empty string if it is not known yet.
  std::string VolumeOf(const ClusterRecord& record) const;

  /// Describes the membership of a volume in a global cluster, or returns null if it has none.
  using MembershipLookup = std::function<nlohmann::ordered_json(const std::string& volume)>;
  void set_describe_membership(MembershipLookup lookup) {
    describe_membership_ = std::move(lookup);
  }
  nlohmann::ordered_json DescribeMembership(const std::string& volume) const {
    return describe_membership_(volume);
  }

  /// Returns a cluster if it is running on this host, and otherwise null. The
  /// pointer is valid only until control returns to the event loop.
  ManagedCluster* FindRunning(const std::string& id) const;
  /// Returns the file with a cluster's current configuration: the applied one if it is running.
  std::string ConfigFileOf(const ClusterConfig& cluster) const;
  /// Works like SpecCatalog::Find(), but reads the file with the master password again.
  StatusOr<DefinedCluster> LoadCluster(const std::string& id) const;
  /// Claims exactly the addresses that the clusters have now, and returns the claims. A further
  /// claim lasts until the next call, so its address must be in a spec by then.
  AddressClaims& RefreshAddressClaims();
  /// Returns an address for a new endpoint of a cluster whose endpoints use `port`.
  StatusOr<std::string> NewEndpointAddress(const ClusterConfig& cluster, uint16_t port);
  /// Returns an address from the pool. Fails on several hosts unless the pool is routed.
  StatusOr<std::string> NewPoolAddress(uint16_t port = 0);
  /// Lets each cluster share the listening sockets that its new spec takes over from another one.
  void ShareMovingSockets() const;

  /// Has an instance of any cluster validate parameters, for a cluster that has none running.
  void CheckParameters(const EngineTraits& engine, const std::vector<ParameterChange>& changes,
                       const InstanceParameters::Checked& done) const;

  std::vector<std::string> Hosts() const override;
  std::set<std::string> UnreachableHosts() const override;
  StatusOr<SpecCatalog::Cluster> FindSpec(const std::string& id) const override {
    return specs().Find(id);
  }
  StatusOr<DefinedCluster> Place(const ClusterRecord& record,
                                 const ClusterOverrides& overrides) override;
  void ForgetPassword(const std::string& volume) override;
  StatusOr<ClusterReadiness> Readiness(const std::string& id) const override;
  std::unique_ptr<VolumeStep> StartFinalSnapshot(OperationContext& operation,
                                                 const std::string& name,
                                                 ResultCallback<JsonObject> done) override;
  JsonObject Summarize(const ClusterRecord& record) const override;

  EventLoop& loop() const override { return context_.loop; }
  /// Returns the time at which this sixfoldd created the object.
  int64_t started_us() const { return started_us_; }
  const std::string& program_dir() const { return context_.program_dir; }
  /// Returns DeploymentContext::config.
  const ClusterConfig& owner() const { return context_.config; }
  EventHistory& events() const { return context_.events; }
  ResourceStore& resources() const { return context_.resources; }
  SpecCatalog& specs() const { return context_.specs; }
  const DeploymentContext& context() const { return context_; }

 private:
  std::unique_ptr<LocalCluster> OpenLocal(const ClusterRecord& record) override;

  const DeploymentContext& context_;
  const PeerHosts& peers_;
  const Hooks hooks_;
  const int64_t started_us_ = clock().WallMicros();
  AddressClaims claims_;
  MembershipLookup describe_membership_ = [](const auto&) { return nullptr; };
};

}  // namespace sixfold::control
