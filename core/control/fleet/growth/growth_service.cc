#include "core/control/fleet/growth/growth_service.h"

#include "core/base/disk/file_system.h"
#include "core/base/log.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/growth/growth_task.h"
#include "core/control/host/upgrade/cluster_upgrade.h"

namespace sixfold::control {
namespace {

constexpr char kGrowKind[] = "grow";

}  // namespace

GrowthService::GrowthService(RuntimeClusters& clusters, Operations& operations, PeerHosts& peers)
    : clusters_(clusters), operations_(operations) {
  operations.Register(kGrowKind, [&](OperationContext& context) {
    return std::make_unique<GrowthTask>(clusters, peers, context);
  });
  peers.AddCommand<CheckGrowthCommand>([&](const auto& command, const Call::Done& answer) {
    ReplyOnSuccess(answer, "{}")(CheckReadyToGrow(clusters, command));
  });
  if (GrowingClusters(clusters).empty()) return;
  if (const auto started = Start(); !started.ok())
    log::Error("the clusters are not moving: {}; repeat `sixfoldctl init`",
               MessageOf(started.status()));
}

Status GrowthService::CheckClustersAreIdle() const {
  std::vector<OperationRecord> operations = operations_.List();
  for (const auto& [id, record] : clusters_.catalog().records()) {
    const ManagedCluster* const cluster = clusters_.FindRunning(id);
    if (cluster == nullptr)
      return FailedPrecondition(
          "cluster {} is not running, so its copies cannot move; start or delete it first", id);
    if (const Health health = cluster->view().CheckHealth(); health.degraded())
      return FailedPrecondition("cluster {} is degraded, and must be healthy to grow: {}", id,
                                health.reasons.front().text);
    if (cluster->upgrade().Describe().state != UpgradeState::kCurrent)
      return FailedPrecondition(
          "cluster {} does not run the installed programs; run `sixfoldctl upgrade start` first",
          id);
    if (!clusters_.DescribeMembership(clusters_.VolumeOf(record)).is_null())
      return FailedPrecondition("cluster {} belongs to a global cluster; detach it first", id);
    std::ranges::copy(cluster->operations().List(), std::back_inserter(operations));
  }
  for (const OperationRecord& operation : operations)
    if (!operation.finished())
      return FailedPrecondition("operation {} ({}) is in progress; wait for it, or cancel it",
                                operation.id, operation.kind);
  return OkStatus();
}

StatusOr<GrowthProposal> GrowthService::Propose(const GrowthRequest& request,
                                                const SpecValue& host_settings) const {
  if (clusters_.owner().is_multi_host())
    return FailedPrecondition("the cluster has several hosts already; use `sixfoldctl host add`");
  RETURN_IF_ERROR(CheckClustersAreIdle());
  const SpecCatalog& specs = clusters_.specs();
  GrowthProposal proposal;
  ASSIGN_OR_RETURN(const auto planned, PlanGrowth(specs, request, &proposal.warnings));
  SpecValue document = ExportHostFile(specs.file(), planned.at(specs.first_id()).spec);
  ClusterSpec entry(document["clusters"][0]);
  for (const char* key : {"tls", "etcd"}) entry.Set(key, MemberOf(host_settings, key));
  document["clusters"][0] = entry;
  proposal.configuration = FormatYaml(document);
  ASSIGN_OR_RETURN(Config file, ParseConfigText(proposal.configuration, "the new configuration"));
  RETURN_IF_ERROR(file.clusters[0].SelectHost(NameOfEntry(request.hosts[0])));
  for (const auto& [id, stored] : planned)
    RETURN_IF_ERROR(
        WithContext(HostFile(file, file.clusters[0]).Define(id, stored).status(), "cluster " + id));
  return proposal;
}

StatusOr<std::optional<OperationRecord>> GrowthService::Start() {
  if (const auto running = operations_.Unfinished(kGrowKind); !running.empty())
    return running.front();
  if (!GrowingClusters(clusters_).empty())
    return operations_.Start(kGrowKind, clusters_.specs().default_id(), {});
  const ClusterConfig& first = clusters_.owner();
  RETURN_IF_ERROR(CheckDiskResponds(first.data_dir));
  if (first.is_multi_host() || !PathExists(GrowthFile(first)).value_or(false))
    return FailedPrecondition("`sixfoldctl init` has prepared no growth on this host");
  clusters_.context().host_upgrade.ReplaceDaemon(first.LogFile("upgrade", ""));
  return std::nullopt;
}

}  // namespace sixfold::control
