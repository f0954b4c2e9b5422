#include "core/control/fleet/lifecycle/runtime_clusters.h"

#include <algorithm>

#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/host/supervisor/endpoint_sockets.h"
#include "core/control/store/spec/port_assignment.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReconcileIntervalUs = 20'000;
constexpr uint64_t kSettledIntervalUs =
    1'000'000;  // A change of the catalog causes a poll at once.
constexpr size_t kMaxRemovalWarnings = 100;

}  // namespace

RuntimeClusters::RuntimeClusters(const DeploymentContext& context, ManagedCluster& owner,
                                 StartCluster start)
    : context_(context),
      owner_(owner),
      catalog_(std::make_unique<ClusterCatalog>(store(), [this] { SchedulePoll(0); })),
      dependencies_{context.loop, context.clock,       owner.config(),   *catalog_,    context.keys,
                    origins_,     context.program_dir, std::move(start), context.specs} {
  const auto follow_specs = [this] {
    RefreshAddressClaims();
    SchedulePoll(0);
  };
  store().Watch(kSpecPrefix, follow_specs);
  follow_specs();
}

void RuntimeClusters::SchedulePoll(uint64_t delay_us) {
  poll_ = loop().After(delay_us, [this] { Poll(); });
}

void RuntimeClusters::Poll() {
  RetireReconcilers();
  for (const auto& [id, record] : catalog_->records()) {
    if (stopping_) break;
    auto& reconciler = reconcilers_[id];
    if (reconciler == nullptr)
      reconciler = std::make_unique<ClusterReconciler>(dependencies_, record);
    if (reconciler->volume() != record.volume) continue;  // Its predecessor is still stopping.
    reconciler->Poll(record);
    if (const std::string warning = reconciler->removal_warning(); !warning.empty()) {
      if (removal_warnings_.size() == kMaxRemovalWarnings) removal_warnings_.clear();
      removal_warnings_[record.volume] = warning;
    }
  }
  const bool settled =
      std::ranges::all_of(reconcilers_, [](const auto& entry) { return entry.second->settled(); });
  if (!reconcilers_.empty())
    return SchedulePoll(settled ? kSettledIntervalUs : kReconcileIntervalUs);
  if (stopped_) std::exchange(stopped_, nullptr)();
}

void RuntimeClusters::RetireReconcilers() {
  std::erase_if(reconcilers_, [this](const auto& entry) {
    const auto& [id, reconciler] = entry;
    if (!stopping_ && catalog_->Find(id, reconciler->volume()) != nullptr) return false;
    return reconciler->PollShutdown();
  });
}

void RuntimeClusters::Stop(std::function<void()> done) {
  stopping_ = true;
  stopped_ = std::move(done);
  SchedulePoll(0);
}

void RuntimeClusters::KillAll() {
  for (const auto& [id, reconciler] : reconcilers_) reconciler->processes().KillAll();
}

ManagedCluster* RuntimeClusters::FindRunning(const std::string& id) const {
  if (id == owner().id) return &owner_;
  const auto found = reconcilers_.find(id);
  return found == reconcilers_.end() ? nullptr : found->second->processes().running();
}

std::string RuntimeClusters::ConfigFileOf(const std::string& id) const {
  const ManagedCluster* const running = FindRunning(id);
  return running != nullptr ? running->config().AppliedConfigFile()
                            : RuntimeConfigFile(owner(), id);
}

StatusOr<DefinedCluster> RuntimeClusters::LoadCluster(const std::string& id) const {
  ASSIGN_OR_RETURN(StoredSpec stored, specs().Read(id));
  return specs().file().Define(id, std::move(stored));
}

AddressClaims& RuntimeClusters::RefreshAddressClaims() {
  if (owner().is_multi_host()) return claims_;  // The specs have ranges of ports instead.
  std::set<std::string> addresses;
  for (const std::string& id : specs().Ids()) {
    const auto cluster = specs().Find(id);
    if (!cluster.ok()) continue;
    for (const EndpointConfig& endpoint : (*cluster)->config.endpoints)
      if (endpoint.listen.port != 0) addresses.insert(endpoint.listen.ToString());
  }
  claims_.Retain(addresses);
  return claims_;
}

StatusOr<std::string> RuntimeClusters::NewEndpointAddress(const ClusterConfig& cluster,
                                                          uint16_t port) {
  if (cluster.is_multi_host()) {
    ASSIGN_OR_RETURN(const StoredSpec stored, specs().Read(cluster.id));
    return NextAddressInRange(cluster, FirstPortOf(stored.spec), UsedPorts(specs()));
  }
  return NewPoolAddress(port);
}

StatusOr<std::string> RuntimeClusters::NewPoolAddress(uint16_t port) {
  if (owner().is_multi_host())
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
        (*wanted)->config.endpoints != running->config().endpoints)
      changing.emplace_back(running, *wanted);
  }
  for (const auto& [cluster, wanted] : changing)
    for (const auto& other : changing)
      if (other.first != cluster) cluster->sockets().Borrow(other.first->sockets(), wanted->config);
}

void RuntimeClusters::CheckParameters(const std::vector<ParameterChange>& changes,
                                      const InstanceParameters::Checked& done) const {
  const auto has_writer = [](const ManagedCluster* cluster) {
    return cluster != nullptr && !cluster->view().writer().empty();
  };
  ManagedCluster* cluster = &owner_;
  for (const auto& [id, reconciler] : reconcilers_)
    if (!has_writer(cluster) && has_writer(FindRunning(id))) cluster = FindRunning(id);
  cluster->CheckParameters(changes, [done](StatusOr<ParameterFindings> findings) {
    if (findings.ok()) findings->warnings.clear();  // They concern the other cluster.
    done(std::move(findings));
  });
}

OperationProgress RuntimeClusters::ProgressOf(const std::string& id) const {
  const auto found = reconcilers_.find(id);
  return found == reconcilers_.end() ? OperationProgress() : found->second->progress();
}

std::string RuntimeClusters::TakeRemovalWarning(const std::string& volume) {
  const auto entry = removal_warnings_.extract(volume);
  return entry.empty() ? "" : entry.mapped();
}

std::vector<std::string> RuntimeClusters::Hosts() const {
  return owner().is_multi_host() ? owner().HostNames() : std::vector<std::string>{""};
}

std::set<std::string> RuntimeClusters::UnreachableHosts() const {
  std::set<std::string> names;
  if (!owner().is_multi_host()) return names;
  const ClusterDescription description = owner_.view().Describe();
  for (const HostDescription& host : description.hosts)
    if (!host.reachable) names.insert(host.name);
  return names;
}

}  // namespace sixfold::control
