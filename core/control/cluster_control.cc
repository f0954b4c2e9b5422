#include "core/control/cluster_control.h"

#include <filesystem>

#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/cluster/messages/peer_commands.h"
#include "core/control/api/http_servers.h"
#include "core/control/api/native_api.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/backup/backup_service.h"
#include "core/control/cluster/capacity/capacity_control.h"
#include "core/control/cluster/encryption/encryption_service.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/cluster/health/health_events.h"
#include "core/control/cluster/pause/pause_conditions.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/cluster/scaling/reader_scaling.h"
#include "core/control/cluster/service/membership.h"
#include "core/control/cluster/service/peer_request_handler.h"
#include "core/control/cluster/service/pending_password.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/credentials/cluster_access.h"
#include "core/control/fleet/gateway/gateway.h"
#include "core/control/fleet/lifecycle/cloned_volume.h"
#include "core/control/fleet/lifecycle/cluster_definition.h"
#include "core/control/fleet/lifecycle/runtime_clusters.h"
#include "core/control/host/access/private_directories.h"
#include "core/control/host/access/process_ownership.h"
#include "core/control/host/certificates/certificate_keeper.h"
#include "core/control/host/disks/disk_service.h"
#include "core/control/host/nodes/node_service.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/peers/topology_publisher.h"
#include "core/control/host/peers/volume_creation.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/upgrade/cluster_upgrade.h"
#include "core/control/monitoring/events/event_history.h"
#include "core/control/monitoring/load/monitoring.h"
#include "core/control/monitoring/publishing/publisher_process.h"
#include "core/control/store/operations/backup_jobs.h"
#include "core/control/store/operations/operation_events.h"
#include "core/control/store/resources/resource_store.h"
#include "core/control/store/spec/host_record.h"
#include "core/control/store/spec/scaled_readers.h"
#include "core/control/store/state/data_directory.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kResumingPollUs = 3'000;  // A client is waiting for each step.
constexpr uint64_t kIdlePollUs = 100'000;    // LocalInstance takes a longer gap for a stall.
constexpr uint64_t kPausedPollUs = 1'000'000;

}  // namespace

ClusterControl::ClusterControl(const DeploymentContext& context, const ClusterConfig& config,
                               std::optional<RuntimeStart> start)
    : context_(context),
      start_(std::move(start)),
      loop_(context.loop),
      clock_(context.clock),
      config_(config) {}

ClusterControl::~ClusterControl() {
  if (operations_ != nullptr) operations_->Suspend();
}

StatusOr<std::unique_ptr<ClusterControl>> ClusterControl::Open(const DeploymentContext& context,
                                                               const DefinedCluster& cluster,
                                                               std::optional<RuntimeStart> start) {
  std::unique_ptr<ClusterControl> control(
      new ClusterControl(context, cluster.config, std::move(start)));
  RETURN_IF_ERROR(control->OpenParts(cluster.text));
  return control;
}

Status ClusterControl::OpenParts(const std::string& text) {
  RETURN_IF_ERROR(context_.keys.CheckUnlocked(config_));
  if (config_.storage_id() != context_.config.storage_id()) {
    RETURN_IF_ERROR(SecureDataDirectory(config_));
    ASSIGN_OR_RETURN(own_data_dir_, DataDirectory::Open(config_, clock_.MonotonicMillis()));
    data_dir_ = own_data_dir_.get();
    own_certificates_ = std::make_unique<CertificateKeeper>(
        CertificateKeeper::Dependencies{loop_, clock_, config_, context_.client_ca});
    certificates_ = own_certificates_.get();
  }
  // Only the first cluster opens before the event loop runs, and so may wait for its mounts.
  const StatusOr<bool> has_copies = start_ ? start_->has_copies : PrepareMounts(config_);
  ASSIGN_OR_RETURN(feature_level_, OpenFeatureLevel(config_, has_copies.value_or(true)));
  ASSIGN_OR_RETURN(recorded_, ClaimProcesses(config_, data_dir_->state()));
  RETURN_IF_ERROR(EndOrphanedProcesses(data_dir_->state(), &recorded_));
  ASSIGN_OR_RETURN(const bool resumed, ResumeAppliedConfig());
  if (!resumed) RETURN_IF_ERROR(UpdateTextFile(config_.AppliedConfigFile(), text));
  RETURN_IF_ERROR(PublishTrustedHosts(config_, context_.specs.store()));
  if (!AnyProcessAlive(recorded_)) RETURN_IF_ERROR(has_copies.status());
  if (!start_ && !AnyProcessAlive(recorded_)) RETURN_IF_ERROR(Gateway::Check(config_.region));
  RETURN_IF_ERROR(OpenSockets());
  RETURN_IF_ERROR(JoinCluster());
  backup_jobs_ = std::make_unique<BackupJobs>(loop_, config_, context_.program_dir);
  ASSIGN_OR_RETURN(operations_, Operations::Open(loop_, clock_, data_dir_->state()));

  storage_ = std::make_unique<StorageDaemons>(loop_, clock_, config_, *peers_);
  CreateSupervisor();
  ASSIGN_OR_RETURN(monitoring_, Monitoring::Open(loop_, config_, *supervisor_));
  supervisor_->StopUnconfiguredProcesses(recorded_);
  return RecordDataFormat(config_, feature_level_);
}

void ClusterControl::Start(RuntimeClusters& clusters, const HttpServers& http, NativeApi& api) {
  const bool adopted = AnyProcessAlive(recorded_);
  const std::optional<PauseRecord> pause = RecoverPause();
  pause ? supervisor_->StartSuspended() : supervisor_->Start(recorded_, accepts_clients());
  CreatePublisher();
  StartRecordingEvents(adopted);
  CreateControllers(clusters);
  CreateBackupControl();
  CreateUpgrade(adopted);
  CreateNodeService();
  CreatePauseControl(pause);
  CreateServices(http);
  PublishAccess();
  CreateMembership(clusters);
  api_services_ = std::make_shared<ClusterServices>(
      ClusterServices{config_,      *view_,       *supervisor_,     *monitoring_,
                      calls_,       *storage_,    *failover_,       *editor_,
                      *operations_, *backtracks_, *backup_service_, *disks_,
                      *nodes_,      *encryption_, *membership_,     *pending_password_,
                      *upgrade_,    *pause_,      *publisher_,      [this] { poll_.Hurry(); }});
  api.AddCluster(config_.id, api_services_);
  if (!volume_->in_progress()) failover_->election().AllowPromotion();
  // GlobalClusters decides whether a member may have a writer.
  if (supervisor_->replicator().settings()) election().SetWriterPolicy(WriterPolicy::kHold);
  supervisor_->StartInstancesWhenStorageAnswers();
  if (!pause) failover_->election().Begin();
  poll_.Start();
}

StatusOr<bool> ClusterControl::ResumeAppliedConfig() {
  if (!AnyProcessAlive(recorded_)) return false;
  const auto applied = LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore);
  auto cluster = applied.ok() ? applied->Cluster(config_.id) : applied.status();
  std::error_code error;
  if (!cluster.ok() || !std::filesystem::equivalent(cluster->data_dir, config_.data_dir, error))
    return false;
  if (ChangesAddresses(*cluster, config_))
    RETURN_IF_ERROR(RecordOutdatedAddresses(data_dir_->state(), recorded_));
  if (MovesProcesses(*cluster, config_) || !cluster->SelectHost(config_.this_host).ok())
    return false;
  // Only sixfoldd listens on these two addresses, so their new values take effect now.
  cluster->metrics = config_.metrics;
  cluster->console = config_.console;
  config_ = *std::move(cluster);
  return true;
}

Status ClusterControl::OpenSockets() {
  const auto proxy = recorded_.find("proxy");
  sockets_ = std::make_unique<EndpointSockets>(loop_, config_, data_dir_->state());
  return sockets_->Open(proxy != recorded_.end() &&
                            topology::ProcessAlive(proxy->second.pid, proxy->second.start_time),
                        context_.inherited_sockets);
}

/// Connects to the other hosts and the cluster store, and decides whether to create the volume.
Status ClusterControl::JoinCluster() {
  peers_ =
      std::make_unique<PeerHosts>(loop_, clock_, config_, context_.links, config_.storage_id());
  topology_ = std::make_unique<TopologyPublisher>(loop_, clock_, config_, *peers_, context_.config);
  volume_ = std::make_unique<VolumeCreation>(config_, data_dir_->state(), *topology_);
  if (!start_) return volume_->Decide(loop_, clock_);
  if (!start_->volume.empty()) return volume_->Assign(start_->volume, start_->format_copies);
  // The first cluster may have been stopped during its creation.
  const std::string volume = RecordedVolume(data_dir_->state());
  return volume_->Assign(volume, /*format=*/!volume.empty());
}

void ClusterControl::CreateSupervisor() {
  Supervisor::Hooks hooks;
  hooks.volume_to_create = [this] {
    return volume_->in_progress() ? std::optional(volume_->volume_id()) : std::nullopt;
  };
  hooks.make_remote_instance = [this](const InstanceConfig& instance) {
    return peers_->MakeRemoteInstance(instance);
  };
  hooks.instance_exited = [this] {
    failover_->election().Tick();
    poll_.Hurry();
  };
  supervisor_ = std::make_unique<Supervisor>(
      Supervisor::Dependencies{loop_, clock_, config_, data_dir_->state(), context_.groups,
                               *sockets_, storage_->monitor(), calls_},
      context_.program_dir, recorded_, std::move(hooks));
}

void ClusterControl::CreatePublisher() {
  publisher_ = std::make_unique<PublisherProcess>(PublisherProcess::Dependencies{
      clock_, config_, supervisor_->processes(), topology_->store(), context_.events});
}

void ClusterControl::StartRecordingEvents(bool adopted) {
  health_events_ =
      std::make_unique<HealthEvents>(context_.events, config_.id, clock_.MonotonicMillis());
  // Other hosts can replace the writer while this one is down. If it then becomes the leader, they
  // leave the delivery of that event to it.
  const std::string last_writer = config_.is_multi_host() ? topology_->store().record().writer : "";
  instance_events_ = std::make_unique<InstanceEvents>(
      context_.events, config_.id, supervisor_->instances(), kBootstrapInstance, last_writer);
  operations_->set_observer([this](const OperationRecord& operation) {
    RecordOperationEvent(context_.events, operation);
  });
  if (!adopted)
    context_.events.RecordCluster(config_.id, EventCategory::kNotification, "DB cluster started.");
}

/// Creates the parts that make decisions about the running cluster.
void ClusterControl::CreateControllers(RuntimeClusters& clusters) {
  failover_ =
      std::make_unique<FailoverCoordinator>(loop_, clock_, config_, topology_->store(),
                                            storage_->health(), supervisor_->instances(), *peers_);
  backtracks_ = std::make_unique<Backtracks>(Backtracks::Dependencies{
      loop_, clock_, config_, supervisor_->instances(), failover_->election(), *operations_});
  reconfigurer_ = std::make_unique<Reconfigurer>(
      Reconfigurer::Dependencies{loop_, clock_, config_, data_dir_->state(), *sockets_,
                                 *supervisor_, *failover_, context_.resources, context_.events});
  const auto before_change = [this, &clusters] {
    poll_.Hurry();
    clusters.ShareMovingSockets();
  };
  follower_ = std::make_unique<SpecFollower>(
      SpecFollower::Dependencies{
          config_, context_.specs, *reconfigurer_, *peers_, context_.events, before_change,
          [this] { context_.host_upgrade.ReplaceDaemon(config_.LogFile("upgrade", "")); }},
      start_ ? start_->volume : "");
  editor_ = std::make_unique<SpecEditor>(SpecEditor::Dependencies{
      clock_, config_, context_.specs, *follower_, *reconfigurer_, *peers_});
  reconfigurer_->AddFileObserver(
      [this](const Config&, ChangeSummary*) { publisher_->NoticeChangedSettings(); });
  disks_ = std::make_unique<DiskService>(
      DiskTask::Dependencies{loop_, config_, *storage_, *reconfigurer_, *editor_,
                             [this] { return IsBeingCloned(context_.catalog, config_.id); }},
      *operations_);
  encryption_ = std::make_unique<EncryptionService>(EncryptionService::Dependencies{
      loop_, config_, context_.keys, *reconfigurer_, *backup_jobs_, context_.events, *peers_});
  capacity_ = std::make_unique<CapacityControl>(config_, *supervisor_);
  scaling_ = std::make_unique<ReaderScaling>(
      ReaderScaling::Dependencies{clock_, config_, supervisor_->instances(), failover_->election(),
                                  calls_, [this] { return storage_->UnreachableAzs(); },
                                  std::bind_front(&PeerHosts::ResourcesOf, peers_.get()),
                                  std::bind_front(&ClusterControl::ScaleReaders, this)});
}

void ClusterControl::ScaleReaders(const std::vector<InstanceConfig>& readers,
                                  const Call::Done& done) {
  const std::string message = fmt::format("Auto scaling changed its readers from {} to {}.",
                                          ScaledReaders(config_).size(), readers.size());
  editor_->Submit({.scaled_readers = readers}, [=, this](const StatusOr<ChangeSummary>& summary) {
    if (summary.ok())
      context_.events.RecordCluster(config_.id, EventCategory::kScaling, message,
                                    EventScope::kThisHost);
    ReplyOnSuccess(done)(summary.status());
  });
}

void ClusterControl::CreateBackupControl() {
  backup_monitor_ = std::make_unique<BackupMonitor>(
      BackupMonitor::Dependencies{clock_, config_, data_dir_->state(), supervisor_->processes(),
                                  topology_->store(), *peers_, context_.events});
  backup_service_ = std::make_unique<BackupService>(BackupService::Dependencies{
      loop_, clock_, config_, *operations_, *backup_jobs_, backup_monitor_.get()});
  backup_service_->set_check_snapshot(
      [this] { return supervisor_->replicator().CheckNotSeeding(); });
}

void ClusterControl::CreateNodeService() {
  const auto check_can_grow = [this]() -> Status {
    if (upgrade_->Describe().CountOutdated() > 0)
      return FailedPrecondition(
          "some processes run an older release; run `sixfoldctl upgrade start`");
    return OkStatus();
  };
  nodes_ = std::make_unique<NodeService>(
      NodeService::Dependencies{loop_, clock_, config_, *storage_, *peers_, *supervisor_,
                                *reconfigurer_, *editor_, *operations_, check_can_grow});
}

void ClusterControl::CreateUpgrade(bool adopted) {
  const ReplacementContext cluster{loop_, clock_, config_, *supervisor_, *storage_, *failover_};
  const auto record_event = [this](const UpgradeEvent& event) {
    const auto category = event.failure ? EventCategory::kFailure : EventCategory::kMaintenance;
    const bool of_cluster = event.instance.empty();
    context_.events.Record(config_.id, of_cluster ? EventSource::kCluster : EventSource::kInstance,
                           of_cluster ? config_.id : event.instance, category, event.message,
                           EventScope::kThisHost);
  };
  upgrade_ = std::make_unique<ClusterUpgrade>(
      ClusterUpgrade::Dependencies{cluster, context_.host_upgrade, data_dir_->state(), *peers_,
                                   *sockets_, record_event,
                                   [this] { return pause_->KeepRunning(); },
                                   [this] { return encryption_->master_key_is_usable(); }},
      feature_level_, adopted);
}

std::optional<PauseRecord> ClusterControl::RecoverPause() {
  std::optional<PauseRecord> record = LoadPauseRecord(data_dir_->state());
  if (!record ||
      (accepts_clients() && !AnyProcessAlive(recorded_) && CheckConfigAllowsPause(config_).ok()))
    return record;
  DeletePauseRecord(data_dir_->state());
  return std::nullopt;
}

void ClusterControl::CreatePauseControl(const std::optional<PauseRecord>& record) {
  PauseController::Hooks hooks;
  hooks.check_health = [this] { return view_->CheckProcesses(); };
  hooks.hurry = [this] { poll_.Hurry(); };
  hooks.record_event = [this](std::string_view verb) {
    context_.events.RecordCluster(config_.id, EventCategory::kNotification,
                                  fmt::format("DB cluster {}.", verb));
    for (const InstanceConfig& instance : config_.instances)
      context_.events.RecordInstance(config_.id, instance.id, EventCategory::kServerless,
                                     fmt::format("Successfully {} the DB instance.", verb));
  };
  pause_ = std::make_unique<PauseController>(
      PauseController::Dependencies{loop_, clock_, config_, data_dir_->state(), *sockets_,
                                    *supervisor_, *storage_, failover_->election(),
                                    *backup_monitor_, *operations_, *peers_, topology_->store()},
      std::move(hooks), record);
  if (!accepts_clients()) closed_hold_ = pause_->KeepRunning();
  reconfigurer_->set_check_pause(std::bind_front(&PauseController::DefersChange, pause_.get()));
}

/// Creates the parts that answer the requests of users and of other hosts.
void ClusterControl::CreateServices(const HttpServers& http) {
  view_ =
      std::make_unique<ClusterView>(ClusterView::Sources{config_,
                                                         *supervisor_,
                                                         context_.groups,
                                                         *sockets_,
                                                         *storage_,
                                                         *volume_,
                                                         *peers_,
                                                         topology_->store(),
                                                         failover_->election(),
                                                         *backtracks_,
                                                         reconfigurer_->maintenance(),
                                                         *scaling_,
                                                         *backup_monitor_,
                                                         *certificates_,
                                                         http.metrics_address(),
                                                         http.console_address(),
                                                         context_.rds_api_url,
                                                         [this] { return pause_->Describe(); },
                                                         [this] { return encryption_->Describe(); },
                                                         &nodes_->monitor(),
                                                         context_.etcd,
                                                         &reconfigurer_->engine_upgrade()});
  peer_requests_ = std::make_unique<PeerRequestHandler>(PeerRequestHandler::Dependencies{
      clock_, config_, *supervisor_, *topology_, *failover_, reconfigurer_->maintenance(),
      *backup_monitor_, *upgrade_, *pause_});
  peer_requests_->AddCommandsTo(*peers_);
  peers_->AddCommand<messages::DrainNodeCommand>([this](const auto& command, const auto& answer) {
    nodes_->roster().SetDraining(command.node, command.draining);
    answer("{}");
  });
  peers_->AddCommand<ValidateSpecCommand>(
      std::bind_front(&SpecEditor::AnswerValidate, editor_.get()));
  peers_->AddCommand<messages::FollowSpecCommand>(
      [this](const auto&, const auto& answer) { editor_->AnswerFollow(answer); });
}

void ClusterControl::PublishAccess() {
  access_ = std::make_unique<ClusterAccessPublisher>(
      loop_, config_, *sockets_, topology::AccessKeysFile(context_.file_clusters.front()));
  certificates_->Refresh();
  access_->Publish().IgnoreError();  // It logs a failure and tries again.
  reconfigurer_->AddFileObserver([this](const Config&, ChangeSummary* summary) {
    certificates_->Refresh();
    if (const Status published = access_->Publish(); !published.ok())
      summary->warnings.emplace_back(MessageOf(published));
  });
}

Election& ClusterControl::election() { return failover_->election(); }

/// Creates the parts that let the instances come and go. `clusters` includes this cluster.
void ClusterControl::CreateMembership(RuntimeClusters& clusters) {
  const auto new_address = [this, &clusters](const ClusterConfig& cluster) {
    const EndpointConfig* const writer = WriterEndpointOf(config_);
    const std::string address = writer != nullptr ? sockets_->Address(*writer) : ":0";
    const int port = std::atoi(&address[address.rfind(':') + 1]);
    return clusters.NewEndpointAddress(cluster, static_cast<uint16_t>(port));
  };
  membership_ = std::make_unique<Membership>(Membership::Dependencies{
      loop_, clock_, config_, supervisor_->instances(), *failover_, *editor_, new_address});
  pending_password_ = std::make_unique<PendingPassword>(clock_, config_, supervisor_->instances(),
                                                        failover_->election());
  creation_times_ = CreationTimes::Load(config_);
  reconfigurer_->parameters().set_substitute(
      std::bind_front(&RuntimeClusters::CheckParameters, &clusters, std::cref(*config_.engine)));
}

void ClusterControl::CheckParameters(const std::vector<ParameterChange>& changes,
                                     const InstanceParameters::Checked& done) {
  if (changes.empty()) return done(ParameterFindings());
  pause_->WhenRunning("a check of parameters", [=, this](const Status& resumed) {
    resumed.ok() ? reconfigurer_->parameters().CheckHere(changes, done) : done(resumed);
  });
}

void ClusterControl::SetMasterPassword(const std::string& password,
                                       const ResultCallback<bool>& done) {
  pause_->WhenRunning("a new master password", [=, this](const Status& resumed) {
    resumed.ok() ? pending_password_->Set(password, done) : done(resumed);
  });
}

uint64_t ClusterControl::Poll() {
  if (supervisor_->stopping()) return kPausedPollUs;
  follower_->Poll(clock_.MonotonicMillis());
  certificates_->Poll();
  supervisor_->suspended() ? PollDuringPause() : PollProcesses();
  // A cluster that was stopped during a pause starts paused, and may have a new password by then.
  if (pending_password_->pending() &&
      (pause_->state() == PauseState::kRunning || pause_->state() == PauseState::kPaused))
    pause_->WhenRunning("a new master password", [](const auto&) {});
  pause_->Poll(clock_.MonotonicMillis());
  publisher_->Poll(supervisor_->suspended() || pause_->state() == PauseState::kResuming);
  if (supervisor_->suspended())  // The reports of the other hosts must not expire.
    return std::min(kPausedPollUs, config_.settings.host_timeout_ms * 1000 / 3);
  if (pause_->state() == PauseState::kResuming && pause_->Describe().explains_missing_processes)
    return kResumingPollUs;
  // Other hosts report changes that only a poll discovers.
  const bool settled = failover_->election().settled() || config_.instances.empty();
  const bool idle = !config_.is_multi_host() && settled && !pause_->activity().working() &&
                    !reconfigurer_->engine_upgrade().in_progress();
  return idle ? kIdlePollUs : kBusyPollUs;
}

void ClusterControl::PollDuringPause() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  peers_->Poll(/*is_leader=*/false);
  for (const auto& instance : supervisor_->instances())
    if (!config_.IsLocal(instance->config())) instance->Poll(now_ms);
  reconfigurer_->parameters().Poll(now_ms);
  if (health_events_->Due(now_ms)) health_events_->Record(view_->CheckHealth(), now_ms);
}

void ClusterControl::PollProcesses() {
  storage_->monitor().Poll();
  peers_->Poll(topology_->store().is_leader());
  topology_->Poll(clock_.MonotonicMillis());
  if (volume_->TryComplete(storage_->monitor())) failover_->election().AllowPromotion();
  supervisor_->StartInstancesWhenStorageAnswers();

  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& instance : supervisor_->instances()) instance->Poll(now_ms);
  if (supervisor_->instances_started()) supervisor_->SyncReadServers();
  nodes_->Poll(now_ms);
  data_dir_->reserve().Poll(now_ms);
  supervisor_->ProbeProxy(now_ms);
  failover_->Poll();
  supervisor_->replicator().Poll(topology_->store().is_leader() &&
                                 supervisor_->instances_started() && !volume_->in_progress());
  if (health_events_->Due(now_ms)) {
    const Health health = view_->CheckHealth();
    health_events_->Record(health, now_ms);
    if (!health.missing.empty()) poll_.Hurry();
  }
  if (pause_->state() == PauseState::kResuming) {
    instance_events_->ForgetProcesses();
    return reconfigurer_->parameters().SyncGroups();  // The rest can wait.
  }
  instance_events_->Poll(view_->writer());
  reconfigurer_->engine_upgrade().Poll();
  failover_->reboots().Poll(now_ms);
  membership_->Poll();
  pending_password_->Poll();
  creation_times_.Update(config_, supervisor_->instances(),
                         failover_->election().settled() && !pending_password_->pending(),
                         clock_.WallMicros());
  backtracks_->Poll(now_ms);
  capacity_->Poll(now_ms, view_->writer());
  monitoring_->Poll(now_ms);
  reconfigurer_->parameters().Poll(now_ms);
  backup_monitor_->Poll(supervisor_->instances_started() && !volume_->in_progress(), now_ms);
  backup_service_->Poll(now_ms);
  disks_->Poll(now_ms);
  if (supervisor_->instances_started()) scaling_->Poll(now_ms, topology_->store().is_leader());
  if (topology_->store().is_leader()) reconfigurer_->maintenance().Poll(now_ms);
}

void ClusterControl::DeliverParameters(std::function<void()> done) {
  reconfigurer_->parameters().Deliver(std::move(done));
}

void ClusterControl::Stop(std::function<void()> done) {
  context_.events.RecordCluster(config_.id, EventCategory::kNotification, "DB cluster stopped.");
  supervisor_->BeginStop();
  poll_.Stop();
  peers_->Stop();
  pause_->Stop();
  operations_->Suspend();
  failover_->election().Stop();
  topology_->store().Resign();
  editor_->Stop();
  // The publisher stops last, so that it can send the final entries of the logs.
  supervisor_->Stop([this, done = std::move(done)] {
    supervisor_->processes().Stop({ProcessKind::kPublisher},
                                  [this, done] { encryption_->Stop(done); });
  });
}

}  // namespace sixfold::control
