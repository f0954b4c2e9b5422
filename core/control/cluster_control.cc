#include "core/control/cluster_control.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/disk/replace_file.h"
#include "core/base/log.h"
#include "core/control/access/admin_audit_log.h"
#include "core/control/access/private_directories.h"
#include "core/control/access/process_ownership.h"
#include "core/control/api/http_servers.h"
#include "core/control/api/native_api.h"
#include "core/control/backtrack/backtracks.h"
#include "core/control/backup/backup_service.h"
#include "core/control/capacity/capacity_control.h"
#include "core/control/credentials/credentials.h"
#include "core/control/disks/disk_service.h"
#include "core/control/encryption/encryption_service.h"
#include "core/control/events/event_history.h"
#include "core/control/failover/failover_coordinator.h"
#include "core/control/global/global_clusters.h"
#include "core/control/global/global_service.h"
#include "core/control/groups/parameter_groups.h"
#include "core/control/health/health_events.h"
#include "core/control/health/instance_events.h"
#include "core/control/host_membership.h"
#include "core/control/hosts/peer_hosts.h"
#include "core/control/hosts/storage_daemons.h"
#include "core/control/hosts/topology_publisher.h"
#include "core/control/hosts/volume_creation.h"
#include "core/control/lifecycle/cluster_lifecycle.h"
#include "core/control/metering/metering.h"
#include "core/control/monitor/monitoring.h"
#include "core/control/nodes/node_service.h"
#include "core/control/operations/backup_jobs.h"
#include "core/control/operations/operation_events.h"
#include "core/control/pause/pause_conditions.h"
#include "core/control/pause/pause_controller.h"
#include "core/control/publishing/publisher_process.h"
#include "core/control/rds_api_process.h"
#include "core/control/reconfigure/reconfigurer.h"
#include "core/control/reconfigure/scaled_readers.h"
#include "core/control/resources/resource_store.h"
#include "core/control/scaling/reader_scaling.h"
#include "core/control/service/cluster_service.h"
#include "core/control/service/membership.h"
#include "core/control/service/peer_request_handler.h"
#include "core/control/service/pending_password.h"
#include "core/control/state/data_directory.h"
#include "core/control/state/preflight.h"
#include "core/control/supervisor/endpoint_sockets.h"
#include "core/control/table_restore/table_restores.h"
#include "core/control/upgrade/cluster_upgrade.h"
#include "core/control/view/cluster_view.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kResumingPollUs = 3'000;  // A client is waiting for each step.
constexpr uint64_t kIdlePollUs = 100'000;
constexpr uint64_t kPausedPollUs = 1'000'000;

bool AcceptsClients(const ControlOptions& options) {
  return !options.runtime || options.runtime->accept_clients;
}

std::string AuditFile(const ClusterConfig& config, const ControlOptions& options) {
  return options.audit_file.empty() ? config.LogFile(kAdminAuditProgram, "") : options.audit_file;
}

std::string AccessKeysFileOf(const ClusterConfig& config, const ControlOptions& options) {
  if (options.runtime) return options.access_keys_file;
  return topology::AccessKeysFile(options.file_clusters.empty() ? config
                                                                : options.file_clusters.front());
}

bool RunsRdsApi(const ClusterConfig& config, const ControlOptions& options) {
  return !options.file_clusters.empty() && options.file_clusters.front().id == config.id;
}

}  // namespace

ClusterControl::ClusterControl(EventLoop& loop, const Clock& clock, const ClusterConfig& config)
    : loop_(loop), clock_(clock), config_(config) {}

ClusterControl::~ClusterControl() {
  if (operations_ != nullptr) operations_->Suspend();
}

StatusOr<std::unique_ptr<ClusterControl>> ClusterControl::Start(EventLoop& loop, const Clock& clock,
                                                                const ClusterConfig& config,
                                                                const ControlOptions& options) {
  std::unique_ptr<ClusterControl> control(new ClusterControl(loop, clock, config));
  RETURN_IF_ERROR(control->Open(options));
  return control;
}

Status ClusterControl::Open(const ControlOptions& options) {
  keys_ = options.runtime ? options.keys : std::make_shared<ClusterKeys>(loop_);
  if (!options.runtime) RETURN_IF_ERROR(keys_->UnlockOwner(config_));
  RETURN_IF_ERROR(keys_->CheckUnlocked(config_));
  RETURN_IF_ERROR(SecureDataDirectory(config_));
  ASSIGN_OR_RETURN(data_dir_, DataDirectory::Open(config_, clock_.MonotonicMillis()));
  ASSIGN_OR_RETURN(const uint32_t feature_level, OpenFeatureLevel(config_));
  ASSIGN_OR_RETURN(auto recorded, ClaimProcesses(config_, data_dir_->state()));
  RETURN_IF_ERROR(EndOrphanedProcesses(data_dir_->state(), &recorded));
  const bool resumed = ResumeAppliedConfig(recorded);
  if (!resumed) RETURN_IF_ERROR(ApplyFirstConfig(options));
  if (config_.is_multi_host()) {
    ASSIGN_OR_RETURN(const AppliedRevision applied, AppliedRevision::Load(data_dir_->state()));
    RETURN_IF_ERROR(PublishTrustedHosts(config_, applied.record));
  }
  RETURN_IF_ERROR(CheckStorageDirectories(recorded));
  if (!AnyProcessAlive(recorded)) RETURN_IF_ERROR(Gateway::Check(config_.region));
  OpenSharedStores(options);
  RETURN_IF_ERROR(OpenSockets(recorded, options));
  rds_api_ = std::make_unique<RdsApiProcess>();
  if (RunsRdsApi(config_, options)) RETURN_IF_ERROR(rds_api_->Open(config_));
  RETURN_IF_ERROR(JoinCluster(options));
  backup_jobs_ = std::make_unique<BackupJobs>(loop_, config_, options.program_dir);
  ASSIGN_OR_RETURN(operations_, Operations::Open(loop_, clock_, data_dir_->state()));

  // The event loop does not run again in this function, so no request arrives before api_ is set.
  ASSIGN_OR_RETURN(
      http_,
      HttpServers::Open(loop_, clock_, config_, data_dir_->state(), AuditFile(config_, options),
                        [this](const ApiRequest& request, const ApiReply& reply) {
                          if (request.method != "GET") poll_.Hurry();
                          api_->Handle(request, reply);
                        }));
  storage_ = std::make_unique<StorageDaemons>(loop_, clock_, config_, *peers_);
  CreateSupervisor(options, recorded);
  ASSIGN_OR_RETURN(monitoring_, Monitoring::Open(loop_, clock_, config_, *supervisor_));
  if (!options.runtime) {
    ASSIGN_OR_RETURN(metering_, Metering::Open(loop_, clock_, config_));
  }
  supervisor_->StopUnconfiguredProcesses(recorded);
  RETURN_IF_ERROR(RecordDataFormat(config_, feature_level));

  // Nothing can fail from here on.
  const std::optional<PauseRecord> pause = RecoverPause(options, recorded);
  pause ? supervisor_->StartSuspended() : supervisor_->Start(recorded, AcceptsClients(options));
  CreatePublisher(options);
  StartRecordingEvents(/*adopted=*/AnyProcessAlive(recorded));
  CreateControllers(options);
  CreateBackupControl();
  CreateUpgrade(options, feature_level, AnyProcessAlive(recorded));
  CreateNodeService(options.runtime.has_value());
  CreatePauseControl(options, pause);
  CreateServices(options);
  CreateCredentials(options);
  if (!options.runtime) CreateLifecycle(options);
  if (!options.runtime && config_.is_multi_host()) CreateHostMembership();
  if (RunsRdsApi(config_, options))
    reconfigurer_->AddFileObserver(std::bind_front(&RdsApiProcess::Apply, rds_api_.get()));
  rds_api_->Start(supervisor_->processes());
  CreateMembership(options.runtime ? *options.siblings : *runtime_clusters_);
  if (!volume_->in_progress()) failover_->election().AllowPromotion();
  // GlobalClusters decides whether a member may have a writer.
  if (supervisor_->replicator().settings()) election().SetWriterPolicy(WriterPolicy::kHold);
  supervisor_->StartInstancesWhenStorageAnswers();
  if (!pause) failover_->election().Begin();
  poll_.Start();
  if (resumed) first_reload_ = loop_.After(0, [this] { ReloadConfig(); });
  return OkStatus();
}

bool ClusterControl::ResumeAppliedConfig(const RecordedProcesses& recorded) {
  if (!AnyProcessAlive(recorded)) return false;
  const auto applied = LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore);
  auto cluster = applied.ok() ? applied->Cluster(config_.id) : applied.status();
  std::error_code error;
  if (!cluster.ok() || !std::filesystem::equivalent(cluster->data_dir, config_.data_dir, error) ||
      !cluster->SelectHost(config_.this_host).ok())
    return false;
  // Only sixfoldd listens on these two addresses, so their new values take effect now.
  cluster->metrics = config_.metrics;
  cluster->console = config_.console;
  config_ = *std::move(cluster);
  return true;
}

Status ClusterControl::ApplyFirstConfig(const ControlOptions& options) {
  std::string text = options.config_text;
  if (config_.is_multi_host())
    RETURN_IF_ERROR(
        StartFromAppliedRevision(options.config_path, data_dir_->state(), &text, &config_));
  RETURN_IF_ERROR(CheckReservedNames(config_));
  return ReplaceFile(config_.AppliedConfigFile(), text);
}

Status ClusterControl::CheckStorageDirectories(const RecordedProcesses& recorded) const {
  RETURN_IF_ERROR(SecureCopyDirectories(config_));
  if (Status mounts = CheckMounts(config_); !mounts.ok()) {
    // A running cluster continues without one of its disks, but a stopped one does not start.
    if (!AnyProcessAlive(recorded)) return mounts;
    log::Error("{}", MessageOf(mounts));
  }
  return AnyProcessAlive(recorded) ? OkStatus() : CheckCopiesAreFree(config_);
}

void ClusterControl::OpenSharedStores(const ControlOptions& options) {
  events_ = options.events;
  resources_ = options.resources;
  if (options.runtime) return;
  events_ = std::make_shared<EventHistory>(loop_, clock_, config_.data_dir + "/events");
  resources_ = std::make_shared<ResourceStore>(loop_, config_, data_dir_->state());
}

Status ClusterControl::OpenSockets(const RecordedProcesses& recorded,
                                   const ControlOptions& options) {
  const auto proxy = recorded.find("proxy");
  sockets_ = std::make_unique<EndpointSockets>(loop_, config_, data_dir_->state());
  return sockets_->Open(proxy != recorded.end() &&
                            topology::ProcessAlive(proxy->second.pid, proxy->second.start_time),
                        options.inherited_sockets);
}

/// Connects to the other hosts and the cluster store, and decides whether to create the volume.
Status ClusterControl::JoinCluster(const ControlOptions& options) {
  const auto handle = [this](const std::string& to, const std::string& request,
                             const Call::Done& answer) {
    // Requests can arrive early, because VolumeCreation::Decide() runs the event loop.
    if (peer_requests_ == nullptr) return answer(Unavailable("sixfoldd is starting"));
    peer_requests_->Handle(to, request, answer);
  };
  ASSIGN_OR_RETURN(peers_, PeerHosts::Open(loop_, clock_, config_, handle));
  topology_ = std::make_unique<TopologyPublisher>(loop_, clock_, config_, *peers_);
  volume_ = std::make_unique<VolumeCreation>(config_, data_dir_->state(), *topology_);
  if (options.runtime)
    return volume_->Assign(options.runtime->volume, options.runtime->format_copies);
  return volume_->Decide(loop_, clock_);
}

void ClusterControl::CreateSupervisor(const ControlOptions& options,
                                      const RecordedProcesses& recorded) {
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
      Supervisor::Dependencies{loop_, clock_, config_, data_dir_->state(), *options.groups,
                               *sockets_, storage_->monitor(), calls_},
      options.program_dir, recorded, std::move(hooks));
}

void ClusterControl::CreatePublisher(const ControlOptions& options) {
  const ClusterConfig& owner = options.runtime ? options.siblings->owner() : config_;
  publisher_ = std::make_unique<PublisherProcess>(
      PublisherProcess::Dependencies{clock_, config_, supervisor_->processes(), topology_->store(),
                                     *events_},
      owner.ApiSocket());
}

void ClusterControl::StartRecordingEvents(bool adopted) {
  health_events_ = std::make_unique<HealthEvents>(*events_, config_.id, clock_.MonotonicMillis());
  instance_events_ = std::make_unique<InstanceEvents>(*events_, config_.id,
                                                      supervisor_->instances(), kBootstrapInstance);
  operations_->set_observer(
      [this](const OperationRecord& operation) { RecordOperationEvent(*events_, operation); });
  if (!adopted)
    events_->RecordCluster(config_.id, EventCategory::kNotification, "DB cluster started.");
}

/// Creates the parts that make decisions about the running cluster.
void ClusterControl::CreateControllers(const ControlOptions& options) {
  failover_ =
      std::make_unique<FailoverCoordinator>(loop_, clock_, config_, topology_->store(),
                                            storage_->health(), supervisor_->instances(), *peers_);
  backtracks_ = std::make_unique<Backtracks>(Backtracks::Dependencies{
      loop_, clock_, config_, supervisor_->instances(), failover_->election(), *operations_});
  reconfigurer_ = std::make_unique<Reconfigurer>(
      Reconfigurer::Dependencies{clock_, config_, data_dir_->state(), *sockets_, *supervisor_,
                                 *failover_, topology_->etcd(), *resources_, *events_},
      options.config_path);
  reconfigurer_->AddFileObserver(
      [this](const Config&, ChangeSummary*) { publisher_->NoticeChangedSettings(); });
  disks_ = std::make_unique<DiskService>(
      DiskTask::Dependencies{loop_, config_, *storage_, *reconfigurer_}, *operations_);
  encryption_ = std::make_unique<EncryptionService>(EncryptionService::Dependencies{
      loop_, config_, *keys_, *reconfigurer_, *backup_jobs_, *events_});
  capacity_ = std::make_unique<CapacityControl>(config_, *supervisor_);
  scaling_ = std::make_unique<ReaderScaling>(
      clock_, config_, supervisor_->instances(), failover_->election(), calls_,
      [this] { return storage_->UnreachableAzs(); },
      std::bind_front(&PeerHosts::ResourcesOf, peers_.get()),
      std::bind_front(&ClusterControl::ScaleReaders, this));
}

void ClusterControl::ScaleReaders(const std::vector<InstanceConfig>& readers,
                                  const Call::Done& done) {
  const std::string message = fmt::format("Auto scaling changed its readers from {} to {}.",
                                          ScaledReaders(config_).size(), readers.size());
  reconfigurer_->ProposeScaledReaders(readers, [=, this](const Status& status) {
    if (status.ok())
      events_->RecordCluster(config_.id, EventCategory::kScaling, message, EventScope::kThisHost);
    ReplyOnSuccess(done)(status);
  });
}

void ClusterControl::CreateBackupControl() {
  backup_monitor_ = std::make_unique<BackupMonitor>(
      BackupMonitor::Dependencies{clock_, config_, data_dir_->state(), supervisor_->processes(),
                                  topology_->store(), *peers_, *events_});
  backup_service_ = std::make_unique<BackupService>(BackupService::Dependencies{
      loop_, clock_, config_, *operations_, *backup_jobs_, *backup_monitor_});
  backup_service_->set_check_snapshot(
      [this] { return supervisor_->replicator().CheckNotSeeding(); });
}

void ClusterControl::CreateNodeService(bool is_runtime_cluster) {
  const auto check_can_grow = [this]() -> Status {
    if (config_.settings.backtrack_window_s > 0 ||
        (backtracks_->latest() && backtracks_->latest()->window))
      return FailedPrecondition(
          "the cluster has a backtrack window. Set settings.backtrack_window_s to 0, then run "
          "`sixfoldctl apply` and `sixfoldctl reboot --all`");
    if (upgrade_->Describe().CountOutdated() > 0)
      return FailedPrecondition("some processes run an older release; run `sixfoldctl upgrade`");
    return OkStatus();
  };
  nodes_ = std::make_unique<NodeService>(NodeService::Dependencies{
      loop_, clock_, config_, *storage_, *peers_, *supervisor_, *reconfigurer_, *operations_,
      check_can_grow, is_runtime_cluster && config_.is_multi_host()});
}

void ClusterControl::CreateUpgrade(const ControlOptions& options, uint32_t feature_level,
                                   bool adopted) {
  const ReplacementContext cluster{loop_, clock_, config_, *supervisor_, *storage_, *failover_};
  const auto record_event = [this](const UpgradeEvent& event) {
    const auto category = event.failure ? EventCategory::kFailure : EventCategory::kMaintenance;
    const bool of_cluster = event.instance.empty();
    events_->Record(config_.id, of_cluster ? EventSource::kCluster : EventSource::kInstance,
                    of_cluster ? config_.id : event.instance, category, event.message,
                    EventScope::kThisHost);
  };
  upgrade_ = std::make_unique<ClusterUpgrade>(
      ClusterUpgrade::Dependencies{cluster, *options.host_upgrade, data_dir_->state(), *peers_,
                                   *sockets_, record_event,
                                   [this] { return pause_->KeepRunning(); }},
      feature_level, adopted);
}

std::optional<PauseRecord> ClusterControl::RecoverPause(const ControlOptions& options,
                                                        const RecordedProcesses& recorded) {
  std::optional<PauseRecord> record = LoadPauseRecord(data_dir_->state());
  if (!record || (AcceptsClients(options) && !AnyProcessAlive(recorded) &&
                  CheckConfigAllowsPause(config_).ok()))
    return record;
  if (const Status deleted = DeletePauseRecord(data_dir_->state()); !deleted.ok())
    log::Warning("cannot record that cluster {} resumes: {}", config_.id, MessageOf(deleted));
  return std::nullopt;
}

void ClusterControl::CreatePauseControl(const ControlOptions& options,
                                        const std::optional<PauseRecord>& record) {
  PauseController::Hooks hooks;
  hooks.check_health = [this] { return view_->CheckProcesses(); };
  hooks.hurry = [this] { poll_.Hurry(); };
  hooks.record_event = [this](std::string_view verb) {
    events_->RecordCluster(config_.id, EventCategory::kNotification,
                           fmt::format("DB cluster {}.", verb));
    for (const InstanceConfig& instance : config_.instances)
      events_->RecordInstance(config_.id, instance.id, EventCategory::kServerless,
                              fmt::format("Successfully {} the DB instance.", verb));
  };
  pause_ = std::make_unique<PauseController>(
      PauseController::Dependencies{loop_, clock_, config_, data_dir_->state(), *sockets_,
                                    *supervisor_, *storage_, failover_->election(),
                                    *backup_monitor_, *operations_},
      std::move(hooks), record);
  if (!AcceptsClients(options)) closed_hold_ = pause_->KeepRunning();
  reconfigurer_->set_check_pause(std::bind_front(&PauseController::DefersChange, pause_.get()));
}

/// Creates the parts that answer the requests of users and of other hosts.
void ClusterControl::CreateServices(const ControlOptions& options) {
  view_ = std::make_unique<ClusterView>(ClusterView::Sources{
      config_, *supervisor_, *options.groups, *sockets_, *storage_, *volume_, *peers_,
      topology_->store(), failover_->election(), *backtracks_, reconfigurer_->maintenance(),
      *scaling_, *backup_monitor_, http_->metrics_address(), http_->console_address(),
      rds_api_->url(), [this] { return pause_->Describe(); },
      [this] { return encryption_->Describe(); }, &nodes_->monitor()});
  peer_requests_ = std::make_unique<PeerRequestHandler>(
      loop_, clock_, config_, *supervisor_, *topology_, *failover_, reconfigurer_->maintenance(),
      *backup_monitor_, *upgrade_);
  peer_requests_->AddCommand(
      NodeRoster::kPeerCommand, [this](const nlohmann::json& request, const Call::Done& answer) {
        nodes_->roster().SetDraining(request.at("node"), request.at("draining"));
        answer("{}");
      });
  service_ = std::make_unique<ClusterService>(
      ClusterService::Dependencies{loop_, clock_, config_, *supervisor_, *storage_, *failover_,
                                   *reconfigurer_, *monitoring_, *view_, calls_, *events_});
  api_ = std::make_unique<NativeApi>(clock_, *service_, http_->tokens());
  api_->features().backtracks = backtracks_.get();
  api_->features().backup = backup_service_.get();
  api_->features().events = events_.get();
  api_->features().resources = resources_.get();
  api_->features().disks = disks_.get();
  api_->features().nodes = nodes_.get();
  api_->features().encryption = encryption_.get();
  api_->features().upgrade = upgrade_.get();
  api_->features().pause = pause_.get();
  api_->features().publisher = publisher_.get();
  api_->features().operations = operations_.get();
  api_->features().backup_jobs = backup_jobs_.get();
}

void ClusterControl::CreateCredentials(const ControlOptions& options) {
  credentials_ = std::make_unique<Credentials>(
      Credentials::Dependencies{loop_, clock_, config_, *sockets_, *resources_},
      AccessKeysFileOf(config_, options));
  reconfigurer_->AddFileObserver(std::bind_front(&Credentials::Apply, credentials_.get()));
  api_->features().access_keys = credentials_->access_keys();
  api_->features().secrets = credentials_->secrets();
}

/// Creates the parts that run and change the run-time clusters.
void ClusterControl::CreateLifecycle(const ControlOptions& options) {
  const auto start = [this, options](const Config& file, const ClusterConfig& cluster,
                                     const RuntimeStart& runtime) {
    return Start(loop_, clock_, cluster,
                 {file.path,
                  file.text,
                  options.program_dir,
                  options.groups,
                  {},
                  runtime,
                  AuditFile(config_, options),
                  runtime_clusters_.get(),
                  options.host_upgrade,
                  options.inherited_sockets,
                  events_,
                  resources_,
                  AccessKeysFileOf(config_, options),
                  keys_});
  };
  runtime_clusters_ = std::make_unique<RuntimeClusters>(loop_, clock_, *this, data_dir_->state(),
                                                        options.program_dir, start);
  lifecycle_ =
      std::make_unique<ClusterLifecycle>(*runtime_clusters_, *operations_, options.file_clusters);
  api_->features().lifecycle = lifecycle_.get();
  table_restores_ = std::make_unique<TableRestores>(*lifecycle_, *operations_);
  api_->features().table_restores = table_restores_.get();
  http_->ForwardTo([this](const std::string& id) -> const HttpServers* {
    const auto* const control = dynamic_cast<ClusterControl*>(runtime_clusters_->FindRunning(id));
    return control == nullptr ? nullptr : control->http_.get();
  });
  metering_->Start(*runtime_clusters_);
  api_->features().metering = metering_.get();
  parameter_groups_ = std::make_unique<ParameterGroups>(*runtime_clusters_);
  resources_->set_announce([this](const std::function<void()>& done) {
    peers_->Announce(fmt::format(R"({{"cmd":"{}"}})", ResourceStore::kPeerCommand), done);
  });
  peer_requests_->AddCommand(ResourceStore::kPeerCommand,
                             [this](const nlohmann::json&, const Call::Done& answer) {
                               resources_->Refresh(ReplyOnSuccess(answer, "{}"));
                             });
  api_->features().parameter_groups = parameter_groups_.get();
  CreateGlobalClusters();
}

void ClusterControl::CreateGlobalClusters() {
  global_clusters_ = std::make_unique<GlobalClusters>(*runtime_clusters_);
  global_service_ = std::make_unique<GlobalService>(*global_clusters_, *lifecycle_, *operations_);
  api_->features().global = global_service_.get();
  reconfigurer_->AddFileObserver([this](const Config&, ChangeSummary* summary) {
    if (const Status applied = global_clusters_->ApplyConfig(); !applied.ok())
      summary->warnings.emplace_back(MessageOf(applied));
  });
}

void ClusterControl::CreateHostMembership() {
  hosts_ = std::make_unique<HostMembership>(HostMembership::Dependencies{
      loop_, clock_, config_, data_dir_->state(), *events_, *peers_, supervisor_->instances(),
      *failover_, *reconfigurer_, *peer_requests_,
      [this] { return !runtime_clusters_->catalog().records().empty(); }});
  api_->features().hosts = &hosts_->service();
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
      loop_, clock_, config_, supervisor_->instances(), *failover_, *reconfigurer_, new_address});
  pending_password_ = std::make_unique<PendingPassword>(clock_, config_, supervisor_->instances(),
                                                        failover_->election());
  creation_times_ = CreationTimes::Load(config_);
  reconfigurer_->parameters().set_substitute(
      std::bind_front(&RuntimeClusters::CheckParameters, &clusters));
  api_->features().membership = membership_.get();
  api_->features().pending_password = pending_password_.get();
}

void ClusterControl::Edit(const EditPlan& plan, const ChangeCallback& done) {
  poll_.Hurry();
  reconfigurer_->Edit(plan, {}, done);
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
  if (supervisor_->suspended()) {
    reconfigurer_->Poll(clock_.MonotonicMillis());
  } else {
    PollProcesses();
  }
  // A cluster that was stopped during a pause starts paused, and may have a new password by then.
  if (pending_password_->pending() &&
      (pause_->state() == PauseState::kRunning || pause_->state() == PauseState::kPaused))
    pause_->WhenRunning("a new master password", [](const auto&) {});
  pause_->Poll(clock_.MonotonicMillis());
  publisher_->Poll(supervisor_->suspended() || pause_->state() == PauseState::kResuming);
  if (supervisor_->suspended()) return kPausedPollUs;
  if (pause_->state() == PauseState::kResuming && pause_->Describe().explains_missing_processes)
    return kResumingPollUs;
  // Other hosts report changes that only a poll discovers.
  const bool settled = failover_->election().settled() || config_.instances.empty();
  const bool idle = !config_.is_multi_host() && settled && !pause_->activity().working();
  return idle ? kIdlePollUs : PollTimer::kBusyPeriodUs;
}

void ClusterControl::PollProcesses() {
  storage_->monitor().Poll();
  peers_->Poll(topology_->store().is_leader());
  topology_->Poll();
  if (hosts_ != nullptr) hosts_->Poll(clock_.MonotonicMillis());
  if (volume_->TryComplete(storage_->monitor())) failover_->election().AllowPromotion();
  supervisor_->StartInstancesWhenStorageAnswers();

  const uint64_t now_ms = clock_.MonotonicMillis();
  for (const auto& instance : supervisor_->instances()) instance->Poll(now_ms);
  if (supervisor_->instances_started()) supervisor_->SyncReadServers();
  nodes_->Poll(now_ms);
  data_dir_->reserve().Poll(now_ms);
  supervisor_->ProbeProxy(now_ms);
  // This must run before the election publishes the members.
  reconfigurer_->SyncScaledReaders(now_ms);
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
  failover_->reboots().Poll(now_ms);
  membership_->Poll();
  pending_password_->Poll();
  creation_times_.Update(config_, supervisor_->instances(),
                         failover_->election().settled() && !pending_password_->pending(),
                         clock_.WallMicros());
  backtracks_->Poll(now_ms);
  capacity_->Poll(now_ms, view_->writer());
  monitoring_->Poll(now_ms);
  reconfigurer_->Poll(now_ms);
  backup_monitor_->Poll(supervisor_->instances_started() && !volume_->in_progress(), now_ms);
  backup_service_->Poll(now_ms);
  disks_->Poll(now_ms);
  if (supervisor_->instances_started()) scaling_->Poll(now_ms, topology_->store().is_leader());
  if (topology_->store().is_leader()) reconfigurer_->maintenance().Poll(now_ms);
}

void ClusterControl::ReloadConfig() {
  if (runtime_clusters_ != nullptr) runtime_clusters_->ReloadConfig();
  reconfigurer_->Reload([this](const StatusOr<ChangeSummary>& summary) {
    if (!summary.ok())
      log::Error("cannot apply {}: {}", reconfigurer_->config_path(), MessageOf(summary.status()));
  });
}

void ClusterControl::DeliverParameters(std::function<void()> done) {
  reconfigurer_->parameters().Deliver(std::move(done));
}

void ClusterControl::Stop(std::function<void()> done) {
  events_->RecordCluster(config_.id, EventCategory::kNotification, "DB cluster stopped.");
  supervisor_->BeginStop();
  poll_.Stop();
  pause_->Stop();
  operations_->Suspend();
  failover_->election().Stop();
  topology_->store().Resign();
  if (runtime_clusters_ == nullptr) return StopProcesses(std::move(done));
  const auto one_stopped = [left = std::make_shared<int>(3), done = std::move(done)] {
    if (--*left == 0) done();
  };
  keys_->LockWhenDestroyed();
  metering_->Stop();
  global_clusters_->Stop();
  supervisor_->processes().Stop({ProcessKind::kRdsApi}, one_stopped);
  runtime_clusters_->Stop(one_stopped);
  StopProcesses(one_stopped);
}

/// Stops the publisher last, so that it can send the final entries of the logs.
void ClusterControl::StopProcesses(std::function<void()> done) {
  supervisor_->Stop([this, done = std::move(done)] {
    supervisor_->processes().Stop({ProcessKind::kPublisher}, done);
  });
}

void ClusterControl::KillAll() {
  if (runtime_clusters_ != nullptr) runtime_clusters_->KillAll();
  supervisor_->processes().KillAll();
}

}  // namespace sixfold::control
