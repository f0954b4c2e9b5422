#include "core/control/deployment.h"

#include "core/base/log.h"
#include "core/cluster/release/feature_level.h"
#include "core/control/api/http_servers.h"
#include "core/control/api/native_api.h"
#include "core/control/cluster/service/peer_request_handler.h"
#include "core/control/fleet/global/global_clusters.h"
#include "core/control/fleet/global/global_service.h"
#include "core/control/fleet/groups/parameter_groups.h"
#include "core/control/fleet/import/file_import.h"
#include "core/control/fleet/import/legacy_import.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"
#include "core/control/fleet/lifecycle/cluster_modification.h"
#include "core/control/fleet/table_restore/table_restores.h"
#include "core/control/fleet/takeover/adoptions.h"
#include "core/control/host/access/private_directories.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/host_membership.h"
#include "core/control/monitoring/metering/metering.h"
#include "core/control/store/host_store.h"
#include "core/control/store/operations/operations.h"

namespace sixfold::control {

Deployment::Deployment(EventLoop& loop) : keys_(loop) {}

Deployment::~Deployment() {
  if (first_ != nullptr) first_->operations().Suspend();  // Its tasks refer to the services.
}

StatusOr<std::unique_ptr<Deployment>> Deployment::Start(const DaemonContext& daemon,
                                                        const Config& file,
                                                        const ClusterConfig& first) {
  std::unique_ptr<Deployment> deployment(new Deployment(daemon.loop));
  RETURN_IF_ERROR(deployment->OpenStore(daemon, file, first));
  ASSIGN_OR_RETURN(const DefinedCluster cluster, deployment->file_import_->Choose());
  RETURN_IF_ERROR(deployment->StartStore());
  RETURN_IF_ERROR(deployment->StartFirstCluster(cluster));
  deployment->CreateServices();
  if (first.is_multi_host()) deployment->ConnectHosts();
  return deployment;
}

Status Deployment::OpenStore(const DaemonContext& daemon, const Config& file,
                             const ClusterConfig& first) {
  RETURN_IF_ERROR(keys_.UnlockOwner(first));
  RETURN_IF_ERROR(SecureDataDirectory(first));
  ASSIGN_OR_RETURN(data_dir_, DataDirectory::Open(first, daemon.clock.MonotonicMillis()));
  RETURN_IF_ERROR(CheckThisRelease(first.id, first.data_dir));
  ControlState& state = data_dir_->state();
  ASSIGN_OR_RETURN(store_, HostStore::Open(daemon.loop, daemon.clock, first, state));
  events_ = std::make_unique<EventHistory>(daemon.loop, daemon.clock, first.data_dir + "/events");
  specs_ = std::make_unique<SpecCatalog>(store_->replica(), state, HostFile(file, first));
  resources_ = std::make_unique<ResourceStore>(store_->replica());
  context_.emplace(DeploymentContext{daemon, keys_, *events_, *specs_, *resources_});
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
  store.hooks().repaired = [this, id = first.id](size_t entries) {
    const std::string text = fmt::format(
        "The store was lost or rolled back. This host has restored {} of its entries.", entries);
    log::Warning("{}", text);
    events_->RecordCluster(id, EventCategory::kFailure, text, EventScope::kThisHost);
  };
  const auto add = [this](StoreTransaction& transaction) {
    if (legacy_import_ != nullptr) RETURN_IF_ERROR(legacy_import_->AddTo(transaction));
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

Status Deployment::StartFirstCluster(const DefinedCluster& cluster) {
  const bool runs_rds_api = context_->file_clusters.front().id == cluster.config.id;
  RETURN_IF_ERROR(keys_.UnlockAllMounts(cluster.config));
  ASSIGN_OR_RETURN(first_,
                   ClusterControl::Open(*context_, cluster,
                                        {.data_dir = data_dir_, .rds_api_url = &rds_api_.url()}));
  if (runs_rds_api) RETURN_IF_ERROR(rds_api_.Open(first_->config()));
  ASSIGN_OR_RETURN(metering_, Metering::Open(context_->loop, context_->clock, first_->config()));

  clusters_ = std::make_unique<RuntimeClusters>(
      *context_, *first_, std::bind_front(&Deployment::StartRuntimeCluster, this));
  first_->Start(*clusters_);
  rds_api_.Start(first_->supervisor().processes());
  if (runs_rds_api)
    first_->reconfigurer().AddFileObserver(std::bind_front(&RdsApiProcess::Apply, &rds_api_));
  return OkStatus();
}

StatusOr<std::unique_ptr<ManagedCluster>> Deployment::StartRuntimeCluster(
    const DefinedCluster& cluster, const RuntimeStart& start) {
  ASSIGN_OR_RETURN(auto control, ClusterControl::Open(*context_, cluster, {start}));
  control->Start(*clusters_);
  return control;
}

void Deployment::CreateServices() {
  Operations& operations = first_->operations();
  lifecycle_ = std::make_unique<ClusterLifecycle>(*clusters_, operations);
  adoptions_ = std::make_unique<Adoptions>(*lifecycle_, first_->peers());
  table_restores_ = std::make_unique<TableRestores>(*lifecycle_, operations);
  metering_->Start(*clusters_);
  parameter_groups_ = std::make_unique<ParameterGroups>(*clusters_);
  global_clusters_ = std::make_unique<GlobalClusters>(*clusters_);
  global_service_ = std::make_unique<GlobalService>(*global_clusters_, *lifecycle_, operations);
  first_->reconfigurer().AddFileObserver([this](const Config&, ChangeSummary* summary) {
    if (const Status applied = global_clusters_->ApplyConfig(); !applied.ok())
      summary->warnings.emplace_back(MessageOf(applied));
  });

  ApiFeatures& features = first_->api().features();
  features.lifecycle = lifecycle_.get();
  features.adoptions = adoptions_.get();
  features.table_restores = table_restores_.get();
  features.metering = metering_.get();
  features.parameter_groups = parameter_groups_.get();
  features.global = global_service_.get();
  first_->http().ForwardTo([this](const std::string& id) -> const HttpServers* {
    auto* const control = dynamic_cast<ClusterControl*>(clusters_->FindRunning(id));
    return control == nullptr ? nullptr : &control->http();
  });
}

void Deployment::ConnectHosts() {
  hosts_ = std::make_unique<HostMembership>(*context_, *store_, *first_);
  first_->api().features().hosts = &hosts_->service();
  resources_->set_announce([this](const std::function<void()>& done) {
    first_->peers().Announce(fmt::format(R"({{"cmd":"{}"}})", ResourceStore::kPeerCommand), done);
  });
  PeerRequestHandler& requests = first_->peer_requests();
  requests.AddCommand(ResourceStore::kPeerCommand,
                      [this](const nlohmann::json&, const Call::Done& answer) {
                        resources_->Refresh(ReplyOnSuccess(answer, "{}"));
                      });
  requests.AddCommand(Adoptions::kPeerCommand,
                      std::bind_front(&Adoptions::AnswerPeer, adoptions_.get()));
}

void Deployment::RecordStarted() { file_import_->RecordStarted(); }

void Deployment::ReloadConfig() {
  ApplyFileToCluster(*clusters_, {.cluster = first_->config().id, .only_if_edited = true},
                     [this](const StatusOr<ChangeSummary>& summary) {
                       if (!summary.ok())
                         log::Error("cannot apply {}: {}", specs_->file().path(),
                                    MessageOf(summary.status()));
                     });
}

void Deployment::Stop(std::function<void()> done) {
  const auto one_stopped = [left = std::make_shared<int>(3), done = std::move(done)] {
    if (--*left == 0) done();
  };
  keys_.LockWhenDestroyed();
  metering_->Stop();
  global_clusters_->Stop();
  first_->Stop(one_stopped);
  first_->supervisor().processes().Stop({ProcessKind::kRdsApi}, one_stopped);
  clusters_->Stop(one_stopped);
}

void Deployment::KillAll() {
  clusters_->KillAll();
  first_->supervisor().processes().KillAll();
}

}  // namespace sixfold::control
