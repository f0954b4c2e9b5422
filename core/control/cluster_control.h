// ClusterControl is one cluster under sixfoldd. It creates the parts of the control plane, connects
// them, and polls them periodically. Each directory of parts includes only those listed above it:
//
// clang-format off
//   state/        DataDirectory: the lock, the durable control state, checks before the start
//   events/       EventHistory: the durable events of the clusters
//   supervisor/   Supervisor: this host's processes and the list of instances
//   operations/   Operations, the durable long operations, and the jobs that they run
//   access/       file permissions and the ownership of adopted processes
//   health/       the health model and the health of the storage
//   hosts/        PeerHosts, TopologyPublisher, VolumeCreation, StorageDaemons
//   resources/    ResourceStore: the records that belong to no cluster
//   failover/     FailoverCoordinator: the election of the writer, and reboots
//   reconfigure/  Reconfigurer: configuration changes and the maintenance window
//   revisions/    RevisionPublisher and RevisionFollower: the configuration that all hosts share
//   credentials/  Credentials: access keys, secrets and the settings of IAM authentication
//   disks/        DiskService: adds and removes disks
//   scaling/      ReaderScaling: auto scaling of readers
//   capacity/     CapacityControl: control groups and readers that follow the writer's capacity
//   monitor/      Monitoring: load history and operating system metrics
//   enrollment/   HostService and CertificateIssuer: hosts that join and leave
//   nodes/        NodeService: adds and removes storage nodes
//   publishing/   PublisherProcess: runs sixfold-publisher and reports its progress
//   encryption/   ClusterKeys and EncryptionService: unlock the directories, rotate the master key
//   backtrack/    Backtracks: starts and follows backtracks
//   backup/       BackupMonitor and BackupService: the backup's status, snapshots, verification
//   upgrade/      ClusterUpgrade and HostUpgrade: replace the processes with installed programs
//   pause/        PauseController: pauses an idle serverless cluster and resumes it
//   view/         ClusterView, the read model, and MetricsExporter
//   lifecycle/    RuntimeClusters and ClusterLifecycle: the clusters that commands create
//   table_restore/  TableRestores: brings back a table from a temporary cluster
//   gateway/      Gateway: requests and tunnels between regions
//   global/       GlobalClusters and GlobalService: the global clusters and their local members
//   metering/     Metering: usage and the history of metrics
//   groups/       ParameterGroups: the parameter groups that clusters and instances follow
//   service/      ClusterService for the APIs, PeerRequestHandler for the other hosts
//   api/          NativeApi and its HTTP servers, which also serve the files in console/
// clang-format on
//
//   start: keys -> data directory -> listening sockets -> other hosts -> volume -> HTTP servers ->
//          storage daemons and proxy -> instances -> election of a writer
//
// When sixfoldd exits unexpectedly, its children keep running. The next sixfoldd adopts them,
// starts from the configuration that was last applied, and then applies the configuration file.
//
// A cluster of the configuration file also runs the clusters that were created from it at run time.
// Each of those is another ClusterControl.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/listeners.h"
#include "core/control/lifecycle/managed_cluster.h"
#include "core/control/pause/pause_record.h"
#include "core/control/poll_timer.h"
#include "core/control/supervisor/creation_times.h"
#include "core/control/supervisor/open_calls.h"
#include "core/control/supervisor/supervisor.h"

namespace sixfold::control {

class Backtracks;
class BackupJobs;
class CapacityControl;
class ClusterLifecycle;
class BackupMonitor;
class BackupService;
class ClusterService;
class ClusterView;
class ClusterUpgrade;
class ControlGroups;
class Credentials;
class DataDirectory;
class DiskService;
class EncryptionService;
class EndpointSockets;
class FailoverCoordinator;
class GlobalClusters;
class GlobalService;
class HealthEvents;
class HostMembership;
class HostUpgrade;
class HttpServers;
class Membership;
class Metering;
class InstanceEvents;
class Monitoring;
class NativeApi;
class NodeService;
class Operations;
class ParameterGroups;
class PeerHosts;
class PeerRequestHandler;
class PendingPassword;
class PublisherProcess;
class RdsApiProcess;
class ReaderScaling;
class Reconfigurer;
class RuntimeClusters;
class StorageDaemons;
class TableRestores;
class TopologyPublisher;
class VolumeCreation;

struct ControlOptions {
  std::string config_path;  // The absolute path of the configuration file.
  std::string config_text;  // The file's contents when sixfoldd started.
  std::string program_dir;  // The directory that contains Sixfold's executables.
  /// The control groups are shared by all clusters and must outlive them.
  const ControlGroups* groups = nullptr;
  std::vector<ClusterConfig> file_clusters;  // All clusters of sixfoldd's configuration file.
  std::optional<RuntimeStart> runtime;       // Set for a run-time cluster.
  std::string audit_file;  // The administrative audit log. Default: in the cluster's own log_dir.
  RuntimeClusters* siblings = nullptr;  // For a run-time cluster, those of its owner.
  /// These two are shared by all clusters and must outlive them. The sockets are those that
  /// sixfoldd held before it replaced itself; each cluster takes its own.
  HostUpgrade* host_upgrade = nullptr;
  topology::Listeners* inherited_sockets = nullptr;
  /// A run-time cluster uses these parts of its file-defined cluster.
  std::shared_ptr<EventHistory> events = nullptr;
  std::shared_ptr<ResourceStore> resources = nullptr;
  std::string access_keys_file;                 // Set for a run-time cluster.
  std::shared_ptr<ClusterKeys> keys = nullptr;  // Set for a run-time cluster, which is unlocked.
};

class ClusterControl final : public ManagedCluster {
 public:
  /// Opens the cluster and starts its processes. If it returns an error, no process was started.
  static StatusOr<std::unique_ptr<ClusterControl>> Start(EventLoop& loop, const Clock& clock,
                                                         const ClusterConfig& config,
                                                         const ControlOptions& options);
  ~ClusterControl() override;

  /// These three include the cluster's run-time clusters.
  void ReloadConfig() override;
  void Stop(std::function<void()> done) override;
  void KillAll();

  void Edit(const EditPlan& plan, const ChangeCallback& done) override;
  void CheckParameters(const std::vector<ParameterChange>& changes,
                       const InstanceParameters::Checked& done) override;
  void SetMasterPassword(const std::string& password, const ResultCallback<bool>& done) override;
  void DeliverParameters(std::function<void()> done) override;

  const ClusterConfig& config() const override { return config_; }
  Backtracks& backtracks() override { return *backtracks_; }
  const ClusterView& view() const override { return *view_; }
  const Operations& operations() const override { return *operations_; }
  StorageDaemons& storage() override { return *storage_; }
  Election& election() override;
  BackupService& backup_service() override { return *backup_service_; }
  Supervisor& supervisor() override { return *supervisor_; }
  PauseController& pause() override { return *pause_; }
  ClusterKeys& keys() override { return *keys_; }
  EventHistory& events() override { return *events_; }
  ResourceStore& resources() override { return *resources_; }

 private:
  ClusterControl(EventLoop& loop, const Clock& clock, const ClusterConfig& config);

  Status Open(const ControlOptions& options);
  /// Continues with the configuration that was last applied, if processes that use it are still
  /// running. Returns true if it did.
  bool ResumeAppliedConfig(const RecordedProcesses& recorded);
  /// Chooses the configuration for a fresh start, and writes its applied copy.
  Status ApplyFirstConfig(const ControlOptions& options);
  Status CheckStorageDirectories(const RecordedProcesses& recorded) const;
  Status OpenSockets(const RecordedProcesses& recorded, const ControlOptions& options);
  void OpenSharedStores(const ControlOptions& options);
  Status JoinCluster(const ControlOptions& options);
  void CreateSupervisor(const ControlOptions& options, const RecordedProcesses& recorded);
  void CreatePublisher(const ControlOptions& options);
  void StartRecordingEvents(bool adopted);
  void CreateControllers(const ControlOptions& options);
  /// Replaces the readers that auto scaling has added, and records that as an event.
  void ScaleReaders(const std::vector<InstanceConfig>& readers, const Call::Done& done);
  void CreateBackupControl();
  void CreateNodeService(bool is_runtime_cluster);
  void CreateUpgrade(const ControlOptions& options, uint32_t feature_level, bool adopted);
  void CreateServices(const ControlOptions& options);
  void CreateCredentials(const ControlOptions& options);
  void CreateLifecycle(const ControlOptions& options);
  void CreateGlobalClusters();
  void CreateHostMembership();
  void CreateMembership(RuntimeClusters& clusters);
  /// Returns the record of a pause that outlasts the start of this sixfoldd, and deletes any other.
  std::optional<PauseRecord> RecoverPause(const ControlOptions& options,
                                          const RecordedProcesses& recorded);
  void CreatePauseControl(const ControlOptions& options, const std::optional<PauseRecord>& record);
  /// Polls the parts, and returns the time until the next poll in microseconds.
  uint64_t Poll();
  void PollProcesses();
  void StopProcesses(std::function<void()> done);

  EventLoop& loop_;
  const Clock& clock_;
  ClusterConfig config_;

  // A part holds references only to the parts above it. Its callbacks may reach later ones.
  std::shared_ptr<ClusterKeys> keys_;  // It locks the directories after all files are closed.
  std::unique_ptr<DataDirectory> data_dir_;
  std::shared_ptr<EventHistory> events_;
  std::shared_ptr<ResourceStore> resources_;
  std::unique_ptr<EndpointSockets> sockets_;
  std::unique_ptr<RdsApiProcess> rds_api_;  // Runs a process only in the file's first cluster.
  std::unique_ptr<PeerHosts> peers_;
  std::unique_ptr<TopologyPublisher> topology_;
  std::unique_ptr<VolumeCreation> volume_;
  OpenCalls calls_;
  std::unique_ptr<BackupJobs> backup_jobs_;
  std::unique_ptr<Operations> operations_;  // Its tasks are destroyed before any other part.
  std::unique_ptr<StorageDaemons> storage_;
  std::unique_ptr<Supervisor> supervisor_;
  std::unique_ptr<Monitoring> monitoring_;
  std::unique_ptr<PublisherProcess> publisher_;
  std::unique_ptr<HealthEvents> health_events_;
  std::unique_ptr<InstanceEvents> instance_events_;
  std::unique_ptr<FailoverCoordinator> failover_;
  std::unique_ptr<Backtracks> backtracks_;
  std::unique_ptr<Reconfigurer> reconfigurer_;
  std::unique_ptr<Credentials> credentials_;
  std::unique_ptr<DiskService> disks_;
  std::unique_ptr<NodeService> nodes_;
  std::unique_ptr<EncryptionService> encryption_;
  std::unique_ptr<ReaderScaling> scaling_;
  std::unique_ptr<CapacityControl> capacity_;
  std::unique_ptr<BackupMonitor> backup_monitor_;
  std::unique_ptr<BackupService> backup_service_;
  std::unique_ptr<ClusterUpgrade> upgrade_;
  std::unique_ptr<PauseController> pause_;
  std::shared_ptr<const void> closed_hold_;  // Keeps a cluster without a proxy from pausing.
  std::unique_ptr<ClusterView> view_;
  std::unique_ptr<PeerRequestHandler> peer_requests_;
  std::unique_ptr<ClusterService> service_;
  std::unique_ptr<RuntimeClusters> runtime_clusters_;  // Null in a run-time cluster.
  std::unique_ptr<ClusterLifecycle> lifecycle_;        // Null in a run-time cluster.
  std::unique_ptr<TableRestores> table_restores_;      // Null in a run-time cluster.
  std::unique_ptr<GlobalClusters> global_clusters_;    // Null in a run-time cluster.
  std::unique_ptr<GlobalService> global_service_;      // Null in a run-time cluster.
  std::unique_ptr<HostMembership> hosts_;  // Null on a single host and in a run-time cluster.
  std::unique_ptr<Membership> membership_;
  std::unique_ptr<PendingPassword> pending_password_;
  CreationTimes creation_times_;
  std::unique_ptr<Metering> metering_;                 // Null in a run-time cluster.
  std::unique_ptr<ParameterGroups> parameter_groups_;  // Null in a run-time cluster.
  std::unique_ptr<HttpServers> http_;
  std::unique_ptr<NativeApi> api_;
  PollTimer poll_{loop_, clock_, [this] { return Poll(); }};
  EventLoop::Watch first_reload_;
};

}  // namespace sixfold::control
