#include "core/control/host/nodes/node_service.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <set>

namespace sixfold::control {
namespace {

constexpr const char* kAddNodeKind = "node-add";
constexpr const char* kRemoveNodeKind = "node-remove";

bool IsNodeName(const std::string& name) {
  const auto is_allowed = [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_'; };
  return std::isalpha(static_cast<unsigned char>(name[0])) && std::ranges::all_of(name, is_allowed);
}

Status CheckNodeRequest(const ClusterConfig& cluster, const StorageNodeConfig& node) {
  if (cluster.FindAz(node.az) == nullptr)
    return NotFound("cluster {} has no AZ {}", cluster.id, node.az);
  if (cluster.FindStorageNode(node.name))
    return AlreadyExists("cluster {} already has a storage node {}", cluster.id, node.name);
  if (!IsNodeName(node.name)) {
    return InvalidArgument(
        "\"{}\" cannot be the name of a storage node: expected a letter followed by letters, "
        "digits, hyphens or underscores",
        node.name);
  }
  if (node.mounts.empty()) return InvalidArgument("a storage node needs at least one mount");
  if (!cluster.is_multi_host() && (!node.host.empty() || node.port != 0 || node.read_port != 0))
    return InvalidArgument("cluster {} has a single host, so a node has no host and no ports",
                           cluster.id);
  if (cluster.is_multi_host() && cluster.FindHost(node.host) == nullptr)
    return InvalidArgument("the node needs one of these hosts: {}",
                           fmt::join(cluster.HostNames(), ", "));
  for (const std::string& path : node.mounts) {
    if (!path.starts_with('/') || path.ends_with('/') ||
        std::filesystem::path(path).lexically_normal() != path)
      return InvalidArgument("\"{}\" is not an absolute path in its normal form", path);
  }
  return OkStatus();
}

}  // namespace

NodeService::NodeService(Dependencies dependencies)
    : parts_(std::move(dependencies)),
      config_(parts_.config),
      monitor_(config_, parts_.storage, parts_.supervisor),
      roster_(parts_.clock, config_, parts_.storage, parts_.peers) {
  const NodeTask::Dependencies task{parts_.loop,       parts_.clock,  config_,  parts_.storage,
                                    parts_.supervisor, parts_.editor, monitor_, roster_};
  parts_.operations.Register(kAddNodeKind, [task](OperationContext& context) {
    return std::make_unique<AddNodeTask>(task, context);
  });
  parts_.operations.Register(kRemoveNodeKind, [task](OperationContext& context) {
    return std::make_unique<RemoveNodeTask>(task, context);
  });
  parts_.reconfigurer.set_check_nodes(std::bind_front(&NodeService::CheckChange, this));
}

void NodeService::Poll(uint64_t now_ms) {
  parts_.supervisor.nodes().Sync();
  monitor_.Poll(now_ms);
  roster_.Poll(now_ms);
}

void NodeService::List(const ResultCallback<std::vector<NodeDescription>>& done) {
  parts_.storage.monitor().Refresh([this, done] { done(monitor_.Describe()); });
}

Status NodeService::CheckIsNotBeingRemoved(const std::string& name) const {
  for (const OperationRecord& other : parts_.operations.Unfinished(kRemoveNodeKind)) {
    if (other.ParametersAs<StorageNodeConfig>().name != name) continue;
    return FailedPrecondition("operation {} is removing storage node {}; wait for it, or cancel it",
                              other.id, name);
  }
  return OkStatus();
}

Status NodeService::CheckCanAdd(const StorageNodeConfig& node) const {
  RETURN_IF_ERROR(CheckNodeRequest(config_, node));
  RETURN_IF_ERROR(CheckIsNotBeingRemoved(node.name));
  for (const OperationRecord& other : parts_.operations.Unfinished(kAddNodeKind))
    if (other.ParametersAs<StorageNodeConfig>().name == node.name)
      return AlreadyExists("operation {} is already adding storage node {}", other.id, node.name);
  return CheckNewNode(node);
}

void NodeService::Add(const StorageNodeConfig& node, const ResultCallback<OperationRecord>& done) {
  if (const Status allowed = CheckCanAdd(node); !allowed.ok()) return done(allowed);
  ClusterConfig wanted = config_;
  std::ranges::find(wanted.azs, node.az, &AzConfig::name)->nodes.push_back(node);
  parts_.reconfigurer.CheckDirectories(wanted, [=, this](Status checked) {
    checked.Update(CheckCanAdd(node));  // Another request may have come first.
    if (!checked.ok()) return done(checked);
    done(parts_.operations.Start(kAddNodeKind, config_.id, JsonObject::Of(node)));
  });
}

StatusOr<OperationRecord> NodeService::Remove(const std::string& name, bool lost) {
  const std::optional<StorageNodeConfig> node = config_.FindStorageNode(name);
  if (!node) return NotFound("cluster {} has no storage node {}", config_.id, name);
  if (name == node->az) {
    return FailedPrecondition(
        "cannot remove storage node {}: it is the first node of its AZ, and holds two of the six "
        "copies of the log",
        name);
  }
  RETURN_IF_ERROR(CheckIsNotBeingRemoved(name));
  const PlacementStatus* const placement = monitor_.PlacementOf(node->az);
  const PlacedNodeStatus* const placed = placement != nullptr ? placement->Find(name) : nullptr;
  if (placed != nullptr && placed->ranges > 0 && (placed->absent() || !monitor_.StatusOf(*node))) {
    RETURN_IF_ERROR(CheckCanRebuild(*node));
    if (!lost) {
      return FailedPrecondition(
          "storage node {} is unreachable, so its ranges cannot be moved. Start it, or use --lost "
          "(\"lost\": true in the API) to rebuild them from the other AZs",
          name);
    }
  }
  return parts_.operations.Start(kRemoveNodeKind, config_.id, JsonObject::Of(*node));
}

Status NodeService::CheckCanRebuild(const StorageNodeConfig& node) const {
  std::set<std::string> incomplete_azs;
  std::vector<std::string> absent;
  for (const NodeDescription& other : monitor_.Describe()) {
    if (other.az == node.az || other.ranges == 0 ||
        (other.state != "unreachable" && other.state != "lost"))
      continue;
    incomplete_azs.insert(other.az);
    absent.push_back(other.name);
  }
  if (incomplete_azs.size() + 1 < config_.azs.size()) return OkStatus();
  return FailedPrecondition(
      "cannot remove storage node {}: it may have the last copies of its ranges, because these "
      "nodes of the other AZs are unreachable too: {}. Start one of them first",
      node.name, fmt::join(absent, ", "));
}

Status NodeService::CheckChange(const ClusterConfig& wanted) const {
  for (const StorageNodeConfig& node : wanted.StorageNodes())
    if (!config_.FindStorageNode(node.name)) RETURN_IF_ERROR(CheckNewNode(node));
  for (const StorageNodeConfig& node : config_.StorageNodes())
    if (!wanted.FindStorageNode(node.name)) RETURN_IF_ERROR(CheckRemovedNode(node));
  return OkStatus();
}

Status NodeService::CheckNewNode(const StorageNodeConfig& node) const {
  RETURN_IF_ERROR(WithContext(parts_.check_can_grow(), "cannot add storage node " + node.name));
  if (parts_.supervisor.nodes().Has(node.name))
    return Unavailable("storage node {} is still being removed. Try again", node.name);
  return OkStatus();
}

Status NodeService::CheckRemovedNode(const StorageNodeConfig& node) const {
  const PlacementStatus* const placement = monitor_.PlacementOf(node.az);
  if (placement == nullptr)
    return Unavailable("cannot remove storage node {}: no storage daemon is reachable", node.name);
  const PlacedNodeStatus* const placed = placement->Find(node.name);
  if (placed == nullptr || placed->CanBeStopped()) return OkStatus();
  return FailedPrecondition(
      "storage node {0} is still in use, and removing it would leave too few copies of its ranges. "
      "Put it back in the file, and run `sixfoldctl node remove {0}`",
      node.name);
}

}  // namespace sixfold::control
