#include "core/control/fleet/lifecycle/runtime_clusters.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/cluster/config/address_pool.h"
#include "core/cluster/config/endpoints/endpoint_addresses.h"
#include "core/control/cluster/reconfigure/engine_upgrade.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/fleet/lifecycle/cluster_summary.h"
#include "core/control/fleet/lifecycle/hosted_cluster.h"
#include "core/control/host/peers/volume_creation.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/store/operations/backup_jobs.h"
#include "core/control/store/resources/table_name_case.h"
#include "core/control/store/spec/member_edits.h"
#include "core/control/store/spec/port_assignment.h"
#include "core/control/store/state/master_password_file.h"

namespace sixfold::control {

RuntimeClusters::RuntimeClusters(const DeploymentContext& context, const PeerHosts& peers,
                                 std::unique_ptr<ManagedCluster> first, Hooks hooks)
    : ClusterFleet(context.loop, context.clock, context.specs.store(), context.config.this_host),
      context_(context),
      peers_(peers),
      hooks_(std::move(hooks)) {
  AddOrigin({.name = kFileOrigin});
  auto* const local = static_cast<HostedCluster*>(AddFirstCluster(owner()));
  if (first != nullptr) local->Adopt(std::move(first));
  store().Watch(kSpecPrefix, [this] { RefreshAddressClaims(); });
  RefreshAddressClaims();
}

std::unique_ptr<LocalCluster> RuntimeClusters::OpenLocal(const ClusterRecord& record) {
  return std::make_unique<HostedCluster>(context_, record, hooks_.start);
}

ManagedCluster* RuntimeClusters::FindRunning(const std::string& id) const {
  const LocalCluster* const local = FindLocal(id);
  return local == nullptr ? nullptr : local->running();
}

std::string RuntimeClusters::ConfigFileOf(const ClusterConfig& cluster) const {
  return FindRunning(cluster.id) != nullptr ? cluster.AppliedConfigFile()
                                            : StoppedConfigFile(owner(), cluster.storage_id());
}

std::string RuntimeClusters::VolumeOf(const ClusterRecord& record) const {
  return record.origin == kFileOrigin ? RecordedVolume(context_.data_dir.state()) : record.volume;
}

StatusOr<DefinedCluster> RuntimeClusters::LoadCluster(const std::string& id) const {
  ASSIGN_OR_RETURN(StoredSpec stored, specs().Read(id));
  return specs().file().Define(id, std::move(stored));
}

AddressClaims& RuntimeClusters::RefreshAddressClaims() {
  std::set<std::string> addresses;
  for (const std::string& id : specs().Ids()) {
    const auto cluster = specs().Find(id);
    if (!cluster.ok()) continue;
    for (const EndpointConfig& endpoint : EndpointListeners((*cluster)->config))
      if (endpoint.listen.port != 0) addresses.insert(endpoint.listen.ToString());
  }
  claims_.Retain(addresses);
  return claims_;
}

StatusOr<std::string> RuntimeClusters::NewEndpointAddress(const ClusterConfig& cluster,
                                                          uint16_t port) {
  // A port on which the cluster listens on all addresses is not available in the pool.
  const EndpointConfig* const writer = WriterEndpointOf(cluster);
  const bool uses_pool = IsRouted(owner().runtime_clusters) && writer != nullptr &&
                         !std::set<std::string>{"*", "0.0.0.0", "::"}.contains(writer->listen.host);
  if (cluster.is_multi_host() && !uses_pool) {
    ASSIGN_OR_RETURN(const StoredSpec stored, specs().Read(cluster.id));
    return NextAddressInRange(cluster, FirstPortOf(stored.spec), UsedPorts(specs()));
  }
  return NewPoolAddress(owner().runtime_clusters.address_pool == kPortPool ? 0 : port);
}

StatusOr<std::string> RuntimeClusters::NewPoolAddress(uint16_t port) {
  if (owner().is_multi_host() && !IsRouted(owner().runtime_clusters))
    return InvalidArgument("the endpoint needs an address; specify listen");
  ASSIGN_OR_RETURN(const AssignedAddresses assigned,
                   AssignAddresses(owner().runtime_clusters, {.hosts = {""}, .port = port},
                                   /*used_ports=*/{}, RefreshAddressClaims()));
  return assigned.endpoints.front();
}

void RuntimeClusters::ShareMovingSockets() const {
  std::vector<std::pair<ManagedCluster*, SpecCatalog::Cluster>> changing;
  for (const std::string& id : specs().Ids()) {
    ManagedCluster* const running = FindRunning(id);
    const auto wanted = specs().Find(id);
    if (running != nullptr && wanted.ok() &&
        ((*wanted)->config.endpoints != running->config().endpoints ||
         running->sockets().has_unfinished_change()))
      changing.emplace_back(running, *wanted);
  }
  for (const auto& [cluster, wanted] : changing)
    for (const auto& other : changing)
      if (other.first != cluster) cluster->sockets().Borrow(other.first->sockets(), wanted->config);
}

void RuntimeClusters::CheckParameters(const EngineTraits& engine,
                                      const std::vector<ParameterChange>& changes,
                                      const InstanceParameters::Checked& done) const {
  const auto has_writer = [](const ManagedCluster* cluster) {
    return cluster != nullptr && !cluster->view().writer().empty();
  };
  // The other cluster would compare this parameter with its own volume.
  std::vector<ParameterChange> portable = changes;
  std::erase_if(portable, [](const auto& change) { return change.name == kLowerCaseParameter; });
  if (portable.empty()) return done(ParameterFindings());
  const auto find = [&](const std::string& id) {
    ManagedCluster* const running = FindRunning(id);
    return running != nullptr && running->config().engine == &engine ? running : nullptr;
  };
  ManagedCluster* cluster = find(owner().id);
  for (const auto& [id, record] : catalog().records())
    if (cluster == nullptr || (!has_writer(cluster) && has_writer(find(id)))) cluster = find(id);
  if (cluster == nullptr)
    return done(FailedPrecondition(
        "only a running cluster can check parameters; start a cluster of {} first, or omit them",
        engine.title));
  cluster->CheckParameters(portable, [done](StatusOr<ParameterFindings> findings) {
    if (findings.ok()) findings->warnings.clear();  // They concern the other cluster.
    done(std::move(findings));
  });
}

std::vector<std::string> RuntimeClusters::Hosts() const {
  return owner().is_multi_host() ? owner().HostNames() : std::vector<std::string>{""};
}

std::set<std::string> RuntimeClusters::UnreachableHosts() const {
  std::set<std::string> names;
  for (const std::string& host : peers_.Names())
    if (peers_.report(host) == nullptr) names.insert(host);
  return names;
}

StatusOr<DefinedCluster> RuntimeClusters::Place(const ClusterRecord& record,
                                                const ClusterOverrides& overrides) {
  const auto assign = [this](const AddressRequest& request) {
    RuntimeClustersConfig pool = owner().runtime_clusters;
    if (pool.port == kDefaultEngine.default_port && pool.address_pool != kPortPool)
      pool.port = request.engine->default_port;
    return AssignAddresses(pool, request, UsedPorts(specs()), RefreshAddressClaims());
  };
  ASSIGN_OR_RETURN(const SpecCatalog::Cluster source, specs().Find(record.source));
  RETURN_IF_ERROR(CheckNotGrowing(*source, "create a cluster"));
  ClusterRecord placed = record;
  placed.storage_id = specs().NewStorageId(record.id);
  ASSIGN_OR_RETURN(StoredSpec spec, DefineCluster(placed, *source, overrides, assign));
  spec.SetIds(placed.id, placed.storage_id);
  if (const auto password = MasterPasswordFile::OfNewVolume(owner(), record.volume).Read())
    spec.master_password = *password;
  return specs().file().Define(record.id, std::move(spec));
}

void RuntimeClusters::ForgetPassword(const std::string& volume) {
  const Status removed = MasterPasswordFile::OfNewVolume(owner(), volume).Remove();
  if (!removed.ok()) log::Warning("{}", MessageOf(removed));
}

StatusOr<ClusterReadiness> RuntimeClusters::Readiness(const std::string& id) const {
  ManagedCluster* const cluster = FindRunning(id);
  if (cluster == nullptr) return ClusterReadiness();
  if (const auto problem = cluster->supervisor().FatalProblem())
    return FailedPrecondition("{}", *problem);
  const EngineUpgrade& upgrade = *cluster->view().sources().engine_upgrade;
  const auto record = catalog().records().find(id);
  if (record != catalog().records().end() && record->second.state == ClusterState::kStarting)
    RETURN_IF_ERROR(upgrade.Problem());
  const Health health = cluster->view().CheckHealth();
  const bool needs_writer = !cluster->config().instances.empty();
  const bool can_commit = std::ranges::none_of(health.reasons, [&](const HealthReason& reason) {
    return (needs_writer && reason.kind == ReasonKind::kWriter) ||
           reason.kind == ReasonKind::kQuorum;
  });
  return ClusterReadiness{
      can_commit, health.missing.empty(),
      cluster->config().FindInstance(kBootstrapInstance) == nullptr && !upgrade.in_progress()};
}

std::unique_ptr<VolumeStep> RuntimeClusters::StartFinalSnapshot(OperationContext& operation,
                                                                const std::string& name,
                                                                ResultCallback<JsonObject> done) {
  const ClusterConfig& cluster = FindRunning(operation.record().cluster)->config();
  const std::string& token = operation.record().id;
  const BackupJobRequest request{
      .job = "create_snapshot", .name = name, .token = token, .check_objects = true};
  return std::make_unique<JobStep>(
      loop(), std::bind_front(CheckBackupOutlivesCluster, cluster),
      BackupJobSpec(program_dir(), cluster, cluster.AppliedConfigFile(), request, token),
      std::bind_front(&OperationContext::ReportProgress, &operation), std::move(done));
}

JsonObject RuntimeClusters::Summarize(const ClusterRecord& record) const {
  return JsonObject::Of(SummarizeCluster(*this, record));
}

}  // namespace sixfold::control
