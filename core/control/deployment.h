// Deployment is this host's part of a set of hosts that share one store. It opens the store, runs
// the clusters in it, and owns the services that belong to no single cluster.
//
// Each cluster of the configuration file is the first cluster of a deployment. The deployment keeps
// its state in that cluster's data directory, and uses its API socket and its links to the other
// hosts.
//
//   start: keys -> data directory -> store -> import of the file -> first cluster -> other clusters
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>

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
#include "core/control/store/spec/stored_spec.h"
#include "core/control/store/state/data_directory.h"

namespace sixfold::control {

class Adoptions;
class ClusterLifecycle;
class FileImport;
class GlobalClusters;
class GlobalService;
class HostMembership;
class HostStore;
class LegacyImport;
class Metering;
class ParameterGroups;
class TableRestores;

class Deployment {
 public:
  /// Starts the deployment of `first`, a cluster of `file`. If it returns an error, no process was
  /// started.
  static StatusOr<std::unique_ptr<Deployment>> Start(const DaemonContext& daemon,
                                                     const Config& file,
                                                     const ClusterConfig& first);
  ~Deployment();

  ClusterControl& first() { return *first_; }

  /// Records that the first cluster has come up, so that later starts ignore edits of the file.
  void RecordStarted();
  /// Applies the edits in the configuration file, and logs the error if that fails.
  void ReloadConfig();
  /// Stops all clusters on this host. `done` runs when all their processes have exited.
  void Stop(std::function<void()> done);
  /// Kills the processes that are still running, to speed up Stop().
  void KillAll();

 private:
  explicit Deployment(EventLoop& loop);

  Status OpenStore(const DaemonContext& daemon, const Config& file, const ClusterConfig& first);
  /// Imports what the store lacks, and then follows it. On several hosts this completes later.
  Status StartStore();
  Status StartFirstCluster(const DefinedCluster& cluster);
  StatusOr<std::unique_ptr<ManagedCluster>> StartRuntimeCluster(const DefinedCluster& cluster,
                                                                const RuntimeStart& start);
  void CreateServices();
  void ConnectHosts();

  // A part holds references only to the parts above it.
  ClusterKeys keys_;  // It locks the directories after all files are closed.
  std::shared_ptr<DataDirectory> data_dir_;
  std::unique_ptr<EventHistory> events_;
  std::unique_ptr<HostStore> store_;
  std::unique_ptr<SpecCatalog> specs_;
  std::unique_ptr<ResourceStore> resources_;
  std::optional<DeploymentContext> context_;
  std::unique_ptr<FileImport> file_import_;
  std::unique_ptr<LegacyImport> legacy_import_;  // Null if this host has used the store before.
  RdsApiProcess rds_api_;                        // Only the file's first deployment runs it.
  std::unique_ptr<ClusterControl> first_;
  std::unique_ptr<RuntimeClusters> clusters_;
  std::unique_ptr<ClusterLifecycle> lifecycle_;
  std::unique_ptr<Adoptions> adoptions_;
  std::unique_ptr<TableRestores> table_restores_;
  std::unique_ptr<GlobalClusters> global_clusters_;
  std::unique_ptr<GlobalService> global_service_;
  std::unique_ptr<HostMembership> hosts_;  // Null on a single host.
  std::unique_ptr<Metering> metering_;
  std::unique_ptr<ParameterGroups> parameter_groups_;
};

}  // namespace sixfold::control
