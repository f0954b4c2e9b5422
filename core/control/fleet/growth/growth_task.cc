#include "core/control/fleet/growth/growth_task.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/aws/encryption/cluster_layout.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/growth/growth_steps.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/upgrade/cluster_upgrade.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kGrowthPollUs = 500'000;
constexpr uint64_t kGrowthCheckTimeoutMs = 5'000;
constexpr uint64_t kGrowthDrainMs = 5'000;

std::string GrowthPhaseOf(const DefinedCluster& cluster) {
  const Growth& growth = cluster.stored.growth;
  if (growth.former_copies.empty())
    return growth.unmoved_azs.empty() ? "moving the instances"
                                      : "preparing to move " + growth.unmoved_azs.begin()->first;
  return "moving " + growth.former_copies.begin()->first;
}

Status DeleteFormerCopies(ClusterConfig cluster, const Growth& growth) {
  const std::vector<std::string> in_use = encryption::LocalMounts(cluster);
  cluster.azs.clear();
  for (auto [az, mounts] : growth.former_copies) {
    // An edit while sixfoldd was stopped may have put a mount to use again.
    std::erase_if(mounts,
                  [&](const std::string& mount) { return std::ranges::contains(in_use, mount); });
    cluster.azs.push_back({az, mounts, cluster.this_host});
    RETURN_IF_ERROR(SharedMemoryDirectories(cluster.storage_id(), cluster.data_dir, az).Remove());
  }
  return RemoveCopyDirectories(cluster);
}

}  // namespace

Status CheckReadyToGrow(const RuntimeClusters& clusters, const CheckGrowthCommand& command) {
  ManagedCluster* const cluster = clusters.FindRunning(command.cluster);
  if (cluster == nullptr) return FailedPrecondition("the cluster is not running");
  if (cluster->follower().report().applied != command.revision)
    return FailedPrecondition("revision {} is not in effect yet", command.revision);
  cluster->pause().WhenRunning("the growth to three hosts", [](const Status&) {});
  if (cluster->upgrade().failed())
    return FailedPrecondition("a process was not replaced; see `sixfoldctl upgrade show`");
  const Health health = cluster->view().CheckProcesses();
  if (health.degraded())
    return FailedPrecondition("waiting until the cluster is healthy: {}",
                              health.reasons.front().text);
  if (cluster->upgrade().running() || cluster->upgrade().HasOutdatedAddresses())
    return FailedPrecondition("the processes are being replaced");
  const StorageMonitor& monitor = cluster->storage().monitor();
  std::vector<StorageStatus> azs;
  for (size_t i = 0; i < cluster->config().azs.size(); ++i)
    if (monitor.answers(i)) azs.push_back(*monitor.last(i));
  return CheckCopiesAreAdmitted(azs);
}

std::vector<SpecCatalog::Cluster> GrowingClusters(const RuntimeClusters& clusters) {
  std::vector<SpecCatalog::Cluster> growing;
  for (const std::string& id : clusters.specs().Ids())
    if (const auto cluster = clusters.specs().Find(id);
        cluster.ok() && (*cluster)->stored.growth.active() &&
        (*cluster)->stored.growth.host == clusters.host())
      growing.push_back(*cluster);
  // The defaults come first, because they name the members of etcd for all clusters.
  // A stopped cluster must not hold up the others.
  std::ranges::stable_sort(growing, {}, [&](const SpecCatalog::Cluster& cluster) {
    const ClusterRecord* const record =
        clusters.catalog().Find(cluster->config.id, cluster->stored.volume);
    return std::tuple(cluster->config.id != kDefaultsId,
                      record == nullptr || record->state != ClusterState::kAvailable,
                      cluster->config.id != clusters.specs().first_id());
  });
  return growing;
}

Status GrowthTask::CheckCancellable() const {
  return FailedPrecondition(
      "a cluster cannot return to one host; restore its backup there instead");
}

void GrowthTask::Run() {
  const std::vector<SpecCatalog::Cluster> growing = GrowingClusters(clusters_);
  if (growing.empty()) return context_.Finish(JsonObject());
  cluster_ = growing.front();
  if (const auto absent = clusters_.UnreachableHosts(); !absent.empty())
    return Continue(Unavailable("waiting for {}", fmt::join(absent, " and ")));
  if (cluster_->config.id == kDefaultsId) return Store(Growth());  // It has no data.
  peers_.CallHosts(peers_.Names(), EncodeCommand(Check()), kGrowthCheckTimeoutMs, /*retries=*/0,
                   lifetime_.Guard([this](const HostReplies& replies) { TakeStep(replies); }));
}

void GrowthTask::TakeStep(const HostReplies& replies) {
  Status ready = CheckReadyToGrow(clusters_, Check());
  for (const auto& [host, reply] : replies) ready.Update(WithContext(reply.status(), host));
  if (!ready.ok()) return Continue(ready);
  ManagedCluster& running = *clusters_.FindRunning(cluster_->config.id);
  const Growth& growth = cluster_->stored.growth;
  const GrowthStep step = NextGrowthStep(growth, cluster_->config, running.view().writer());
  switch (step.action) {
    case GrowthStep::kMove:
      return Store(step.next);
    case GrowthStep::kDeleteCopies:
      return disk_.Run("the deletion of the former copies", BlockingCalls::kNoTimeout,
                       std::bind_front(DeleteFormerCopies, cluster_->config, growth),
                       [this, step](const Status& deleted) {
                         deleted.ok() ? Store(step.next) : Continue(deleted);
                       });
    case GrowthStep::kFailOver:
      return running.failover().Failover(
          "", kGrowthDrainMs,
          lifetime_.Guard([this](const auto& result) { Continue(result.status()); }));
  }
}

void GrowthTask::Store(const Growth& next) {
  SpecProposal proposal{.before = cluster_, .after = *cluster_};
  proposal.after.stored.SetGrowth(next);
  clusters_.store().Update(std::bind_front(StoreProposal, std::cref(clusters_.specs()), proposal,
                                           std::cref(clusters_.clock())),
                           lifetime_.Guard([this](const Status& stored) { Continue(stored); }));
}

void GrowthTask::Continue(const Status& obstacle) {
  const uint64_t total = kGrowthStepsPerCluster * clusters_.specs().Ids().size();
  OperationProgress progress{
      fmt::format("cluster {}: {}", cluster_->config.id, GrowthPhaseOf(*cluster_)), total, total};
  if (!obstacle.ok()) progress.phase += fmt::format(" ({})", MessageOf(obstacle));
  for (const SpecCatalog::Cluster& cluster : GrowingClusters(clusters_))
    progress.done -= RemainingGrowthSteps(cluster->stored.growth);
  context_.ReportProgress(progress);
  next_ = clusters_.loop().After(kGrowthPollUs, [this] { Run(); });
}

}  // namespace sixfold::control
