// ManagedCluster is a running cluster as this directory sees it. ClusterControl implements it.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/cluster/reconfigure/spec_editor.h"
#include "core/control/cluster/reconfigure/spec_follower.h"
#include "core/control/fleet/lifecycle/local_cluster.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/stored_spec.h"
#include "core/control/store/state/data_directory.h"

namespace sixfold::control {

class Backtracks;
class ControlGroups;
class EndpointSockets;
class HostUpgrade;
class BackupService;
class CertificateKeeper;
class ClientCa;
class ClusterCatalog;
class ClusterKeys;
class ClusterUpgrade;
class ClusterView;
class Election;
class EtcdMonitor;
class FailoverCoordinator;
class Operations;
class PauseController;
class EventHistory;
class ResourceStore;
class StorageDaemons;
class Supervisor;

/// Holds what all deployments of a sixfoldd share.
struct DaemonContext {
  EventLoop& loop;
  const Clock& clock;
  std::string program_dir;  // The directory that contains Sixfold's executables.
  const ControlGroups& groups;
  HostUpgrade& host_upgrade;
  /// The sockets that sixfoldd held before it replaced itself, or null. Each cluster takes its own.
  topology::Listeners* inherited_sockets;
  std::vector<ClusterConfig> file_clusters;  // The first cluster of each deployment.
};

/// Holds what all clusters of a deployment share on this host. It outlives them.
struct DeploymentContext : DaemonContext {
  ClusterKeys& keys;
  EventHistory& events;
  SpecCatalog& specs;
  ResourceStore& resources;
  /// The hosts, the region and the defaults for new clusters. They are part of the first cluster's
  /// spec, and remain in effect if that cluster is stopped or deleted.
  const ClusterConfig& config;
  DataDirectory& data_dir;  // The first cluster keeps its state there too.
  HostLinks* links;         // Null on a single host.
  const std::string& rds_api_url;
  const ClientCa& client_ca;
  CertificateKeeper& certificates;          // Those of the console and of the first cluster.
  const ClusterCatalog* catalog = nullptr;  // Null while the first cluster is being opened.
  const EtcdMonitor* etcd = nullptr;        // Null on a single host.
};

class ManagedCluster {
 public:
  virtual ~ManagedCluster() = default;

  /// Returns the configuration that was last applied.
  virtual const ClusterConfig& config() const = 0;
  virtual Backtracks& backtracks() = 0;
  virtual const ClusterView& view() const = 0;
  virtual const Operations& operations() const = 0;
  virtual Supervisor& supervisor() = 0;
  virtual StorageDaemons& storage() = 0;
  virtual Election& election() = 0;
  virtual FailoverCoordinator& failover() = 0;
  virtual BackupService& backup_service() = 0;
  virtual SpecEditor& editor() = 0;
  virtual const SpecFollower& follower() const = 0;
  virtual EndpointSockets& sockets() = 0;
  virtual const ClusterUpgrade& upgrade() const = 0;
  /// Has one of the cluster's instances validate parameters.
  virtual void CheckParameters(const std::vector<ParameterChange>& changes,
                               const InstanceParameters::Checked& done) = 0;
  /// Sets the master password. `done` receives false if it has to wait for a writer.
  virtual void SetMasterPassword(const std::string& password, const ResultCallback<bool>& done) = 0;
  virtual PauseController& pause() = 0;
  virtual const DeploymentContext& deployment() const = 0;
  /// Sends the current values of its parameter groups to this host's instances, then runs `done`.
  virtual void DeliverParameters(std::function<void()> done) = 0;
  /// Stops the cluster on this host. `done` runs when all its processes have exited.
  virtual void Stop(std::function<void()> done) = 0;
};

/// Starts a cluster.
using StartCluster = std::function<StatusOr<std::unique_ptr<ManagedCluster>>(
    const DefinedCluster& cluster, const RuntimeStart& start)>;

}  // namespace sixfold::control
