// Deployment is this host's part of a set of hosts that share one store. It opens the store, runs
// the clusters in it, and owns the services that belong to no single cluster.
// Each entry of the configuration file describes a deployment and its first cluster. The two share
// a data directory and a spec, but the deployment needs none of the cluster's parts, so that
// cluster can be stopped, renamed and deleted like any other.
//
//   start: keys -> data directory -> store -> import of the file -> links -> etcd ->
//          first cluster -> listeners -> services -> other clusters
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "core/base/disk/disk_guard.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/encryption/cluster_keys.h"
#include "core/control/cluster_control.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/rds_api_process.h"
#include "core/control/store/resources/resource_store.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/state/data_directory.h"

namespace sixfold::control {

class CertificateKeeper;
class ClientCa;
class Credentials;
class EtcdMember;
class FileImport;
class HostMembership;
class HostStore;
class LegacyImport;
class Metering;

class Deployment {
 public:
  /// Starts the deployment of `first`, a cluster of `file`. If it returns an error, no process was
  /// started.
  static StatusOr<std::unique_ptr<Deployment>> Start(const DaemonContext& daemon,
                                                     const Config& file,
                                                     const ClusterConfig& first);
  ~Deployment();

  /// Returns the first cluster, or null if it is not running.
  ManagedCluster* first() const;

  /// Records that the first cluster has come up, so that later starts ignore edits of the file.
  void RecordStarted();
  /// Applies the edits in the configuration file, and logs the error if that fails.
  void ReloadConfig();
  /// Stops all clusters on this host. `done` runs when all their processes have exited.
  void Stop(std::function<void()> done);
  /// Kills the processes that are still running, to speed up Stop().
  void KillAll();

 private:
  struct FleetServices;

  explicit Deployment(EventLoop& loop);

  Status OpenStore(const DaemonContext& daemon, const Config& file, const ClusterConfig& first);
  /// Imports what the store lacks, and then follows it. On several hosts this completes later.
  Status StartStore();
  Status ConnectHosts();
  /// Returns null if the cluster is not meant to run. An error prevents the start of sixfoldd.
  StatusOr<std::unique_ptr<ClusterControl>> OpenFirstCluster(const DefinedCluster& cluster);
  Status OpenOwnState();
  void StartEtcd(const ClusterConfig& layout);
  Status OpenListeners();
  /// Ends the part of the start that may wait for the disks without a limit.
  void GuardDisks();
  void StartServices(std::unique_ptr<ClusterControl> first);
  StatusOr<std::unique_ptr<ManagedCluster>> OpenCluster(const DefinedCluster& cluster,
                                                        const RuntimeStart& start);
  void StartCluster(ClusterControl& cluster);

  /// Follows the spec of the first cluster, unless that cluster is running and does so itself.
  void FollowSpec(ChangeSummary* summary);
  void ApplySettings(const ClusterConfig& first, const Config& file, ChangeSummary* summary);

  // A part holds references only to the parts above it.
  ClusterKeys keys_;  // It locks the directories after all files are closed.
  std::optional<DiskGuard> data_dir_guard_;
  std::optional<DiskGuard> log_dir_guard_;  // Empty if log_dir is in data_dir.
  ClusterConfig config_;
  std::unique_ptr<DataDirectory> data_dir_;
  std::unique_ptr<EventHistory> events_;
  std::unique_ptr<HostStore> store_;
  std::unique_ptr<SpecCatalog> specs_;
  std::unique_ptr<ResourceStore> resources_;
  std::unique_ptr<ClientCa> client_ca_;
  std::unique_ptr<CertificateKeeper> certificates_;
  std::unique_ptr<HostLinks> links_;  // Null on a single host.
  std::unique_ptr<PeerHosts> peers_;
  std::optional<DeploymentContext> context_;
  std::unique_ptr<FileImport> file_import_;
  std::unique_ptr<LegacyImport> legacy_import_;  // Null if this host has used the store before.
  std::unique_ptr<ControlState> own_state_;      // The deployment's processes and operations.
  std::unique_ptr<ProcessTable> processes_;
  std::unique_ptr<EtcdMonitor> etcd_monitor_;  // Null on a single host.
  std::unique_ptr<EtcdMember> etcd_member_;    // Null unless this host runs one.
  std::unique_ptr<HttpServers> http_;
  std::unique_ptr<Operations> operations_;
  RdsApiProcess rds_api_;
  std::unique_ptr<Credentials> credentials_;  // Only the deployment that runs the RDS API has them.
  std::unique_ptr<RuntimeClusters> clusters_;
  std::unique_ptr<Metering> metering_;
  std::unique_ptr<FleetServices> fleet_;
  std::unique_ptr<HostMembership> hosts_;  // Null on a single host.
  std::unique_ptr<NativeApi> api_;
  SpecCatalog::Cluster followed_;
  EventLoop::Watch follow_;
  EventLoop::Watch disk_probe_;
};

}  // namespace sixfold::control
