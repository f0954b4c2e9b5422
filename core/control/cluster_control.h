// ClusterControl is one cluster under sixfoldd. It creates the parts of the control plane, connects
// them, and polls them periodically. README.md lists them.
//
//   start: data directory -> listening sockets -> other hosts -> volume ->
//          storage daemons and proxy -> instances -> election of a writer
//
// When sixfoldd exits unexpectedly, its children keep running. The next sixfoldd adopts them,
// starts from the configuration that was last applied, and then follows the spec.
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
#include "core/base/runtime/poll_timer.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/pause/pause_record.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"
#include "core/control/host/supervisor/call.h"
#include "core/control/host/supervisor/creation_times.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {

class Backtracks;
class BackupJobs;
class CapacityControl;
class BackupMonitor;
class BackupService;
class ClusterView;
class ClusterUpgrade;
class ClusterAccessPublisher;
struct ClusterServices;
class DataDirectory;
class DiskService;
class EncryptionService;
class EndpointSockets;
class FailoverCoordinator;
class HealthEvents;
class HttpServers;
class Membership;
class InstanceEvents;
class Monitoring;
class NativeApi;
class NodeService;
class Operations;
class PeerHosts;
class PeerRequestHandler;
class PendingPassword;
class PublisherProcess;
class ReaderScaling;
class Reconfigurer;
class RuntimeClusters;
class StorageDaemons;
class TopologyPublisher;
class VolumeCreation;

class ClusterControl final : public ManagedCluster {
 public:
  /// Does everything that can fail, and starts no process. The cluster must have been unlocked.
  /// Without `start`, this is the first cluster at the start of sixfoldd, which may create its
  /// volume.
  static StatusOr<std::unique_ptr<ClusterControl>> Open(const DeploymentContext& context,
                                                        const DefinedCluster& cluster,
                                                        std::optional<RuntimeStart> start);
  ~ClusterControl() override;

  /// Starts or adopts the processes. Call it before the event loop runs again.
  void Start(RuntimeClusters& clusters, const HttpServers& http, NativeApi& api);
  void Stop(std::function<void()> done) override;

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
  const DeploymentContext& deployment() const override { return context_; }
  SpecEditor& editor() override { return *editor_; }
  const SpecFollower& follower() const override { return *follower_; }
  EndpointSockets& sockets() override { return *sockets_; }

  FailoverCoordinator& failover() override { return *failover_; }
  const ClusterUpgrade& upgrade() const override { return *upgrade_; }
  Reconfigurer& reconfigurer() { return *reconfigurer_; }

 private:
  ClusterControl(const DeploymentContext& context, const ClusterConfig& config,
                 std::optional<RuntimeStart> start);

  /// `text` is the configuration file for the processes.
  Status OpenParts(const std::string& text);
  /// Continues with the configuration that was last applied, if processes that use it are still
  /// running and none has to move. Returns true if it did.
  StatusOr<bool> ResumeAppliedConfig();
  Status OpenSockets();
  Status JoinCluster();
  void CreateSupervisor();
  void CreatePublisher();
  void StartRecordingEvents(bool adopted);
  void CreateControllers(RuntimeClusters& clusters);
  /// Replaces the readers that auto scaling has added, and records that as an event.
  void ScaleReaders(const std::vector<InstanceConfig>& readers, const Call::Done& done);
  void CreateBackupControl();
  void CreateNodeService();
  void CreateUpgrade(bool adopted);
  void CreateServices(const HttpServers& http);
  void PublishAccess();
  void CreateMembership(RuntimeClusters& clusters);
  /// Returns the record of a pause that outlasts the start of this sixfoldd, and deletes any other.
  std::optional<PauseRecord> RecoverPause();
  void CreatePauseControl(const std::optional<PauseRecord>& record);
  bool accepts_clients() const { return !start_ || start_->accept_clients; }
  /// Polls the parts, and returns the time until the next poll in microseconds.
  uint64_t Poll();
  void PollProcesses();
  void PollDuringPause();

  const DeploymentContext& context_;
  const std::optional<RuntimeStart> start_;
  EventLoop& loop_;
  const Clock& clock_;
  ClusterConfig config_;
  RecordedProcesses recorded_;  // This and `feature_level_` are as Open() found them.
  uint32_t feature_level_ = 0;

  // A part holds references only to the parts above it. Its callbacks may reach later ones.
  std::unique_ptr<DataDirectory> own_data_dir_;  // Null for the first cluster.
  DataDirectory* data_dir_ = &context_.data_dir;
  std::unique_ptr<CertificateKeeper> own_certificates_;  // Null for the first cluster.
  CertificateKeeper* certificates_ = &context_.certificates;
  std::unique_ptr<EndpointSockets> sockets_;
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
  std::unique_ptr<SpecFollower> follower_;
  std::unique_ptr<SpecEditor> editor_;
  std::unique_ptr<ClusterAccessPublisher> access_;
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
  std::unique_ptr<Membership> membership_;
  std::unique_ptr<PendingPassword> pending_password_;
  CreationTimes creation_times_;
  std::shared_ptr<const ClusterServices> api_services_;
  static constexpr uint64_t kBusyPollUs = 20'000;
  PollTimer poll_{loop_, clock_, kBusyPollUs, [this] { return Poll(); }};
};

}  // namespace sixfold::control
