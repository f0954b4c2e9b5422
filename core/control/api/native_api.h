// NativeApi is Sixfold's own HTTP API (docs/internals/formats/control-api.md), for all
// clusters of a deployment. It routes a request, checks the caller's role, parses the arguments,
// calls the service and renders the result as JSON. Its only operations of its own are those on its
// access tokens.
//
// All methods run on the event loop's thread.
#pragma once

#include <vector>

#include "core/base/clock.h"
#include "core/control/api/api_server.h"
#include "core/control/api/api_tokens.h"
#include "core/control/api/permissions.h"

namespace sixfold::control {

class AccessKeys;
class Adoptions;
class Backtracks;
class BlueGreenService;
class ClientCa;
class ClusterLifecycle;
class BackupService;
class ClusterUpgrade;
class ClusterView;
class DiskService;
class EncryptionService;
class FailoverCoordinator;
class GlobalService;
class GrowthService;
class HostService;
class Membership;
class Metering;
class Monitoring;
class NodeService;
class OpenCalls;
class Operations;
class PendingPassword;
class PauseController;
class PublisherProcess;
class EventHistory;
class ParameterGroups;
class ResourceStore;
class RuntimeClusters;
class Secrets;
class ShortJobs;
class SpecEditor;
class StorageDaemons;
class Supervisor;
class TableRestores;

/// The services that do not depend on a running cluster.
struct DeploymentServices {
  ApiTokens& tokens;
  EventHistory& events;
  ResourceStore& resources;
  Operations& operations;
  RuntimeClusters& clusters;
  ClusterLifecycle& lifecycle;
  Adoptions& adoptions;
  TableRestores& table_restores;
  GlobalService& global;
  BlueGreenService& blue_green;
  ParameterGroups& parameter_groups;
  Metering& metering;
  BackupService& snapshots;
  ClientCa& client_ca;
  GrowthService& growth;
  ShortJobs& queries;
  HostService* hosts;       // Null on a single host.
  AccessKeys* access_keys;  // These two are null except in the first deployment of the file.
  Secrets* secrets;
};

/// The services of a cluster that is open on this host.
struct ClusterServices {
  const ClusterConfig& config;
  const ClusterView& view;
  const Supervisor& supervisor;
  const Monitoring& monitoring;
  OpenCalls& calls;
  StorageDaemons& storage;
  FailoverCoordinator& failover;
  SpecEditor& editor;
  Operations& operations;
  Backtracks& backtracks;
  BackupService& backup;
  DiskService& disks;
  NodeService& nodes;
  EncryptionService& encryption;
  Membership& membership;
  PendingPassword& pending_password;
  ClusterUpgrade& upgrade;
  PauseController& pause;
  PublisherProcess& publisher;
  std::function<void()> before_change;
};

class NativeApi {
 public:
  /// The services must outlive the object.
  NativeApi(const Clock& clock, const DeploymentServices& deployment)
      : clock_(clock), deployment_(deployment) {}

  /// Serves a cluster for as long as `services` exists.
  void AddCluster(const std::string& id, const std::shared_ptr<const ClusterServices>& services);
  /// Refuses further requests, because sixfoldd is stopping.
  void Stop() { stopping_ = true; }

  /// Returns the cluster that the query parameter `target_cluster` names, or the default one.
  std::string TargetOf(const ApiRequest& request) const;
  /// Handles a request whose role is already established. `reply` runs once, possibly later.
  void Handle(const ApiRequest& request, const ApiReply& reply);

  /// Returns all routes, which docs/openapi.yaml must describe.
  static std::vector<ApiRoute> Routes();

 private:
  const Clock& clock_;
  const DeploymentServices deployment_;
  std::map<std::string, std::weak_ptr<const ClusterServices>> clusters_;  // By ID.
  bool stopping_ = false;
};

}  // namespace sixfold::control
