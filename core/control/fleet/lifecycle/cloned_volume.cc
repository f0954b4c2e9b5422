#include "core/control/fleet/lifecycle/cloned_volume.h"

#include "core/base/log.h"
#include "core/cluster/topology/fork_coordinator.h"
#include "core/control/cluster/backtrack/backtracks.h"
#include "core/control/cluster/pause/pause_controller.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/lifecycle/restored_volume.h"
#include "core/control/host/peers/storage_daemons.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

using topology::ForkCoordinator;

// With a log segment, this is what the storage daemons require beyond the log of a restored copy.
constexpr uint64_t kCloneCopyBytes = 22 << 20;

/// Returns the origin's parameters. They name this sixfoldd, so that a step can tell whether an
/// earlier one may have begun it.
JsonObject CloneParameters(const RuntimeClusters& clusters) {
  return JsonObject::Of({{"sixfoldd_started_us", clusters.started_us()}});
}

Status SourceIsNotRunning(const std::string& source) {
  return FailedPrecondition(
      "cannot clone cluster {}: it is not running; see `sixfoldctl cluster list`", source);
}

class CloneStep final : public VolumeStep {
 public:
  CloneStep(RuntimeClusters& clusters, const VolumeStepArguments& arguments, const Uuid& volume)
      : clusters_(clusters),
        arguments_(arguments),
        coordinator_(clusters.loop(), clusters.clock(), {arguments.record.storage_id, volume},
                     Nodes(), std::bind_front(&CloneStep::Send, this),
                     std::bind_front(&CloneStep::Finish, this)) {}

 private:
  std::vector<ForkCoordinator::Node> Nodes() const {
    const ClusterRecord& record = arguments_.record;
    const bool resumed = record.origin_parameters != CloneParameters(clusters_);
    std::vector<ForkCoordinator::Node> nodes;
    for (const StorageNodeConfig& node : arguments_.cluster.StorageNodes())
      nodes.push_back(
          {node.name, resumed && record.prepared_hosts.contains(node.host), node.name == node.az});
    return nodes;
  }

  /// The coordinator's timeouts deal with a source that has been stopped or has lost the node.
  void Send(size_t node_index, const std::string& command, uint64_t timeout_ms,
            const ForkCoordinator::Answer& answer) {
    const bool seeds = coordinator_.step() == topology::ForkStep::kSeed;
    arguments_.on_progress(
        {seeds ? "checkpointing the source and sharing its files" : "preparing the source"});
    ManagedCluster* const source = clusters_.FindRunning(arguments_.record.source);
    if (source == nullptr) return;
    const auto node =
        source->config().FindStorageNode(arguments_.cluster.StorageNodes()[node_index].name);
    if (!node.has_value()) return;
    source_hold_ = source->pause().KeepRunning();
    source->pause().WhenRunning("a clone", [=](const Status& resumed) {
      if (resumed.ok()) source->storage().SendToNode(*node, command, timeout_ms, answer);
    });
  }

  void Finish(const StatusOr<topology::ForkResult>& result) {
    source_hold_.reset();
    if (result.ok()) {
      const ClusterRecord& record = arguments_.record;
      log::Info("cluster {}: cloned {} copies of cluster {} at LSN {}", record.id, result->copies,
                record.source, result->point.lsn);
      for (const std::string& warning : result->warnings)
        log::Warning("cluster {}: some copies are rebuilt and share no files: {}", record.id,
                     warning);
    }
    if (!result.ok() && clusters_.FindRunning(arguments_.record.source) == nullptr)
      return arguments_.done(SourceIsNotRunning(arguments_.record.source));
    arguments_.done(result.status());
  }

  RuntimeClusters& clusters_;
  const VolumeStepArguments arguments_;
  PauseController::Hold source_hold_;
  ForkCoordinator coordinator_;
};

std::string SourceOfClone(const RuntimeClusters& clusters, const NewClusterRequest& request) {
  return request.source.empty() ? clusters.specs().default_id() : request.source;
}

/// Returns the storage nodes that a clone inherits. Their shares are not used. Unlike a restored
/// cluster, a clone needs the nodes that are being drained, because they still have rows.
NodeShares NodesOfClone(const ManagedCluster& source) {
  std::vector<NodeDescription> observed = source.view().DescribeNodes();
  std::erase_if(observed, [](const NodeDescription& node) { return node.state == "draining"; });
  return ChooseNodeShares(source.config(), observed);
}

Status CheckCanClone(const RuntimeClusters& clusters, const NewClusterRequest& request) {
  const std::string& id = SourceOfClone(clusters, request);
  ManagedCluster* const source = clusters.FindRunning(id);
  if (source == nullptr) return SourceIsNotRunning(id);
  RETURN_IF_ERROR(source->backtracks().CheckNoneInProgress());
  return source->supervisor().replicator().CheckNotSeeding();
}

/// Returns the clone group that a clone joins. Its source must be running.
std::string CloneGroupOf(const RuntimeClusters& clusters, const NewClusterRequest& request) {
  const ClusterRecord& source = clusters.catalog().records().at(SourceOfClone(clusters, request));
  return source.clone_group.empty() ? clusters.VolumeOf(source) : source.clone_group;
}

}  // namespace

VolumeOrigin ClonedVolumeOrigin(RuntimeClusters& clusters) {
  const auto start =
      [&clusters](const VolumeStepArguments& arguments) -> std::unique_ptr<VolumeStep> {
    if (const auto volume = Uuid::Parse(arguments.record.volume))
      return std::make_unique<CloneStep>(clusters, arguments, *volume);
    arguments.done(Corrupt("the record of cluster {} has no valid volume ID", arguments.record.id));
    return nullptr;
  };
  return {kClonedOrigin, "clone", VolumeOrigin::Scope::kOnce, start};
}

void StartClone(ClusterLifecycle& lifecycle, const NewClusterRequest& request,
                const ClusterLifecycle::Started& done) {
  const Status possible = CheckCanClone(lifecycle.clusters(), request);
  if (!possible.ok()) return done(possible);
  NewClusterRequest clone = request;
  clone.clone_group = CloneGroupOf(lifecycle.clusters(), request);
  clone.node_shares =
      NodesOfClone(*lifecycle.clusters().FindRunning(SourceOfClone(lifecycle.clusters(), request)));
  clone.origin = kClonedOrigin;
  clone.origin_parameters = CloneParameters(lifecycle.clusters());
  clone.check_space = [](const ClusterConfig& cluster) {
    return CheckSpaceForCopies(cluster, /*volume_bytes=*/0,
                               cluster.settings.segment_bytes + kCloneCopyBytes);
  };
  lifecycle.Create(clone, done);
}

bool IsBeingCloned(const ClusterCatalog* catalog, const std::string& id) {
  if (catalog == nullptr) return true;
  return std::ranges::any_of(catalog->records(), [&id](const auto& entry) {
    const ClusterRecord& record = entry.second;
    return record.state == ClusterState::kCreating && record.origin == kClonedOrigin &&
           record.source == id;
  });
}

}  // namespace sixfold::control
