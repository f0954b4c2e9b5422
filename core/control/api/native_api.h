// NativeApi is Sixfold's own HTTP API (docs/internals/formats/control-api.md), a front end of
// ClusterService. It routes a request, checks the caller's role, parses the arguments, calls the
// service and renders the result as JSON. Its only operations of its own are those on its access
// tokens.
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
class BackupJobs;
class ClusterLifecycle;
class BackupService;
class ClusterService;
class ClusterUpgrade;
class DiskService;
class EncryptionService;
class GlobalService;
class HostService;
class Membership;
class Metering;
class NodeService;
class Operations;
class PendingPassword;
class PauseController;
class PublisherProcess;
class EventHistory;
class ParameterGroups;
class ResourceStore;
class RuntimeClusters;
class Secrets;
class TableRestores;

/// Points to the services of the features that have routes of their own (api_exchange.h).
struct ApiFeatures {
  AccessKeys* access_keys = nullptr;  // Null except in the first cluster of the file.
  Secrets* secrets = nullptr;         // Null except in the first cluster of the file.
  Backtracks* backtracks = nullptr;
  BackupService* backup = nullptr;
  EventHistory* events = nullptr;
  ResourceStore* resources = nullptr;
  DiskService* disks = nullptr;
  NodeService* nodes = nullptr;
  EncryptionService* encryption = nullptr;
  Membership* membership = nullptr;
  PendingPassword* pending_password = nullptr;
  ClusterUpgrade* upgrade = nullptr;
  Metering* metering = nullptr;  // Null in a run-time cluster.
  Operations* operations = nullptr;
  BackupJobs* backup_jobs = nullptr;
  PauseController* pause = nullptr;
  PublisherProcess* publisher = nullptr;
  RuntimeClusters* clusters = nullptr;
  Adoptions* adoptions = nullptr;               // Null in a run-time cluster.
  HostService* hosts = nullptr;                 // Null on a single host and in a run-time cluster.
  ClusterLifecycle* lifecycle = nullptr;        // Null in a run-time cluster.
  TableRestores* table_restores = nullptr;      // Null in a run-time cluster.
  GlobalService* global = nullptr;              // Null in a run-time cluster.
  ParameterGroups* parameter_groups = nullptr;  // Null in a run-time cluster.
};

class NativeApi {
 public:
  /// The arguments must outlive the object.
  NativeApi(const Clock& clock, ClusterService& service, ApiTokens& tokens)
      : clock_(clock), service_(service), tokens_(tokens) {}

  /// Returns the features, which the owner sets before the first request.
  ApiFeatures& features() { return features_; }

  /// Handles a request whose role is already established. `reply` runs once, possibly later.
  void Handle(const ApiRequest& request, const ApiReply& reply);

  /// Returns all routes, which docs/openapi.yaml must describe.
  static std::vector<ApiRoute> Routes();

 private:
  const Clock& clock_;
  ClusterService& service_;
  ApiTokens& tokens_;
  ApiFeatures features_;
};

}  // namespace sixfold::control
