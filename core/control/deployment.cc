#include "core/control/deployment.h"

#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/cluster/config/runtime_mounts.h"
#include "core/cluster/config/services/managed_etcd.h"
#include "core/cluster/messages/peer_commands.h"
#include "core/cluster/release/feature_level.h"
#include "core/cluster/topology/data_dir_identity.h"
#include "core/control/api/http_servers.h"
#include "core/control/api/native_api.h"
#include "core/control/cluster/backup/backup_service.h"
#include "core/control/cluster/service/peer_request_handler.h"
#include "core/control/fleet/blue_green/blue_green_service.h"
#include "core/control/fleet/credentials/credentials.h"
#include "core/control/fleet/global/global_clusters.h"
#include "core/control/fleet/global/global_service.h"
#include "core/control/fleet/groups/parameter_groups.h"
#include "core/control/fleet/growth/growth_plan.h"
#include "core/control/fleet/growth/growth_service.h"
#include "core/control/fleet/import/file_import.h"
#include "core/control/fleet/import/legacy_import.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"
#include "core/control/fleet/lifecycle/cluster_modification.h"
#include "core/control/fleet/table_restore/table_restores.h"
#include "core/control/fleet/takeover/adoptions.h"
#include "core/control/host/access/private_directories.h"
#include "core/control/host/access/process_ownership.h"
#include "core/control/host/certificates/certificate_keeper.h"
#include "core/control/host/etcd/etcd_member.h"
#include "core/control/host/etcd/etcd_monitor.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/host_membership.h"
#include "core/control/monitoring/metering/metering.h"
#include "core/control/store/host_store.h"
#include "core/control/store/operations/operation_events.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

namespace {

constexpr uint64_t kDiskProbeUs = 1'000'000;
constexpr uint64_t kFollowSettingsUs = 1'000'000;

/// As a deployment of its own, a run-time cluster would replace the specs from which it is adopted.
Status CheckIsNoRuntimeCluster(const Config& file, const ClusterConfig& first) {
  const auto is_runtime = [id = first.storage_id()](const std::string& mount) {
    return mount.ends_with(RuntimeClusterSuffix(id)) &&
           !ReadMountSpec(mount, id).value_or(MountSpec()).stored.volume.empty();
  };
  if (topology::DeploymentDataDir(first) == first.data_dir &&
      std::ranges::none_of(LocalLogMounts(first), is_runtime))
    return OkStatus();
  return FailedPrecondition(
      "{0} describes a run-time cluster. Start sixfoldd with its original file, and then run "
      "`sixfoldctl apply {0}`",
      file.path);
}

}  // namespace

/// Holds the services that work on several clusters.
struct Deployment::FleetServices {
  FleetServices(RuntimeClusters& clusters, Operations& operations, PeerHosts& peers)
      : lifecycle(clusters, operations),
        adoptions(lifecycle, peers),
        growth(clusters, operations, peers),
        table_restores(lifecycle, operations),
        parameter_groups(clusters),
        global_clusters(clusters),
        global(global_clusters, lifecycle, operations),
        blue_green(lifecycle, operations),
        jobs(clusters.loop(), clusters.owner(), clusters.program_dir()),
        snapshots({clusters.loop(), clusters.clock(), clusters.owner(), operations, jobs, nullptr}),
        queries(clusters.loop()),
        defaults_on_mounts(clusters.specs()) {}

  ClusterLifecycle lifecycle;
  Adoptions adoptions;
  GrowthService growth;
  TableRestores table_restores;
  ParameterGroups parameter_groups;
  GlobalClusters global_clusters;
  GlobalService global;
  BlueGreenService blue_green;
  BackupJobs jobs;
  BackupService snapshots;
  ShortJobs queries;
  /// Keeps a host that has lost the store from creating a deleted first cluster again.
  MountKeeper defaults_on_mounts;
};

Deployment::Deployment(EventLoop& loop) : keys_(loop) {}

Deployment::~Deployment() {
  if (etcd_member_ != nullptr && clusters_ == nullptr) etcd_member_->UndoStart();
  if (operations_ != nullptr) operations_->Suspend();  // Its tasks refer to the services.
}

StatusOr<std::unique_ptr<Deployment>> Deployment::Start(const DaemonContext& daemon,
                                                        const Config& file,
                                                        const ClusterConfig& first) {
  RETURN_IF_ERROR(CheckIsNoRuntimeCluster(file, first));
  // The certificate may have expired while the host was down. CertificateRenewal reports errors.
  if (first.is_multi_host())
    RenewWithOwnCaKey(first.tls, daemon.clock.WallMicros() / 1'000'000).IgnoreError();
  std::unique_ptr<Deployment> deployment(new Deployment(daemon.loop));
  RETURN_IF_ERROR(deployment->OpenStore(daemon, file, first));
  ASSIGN_OR_RETURN(const DefinedCluster cluster, deployment->file_import_->Choose());
  deployment->config_ = cluster.config;
  RETURN_IF_ERROR(deployment->StartStore());
  RETURN_IF_ERROR(deployment->ConnectHosts());
  RETURN_IF_ERROR(deployment->OpenOwnState());
  // The members run on the hosts to which the AZs are going to move.
  deployment->StartEtcd(cluster.stored.growth.active() ? deployment->specs_->file().first()
                                                       : deployment->config_);
  ASSIGN_OR_RETURN(auto control, deployment->OpenFirstCluster(cluster));
  RETURN_IF_ERROR(deployment->OpenListeners());
  deployment->StartServices(std::move(control));
  deployment->GuardDisks();
  return deployment;
}

void Deployment::GuardDisks() {
  data_dir_guard_.emplace(config_.data_dir);
  if (DiskGuard::Of(config_.LogDir()) == nullptr) log_dir_guard_.emplace(config_.LogDir());
  disk_probe_ = context_->loop.Every(kDiskProbeUs, [this] {
    data_dir_guard_->Probe(DataDirLockFile(config_));
    if (log_dir_guard_) log_dir_guard_->Probe(config_.LogFile(kAdminAuditProgram, ""));
  });
}

Status Deployment::OpenStore(const DaemonContext& daemon, const Config& file,
                             const ClusterConfig& first) {
  RETURN_IF_ERROR(keys_.UnlockOwner(first));
  RETURN_IF_ERROR(SecureDataDirectory(first));
  ASSIGN_OR_RETURN(data_dir_, DataDirectory::Open(first, daemon.clock.MonotonicMillis()));
  RETURN_IF_ERROR(CheckThisRelease(first.id, first.data_dir));
  ControlState& state = data_dir_->state();
  ASSIGN_OR_RETURN(own_state_, ControlState::Open(first.ControlDir() + "/deployment"));
  RETURN_IF_ERROR(BeginRequestedGrowth(daemon.loop, daemon.clock, HostFile(file, first), state));
  ASSIGN_OR_RETURN(store_, HostStore::Open(daemon.loop, daemon.clock, first, state));
  RETURN_IF_ERROR(MoveDeploymentOperations(state, *own_state_));
  events_ = std::make_unique<EventHistory>(daemon.loop, daemon.clock, first.data_dir + "/events");
  specs_ = std::make_unique<SpecCatalog>(store_->replica(), state, HostFile(file, first));
  resources_ = std::make_unique<ResourceStore>(store_->replica());
  ASSIGN_OR_RETURN(client_ca_,
                   ClientCa::Open(store_->replica(), daemon.clock, TlsDirectory(first)));
  certificates_ = std::make_unique<CertificateKeeper>(CertificateKeeper::Dependencies{
      daemon.loop, daemon.clock, config_, *client_ca_, /*of_deployment=*/true,
      [this] { return rds_api_.certificate_file(); }});
  context_.emplace(DeploymentContext{daemon, keys_, *events_, *specs_, *resources_, config_,
                                     *data_dir_, nullptr, rds_api_.url(), *client_ca_,
                                     *certificates_});
  const ClusterKeys::Entry* const key = keys_.Find(first);
  file_import_ = std::make_unique<FileImport>(
      *specs_, state, key != nullptr ? key->cluster.encryption : first.encryption);
  if (file_import_->is_first_use())
    legacy_import_ = std::make_unique<LegacyImport>(daemon.loop, *specs_, state);
  return OkStatus();
}

Status Deployment::StartStore() {
  const ClusterConfig& first = specs_->file().first();
  StoreReplica& store = store_->replica();
  store.hooks().repaired = [this](size_t entries) {
    if (file_import_->begins_growth() && !store_->replica().known()) return;  // etcd is new.
    const std::string text = fmt::format(
        "The store was lost or rolled back. This host has restored {} of its entries.", entries);
    log::Warning("{}", text);
    events_->RecordCluster(specs_->default_id(), EventCategory::kFailure, text,
                           EventScope::kThisHost);
  };
  const auto add = [this](StoreTransaction& transaction) {
    if (legacy_import_ != nullptr) RETURN_IF_ERROR(legacy_import_->AddTo(transaction));
    client_ca_->AddTo(transaction);
    return file_import_->AddTo(transaction, context_->clock);
  };
  const auto finish = [this] {
    if (legacy_import_ != nullptr) legacy_import_->Finish();
    file_import_->Finish();
  };
  const uint64_t poll_ms = first.is_multi_host() ? EtcdReadIntervalMs(first) : 0;
  const auto start = [=, &store] { store.Start(poll_ms, add, finish); };
  legacy_import_ != nullptr ? legacy_import_->Read(start) : start();
  return store.problem();
}

Status Deployment::ConnectHosts() {
  if (config_.is_multi_host()) {
    RETURN_IF_ERROR(PublishTrustedHosts(config_, store_->replica()));
    ASSIGN_OR_RETURN(links_, HostLinks::Open(context_->loop, context_->clock, config_));
    context_->links = links_.get();
  }
  peers_ = std::make_unique<PeerHosts>(context_->loop, context_->clock, config_, links_.get(),
                                       "deployment/" + config_.storage_id());
  resources_->set_announce([this](const std::function<void()>& done) {
    peers_->Announce(EncodeCommand(messages::ReadResourcesCommand{}), done);
  });
  peers_->AddCommand<messages::ReadResourcesCommand>([this](const auto&, const Call::Done& answer) {
    resources_->Refresh(ReplyOnSuccess(answer, "{}"));
  });
  return OkStatus();
}

StatusOr<std::unique_ptr<ClusterControl>> Deployment::OpenFirstCluster(
    const DefinedCluster& cluster) {
  RETURN_IF_ERROR(keys_.UnlockAllMounts(config_));
  const bool runs = config_.id != kDefaultsId && file_import_->IsFirstClusterAvailable();
  const ClusterConfig former = LoadAppliedCluster(config_);
  if (former.id != config_.id && former.storage_id() == config_.storage_id()) {
    // Its reconciler starts the cluster again under the new ID.
    ASSIGN_OR_RETURN(const auto processes, ClaimProcesses(config_, data_dir_->state()));
    RETURN_IF_ERROR(KillLeftoverProcesses(config_, processes).status());
  } else if (runs) {
    return ClusterControl::Open(*context_, cluster, std::nullopt);
  }
  RETURN_IF_ERROR(UpdateTextFile(config_.AppliedConfigFile(), cluster.text));
  return nullptr;
}

Status Deployment::OpenOwnState() {
  const DeploymentContext& context = *context_;
  ASSIGN_OR_RETURN(RecordedProcesses recorded, ClaimProcesses(config_, *own_state_));
  RETURN_IF_ERROR(EndOrphanedProcesses(*own_state_, &recorded));
  processes_ = std::make_unique<ProcessTable>(context.loop, context.clock, config_, *own_state_,
                                              context.program_dir, recorded);
  ASSIGN_OR_RETURN(operations_, Operations::Open(context.loop, context.clock, *own_state_));
  operations_->set_observer(
      [this](const OperationRecord& operation) { RecordOperationEvent(*events_, operation); });
  ASSIGN_OR_RETURN(metering_, Metering::Open(context.loop, context.clock, config_));
  return OkStatus();
}

void Deployment::StartEtcd(const ClusterConfig& layout) {
  if (!layout.is_multi_host()) return;
  etcd_monitor_ = std::make_unique<EtcdMonitor>(context_->loop, context_->clock, layout);
  context_->etcd = etcd_monitor_.get();
  if (RunsEtcdMember(layout, layout.this_host))
    etcd_member_ =
        std::make_unique<EtcdMember>(context_->loop, layout, *processes_, *etcd_monitor_,
                                     [this] { return RevokedSerials(store_->replica()); });
}

Status Deployment::OpenListeners() {
  const DeploymentContext& context = *context_;
  ASSIGN_OR_RETURN(http_,
                   HttpServers::Open(context.loop, context.clock, config_, data_dir_->state()));
  if (context.file_clusters.front().storage_id() != config_.storage_id()) return OkStatus();
  ASSIGN_OR_RETURN(const Config applied,
                   LoadConfig(config_.AppliedConfigFile(), MissingPassword::kIgnore));
  credentials_ = std::make_unique<Credentials>(context.loop, context.clock, *resources_,
                                               topology::AccessKeysFile(config_), applied);
  return rds_api_.Open(applied);
}

void Deployment::StartServices(std::unique_ptr<ClusterControl> first) {
  ClusterControl* const opened = first.get();
  clusters_ = std::make_unique<RuntimeClusters>(
      *context_, *peers_, std::move(first),
      RuntimeClusters::Hooks{std::bind_front(&Deployment::OpenCluster, this),
                             std::bind_front(&Deployment::FollowSpec, this)});
  context_->catalog = &clusters_->catalog();
  metering_->Start(*clusters_);
  fleet_ = std::make_unique<FleetServices>(*clusters_, *operations_, *peers_);
  peers_->AddCommand<messages::FindCopiesCommand>(
      [this](const auto&, const auto& answer) { fleet_->adoptions.AnswerPeer(answer); });
  if (links_ != nullptr) hosts_ = std::make_unique<HostMembership>(*clusters_, *store_, *peers_);
  api_ = std::make_unique<NativeApi>(
      context_->clock,
      DeploymentServices{http_->tokens(), *events_, *resources_, *operations_, *clusters_,
                         fleet_->lifecycle, fleet_->adoptions, fleet_->table_restores,
                         fleet_->global, fleet_->blue_green, fleet_->parameter_groups, *metering_,
                         fleet_->snapshots, *client_ca_, fleet_->growth, fleet_->queries,
                         hosts_ ? &hosts_->service() : nullptr,
                         credentials_ ? &credentials_->access_keys() : nullptr,
                         credentials_ ? &credentials_->secrets() : nullptr});
  http_->Serve(*api_, *peers_);
  if (opened != nullptr) StartCluster(*opened);
  rds_api_.Start(*processes_);
  const auto follow = [this] {
    ChangeSummary unreported;
    FollowSpec(&unreported);
    certificates_->Poll();
  };
  follow_ = context_->loop.Every(kFollowSettingsUs, follow);
  store_->replica().Watch(kSpecPrefix, follow);
}

StatusOr<std::unique_ptr<ManagedCluster>> Deployment::OpenCluster(const DefinedCluster& cluster,
                                                                  const RuntimeStart& start) {
  ASSIGN_OR_RETURN(auto control, ClusterControl::Open(*context_, cluster, start));
  StartCluster(*control);
  return control;
}

void Deployment::StartCluster(ClusterControl& cluster) {
  cluster.Start(*clusters_, *http_, *api_);
  if (cluster.config().storage_id() != config_.storage_id()) return;
  cluster.reconfigurer().AddFileObserver(
      std::bind_front(&Deployment::ApplySettings, this, std::cref(cluster.config())));
}

void Deployment::FollowSpec(ChangeSummary* summary) {
  const SpecCatalog::Cluster latest = specs_->Find(specs_->first_id()).value_or(nullptr);
  if (!follow_.active() || !store_->replica().known() || first() != nullptr || latest == nullptr)
    return;
  if (latest->config.id == kDefaultsId)
    fleet_->defaults_on_mounts.Poll(*latest, context_->clock.MonotonicMillis());
  if (latest == followed_) return;
  const Status written = UpdateTextFile(config_.AppliedConfigFile(), latest->text);
  const auto file =
      written.ok() ? ParseConfigText(latest->text, config_.AppliedConfigFile()) : written;
  if (!file.ok()) return summary->warnings.push_back(std::string(MessageOf(file.status())));
  followed_ = latest;
  ApplySettings(latest->config, *file, summary);
}

void Deployment::ApplySettings(const ClusterConfig& first, const Config& file,
                               ChangeSummary* summary) {
  config_ = first;
  certificates_->Refresh();
  for (const Status& status :
       {PublishTrustedHosts(config_, store_->replica()), fleet_->global_clusters.ApplyConfig()})
    if (!status.ok()) summary->warnings.emplace_back(MessageOf(status));
  peers_->SyncHosts();
  if (links_ != nullptr) links_->SyncHosts();
  if (credentials_ == nullptr) return WarnOfUnappliedKeys(file, summary);
  credentials_->Apply(file, summary);
  rds_api_.Apply(file, summary);
}

ManagedCluster* Deployment::first() const { return clusters_->FindRunning(specs_->first_id()); }

void Deployment::RecordStarted() { file_import_->RecordStarted(); }

void Deployment::ReloadConfig() {
  ApplyFileToCluster(*clusters_, {.cluster = specs_->file().first().id, .only_if_edited = true},
                     [this](const StatusOr<ChangeSummary>& summary) {
                       if (!summary.ok())
                         log::Error("cannot apply {}: {}", specs_->file().path(),
                                    MessageOf(summary.status()));
                     });
}

void Deployment::Stop(std::function<void()> done) {
  const auto one_stopped = Countdown(2, std::move(done));
  keys_.LockWhenDestroyed();
  metering_->Stop();
  api_->Stop();
  peers_->Stop();
  follow_.Cancel();
  if (hosts_ != nullptr) hosts_->Stop();
  operations_->Suspend();
  fleet_->global_clusters.Stop();
  processes_->Stop({ProcessKind::kRdsApi}, one_stopped);
  // The clusters give up their leases in etcd while they stop.
  clusters_->Stop(
      [=, this] { etcd_member_ != nullptr ? etcd_member_->Stop(one_stopped) : one_stopped(); });
}

void Deployment::KillAll() {
  clusters_->KillAll();
  processes_->KillAll();
}

}  // namespace sixfold::control
