// ClusterService offers the operations on a running cluster that every API shares, with their
// defaults, validation and error messages. An API only authenticates its caller, translates the
// request into one of these calls, and renders the result. The service does no authorization.
//
// Errors are reported by status code:
//
//   InvalidArgument     The request, or the configuration that it would produce, is not valid.
//   NotFound            The request names an instance, AZ or log that does not exist.
//   FailedPrecondition  The state of the cluster does not allow the operation.
//   Unavailable         A retry may succeed.
//
// An operation that can take time reports through a callback (host/supervisor/callbacks.h). All
// methods run on the event loop's thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/cluster/reconfigure/spec_editor.h"
#include "core/control/cluster/service/cluster_requests.h"
#include "core/control/cluster/view/cluster_description.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/cluster/view/metrics_exporter.h"
#include "core/control/store/spec/cluster_patch.h"

namespace sixfold::control {

class Monitoring;

class ClusterService {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    const Supervisor& supervisor;
    StorageDaemons& storage;
    FailoverCoordinator& failover;
    SpecEditor& editor;
    const Monitoring& monitoring;
    const ClusterView& view;
    EventHistory& events;
  };

  /// The dependencies must outlive the service.
  explicit ClusterService(const Dependencies& dependencies) : parts_(dependencies) {}

  // Status and monitoring.

  /// Refreshes the status of the storage daemons and describes the cluster.
  void DescribeCluster(std::function<void(const ClusterDescription&)> done);
  /// Refreshes the status of the storage daemons and evaluates the health.
  void CheckHealth(std::function<void(const Health&)> done);
  /// Collects all metrics in the Prometheus text format, within about two seconds.
  void CollectMetrics(const std::function<void(const std::string& text)>& done);
  /// Returns the database load of an instance, or Unavailable if the history cannot be read.
  StatusOr<LoadReport> GetLoad(const LoadRequest& request) const;
  /// Returns operating system metrics of this host.
  OsMetricsReport GetOsMetrics(const OsMetricsRequest& request) const;
  /// Returns the certificate of the CA that signed those of the instances on this host, as PEM.
  StatusOr<std::string> ReadCaCertificate() const;

  // Failover and reboot.

  /// Changes the writer. `done` runs when the new writer accepts writes.
  void Failover(const FailoverRequest& request, const ResultCallback<FailoverResult>& done);
  /// Restarts an instance. `done` runs when its new process is ready.
  void RebootInstance(const RebootRequest& request, const StatusCallback& done);

  // Sessions and accounts. These work without a free MySQL connection.

  /// Lists one page of the sessions with ids greater than `after`. An empty `instance` means the
  /// writer.
  void ListSessions(const std::string& instance, uint64_t after,
                    const ResultCallback<JsonDocument>& done);
  /// Ends a session or its statement. `done` receives NotFound if there is no such session.
  void KillSession(const KillSessionRequest& request, const ResultCallback<JsonDocument>& done);
  /// Sets the password of the master account. `password` must be valid UTF-8.
  void ResetMasterPassword(const std::string& password, const ResultCallback<JsonDocument>& done);

  // Configuration. Membership changes the instances and endpoints.

  /// Applies a patch (store/spec/cluster_patch.h) that does not move endpoints.
  void Modify(const ClusterPatch& patch, const ChangeCallback& done);

  const std::string& id() const { return parts_.config.id; }
  /// Returns the system variables that the configuration sets for all instances.
  const TextMap& GetClusterParameters() const { return parts_.config.parameters; }
  /// Requests the parameters of an instance from that instance.
  void GetInstanceParameters(const std::string& instance, const ResultCallback<JsonDocument>& done);

  // Storage. On success, `done` receives the reply of the AZ's storage daemon.

  /// Returns the position of an AZ in the configuration, or NotFound.
  StatusOr<size_t> FindAz(const std::string& name) const;
  /// Detaches a copy. Fails with FailedPrecondition if the others would not form a write quorum.
  void DetachCopy(const std::string& az, uint64_t copy_id,
                  const ResultCallback<JsonDocument>& done);
  /// Declares copies lost. Fails with FailedPrecondition if the daemon refuses.
  void DeclareCopiesLost(const DeclareLostRequest& request,
                         const ResultCallback<JsonDocument>& done);
  /// Sends any command to a storage daemon, without the safety checks of the operations above.
  void SendStorageCommand(const std::string& az, const JsonDocument& command,
                          const ResultCallback<JsonDocument>& done);

 private:
  std::string InstanceOrWriter(const std::string& id) const;

  const Dependencies parts_;
  OpenCalls calls_;
};

}  // namespace sixfold::control
